// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.client.calls.BulkheadConfig;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.RetryConfig;
import io.tagbahn.client.calls.SpreadConfig;
import java.time.Duration;
import java.util.Locale;

/** A caller's resilience policy. */
public enum Policy {
    /** A random host, one attempt, a timeout. */
    NONE,
    /** Up to two retries on other hosts, without a retry budget. */
    RETRY,
    /** A circuit breaker for each host. */
    BREAKER,
    /** A bulkhead for each host. */
    BULKHEAD,
    /** The library's defaults, with the plan's timeouts and a per-host bulkhead. */
    ALL;

    /** Concurrent calls per host. The normal average is below one. */
    private static final int PER_HOST_MAX = 8;

    CallerConfig config(ResiliencePlan plan) {
        CallerConfig bare = CallerConfig.unguarded()
                .withTimeout(plan.timeout())
                .withSpread(SpreadConfig.defaults().chosenBy(SpreadConfig.Choice.RANDOM));
        BreakerConfig breaker = BreakerConfig.defaults().withOpenFor(plan.breakerOpenFor());
        return switch (this) {
            case NONE -> bare;
            case RETRY ->
                bare.withAttemptTimeout(plan.attemptTimeout())
                        .withRetry(RetryConfig.defaults()
                                .withBackoff(Duration.ofMillis(50), Duration.ofSeconds(1))
                                .withBudget(1, 100_000));
            // The breaker needs a short timeout to detect a hanging host.
            case BREAKER -> bare.withTimeout(plan.attemptTimeout()).withBreaker(breaker);
            case BULKHEAD -> bare.withBulkhead(BulkheadConfig.defaults().withPerHostMax(PER_HOST_MAX));
            case ALL ->
                CallerConfig.defaults()
                        .withTimeout(plan.timeout())
                        .withAttemptTimeout(plan.attemptTimeout())
                        .withBulkhead(BulkheadConfig.defaults().withPerHostMax(PER_HOST_MAX));
        };
    }

    /** The name used in reports and on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
