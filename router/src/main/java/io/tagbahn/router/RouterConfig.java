// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import io.tagbahn.client.calls.BulkheadConfig;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.model.Locality;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings that all listeners of a router share.
 *
 * @param calls host selection, retries, breakers and bulkheads of each target; its timeout applies unless a route or a
 *     call has its own
 * @param accessLog receives one JSON line per call; flushed, but not closed, by the router
 * @param tracing where spans go; without it, trace headers pass through unchanged
 * @param drainTimeout how long calls in flight may continue when the router closes
 */
public record RouterConfig(
        CallerConfig calls,
        RateLimit rateLimit,
        Optional<OutputStream> accessLog,
        Optional<Tracing> tracing,
        Duration drainTimeout) {

    /** Calls to one target that may wait for a response at the same time. Open streams do not count. */
    public static final int CONCURRENCY_MAX = 4096;

    /**
     * Settings of span export.
     *
     * @param endpoint an OTLP/HTTP collector, such as {@code http://127.0.0.1:4318/v1/traces}
     * @param share the sampling ratio for calls that arrive without a trace context, 0 to 1
     */
    public record Tracing(URI endpoint, double share) {}

    /** Returns a timeout of 30 s, a drain of 30 s, and no rate limit, access log or spans. */
    public static RouterConfig defaults() {
        return new RouterConfig(
                CallerConfig.defaults()
                        .withTimeout(Duration.ofSeconds(30))
                        .withBulkhead(new BulkheadConfig(CONCURRENCY_MAX, 0, Duration.ZERO, CONCURRENCY_MAX)),
                RateLimit.NONE,
                Optional.empty(),
                Optional.empty(),
                Duration.ofSeconds(30));
    }

    public RouterConfig withCalls(CallerConfig newCalls) {
        return new RouterConfig(newCalls, rateLimit, accessLog, tracing, drainTimeout);
    }

    /** Returns a copy that prefers instances near this locality. */
    public RouterConfig withHere(Locality here) {
        return withCalls(calls.near(here));
    }

    public RouterConfig withRateLimit(RateLimit newLimit) {
        return new RouterConfig(calls, newLimit, accessLog, tracing, drainTimeout);
    }

    public RouterConfig withAccessLog(OutputStream newLog) {
        return new RouterConfig(calls, rateLimit, Optional.of(newLog), tracing, drainTimeout);
    }

    public RouterConfig withTracing(Tracing newTracing) {
        return new RouterConfig(calls, rateLimit, accessLog, Optional.of(newTracing), drainTimeout);
    }
}
