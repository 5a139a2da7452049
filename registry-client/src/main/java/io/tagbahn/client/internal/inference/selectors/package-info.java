// SPDX-License-Identifier: Apache-2.0
/**
 * Joins the providers that a selector has found with their hosts.
 *
 * <p>All selectors of a copy read one immutable {@code ProviderState} for each namespace, which {@code StatePublisher}
 * publishes. {@code ProviderScan} joins a query's providers with the hosts of that state, and yields a
 * {@code ProviderRanking}. A {@code FollowedSelector} does that for each new state. {@code ProviderChanges} moves a
 * host from one provider to the next in one step, and {@code VanishedProviders} keeps the hosts that are a last resort.
 */
@NullMarked
package io.tagbahn.client.internal.inference.selectors;

import org.jspecify.annotations.NullMarked;
