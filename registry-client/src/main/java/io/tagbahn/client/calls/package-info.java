// SPDX-License-Identifier: Apache-2.0
/**
 * Load-balanced, fault-tolerant calls to services. {@link io.tagbahn.client.calls.Caller} finds a service's instances
 * ("hosts") through the registry, picks one for each attempt, and applies deadlines, retries and circuit breakers.
 *
 * <p>The circuit breaker, concurrency limit, outlier detector and host picker take time and randomness as inputs.
 * resilience4j is not used: a half-open permit that is never released blocks its breaker, and its decorators wrap a
 * single call, whereas this package needs a breaker and a bulkhead per host with one shared retry budget.
 */
@NullMarked
package io.tagbahn.client.calls;

import org.jspecify.annotations.NullMarked;
