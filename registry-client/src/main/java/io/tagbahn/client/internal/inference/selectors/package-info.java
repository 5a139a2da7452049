// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the state from which the selectors of a copy choose their hosts.
 *
 * <p>All selectors of a copy read one immutable {@code ProviderState} for each namespace, which {@code StatePublisher}
 * publishes. {@code ProviderScan} feeds {@code Selection.rank} with the hosts of that state, and notes how fresh
 * they are. {@code ProviderChanges} moves a host from one provider to the next in one step, and
 * {@code VanishedProviders} keeps the hosts that are a last resort.
 */
@NullMarked
package io.tagbahn.client.internal.inference.selectors;

import org.jspecify.annotations.NullMarked;
