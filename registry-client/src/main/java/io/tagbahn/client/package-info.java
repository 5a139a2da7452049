// SPDX-License-Identifier: Apache-2.0
/**
 * The client library: registers instances, renews their leases, and discovers services by name, by tag or by semantic
 * query.
 *
 * <p>Start with {@link io.tagbahn.client.RegistryClient}. {@link io.tagbahn.client.SemanticIndex} runs inference in the
 * client and is the only part that needs Jena on the class path.
 */
@NullMarked
package io.tagbahn.client;

import org.jspecify.annotations.NullMarked;
