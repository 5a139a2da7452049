// SPDX-License-Identifier: Apache-2.0
/**
 * Calls the selected hosts, with load balancing and failover.
 *
 * <p>A {@link Caller} follows the instances ("hosts") that a {@link io.tagbahn.semantics.SparqlSelector} or a {@link CallTarget}
 * selects. It picks one for each attempt, and applies deadlines, retries and circuit breakers. Wrap it in an {@link HttpCaller} to
 * send HTTP requests. A call without a result throws a {@link CallFailure}. To feed your own load balancer, use {@link InstanceWatch}.
 */
@NullMarked
package io.tagbahn.client.calls;

import org.jspecify.annotations.NullMarked;
