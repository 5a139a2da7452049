// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.internal.config.Limits;
import io.tagbahn.client.internal.config.Ranges;
import io.tagbahn.model.Locality;
import java.time.Duration;
import java.util.Optional;

/**
 * The configuration of a {@link Caller}. Immutable: start from {@link #defaults} and use the {@code with...} methods. A
 * value outside its range causes an {@link IllegalArgumentException}.
 *
 * @param timeout deadline of a call, including all attempts; 1 ms to 1 h, default 1 s
 * @param attemptTimeout timeout of each attempt except the last; 1 ms to 1 h. If empty (the default), an attempt may
 *     use all the remaining time. Set it just above your slowest good response, to leave time for a retry
 * @param retry attempts, backoff and retry budget
 * @param bulkhead concurrency limits; empty for none. You need rate times latency slots: 100 for 1,000 calls a second at
 *     100 ms
 * @param breaker per-host circuit breakers; empty to disable them
 * @param ejection outlier ejection; empty to disable it
 * @param spread load balancing
 * @param throttle whether to drop calls locally while the hosts reject most of them; default true
 */
public record CallerConfig(
        Duration timeout,
        Optional<Duration> attemptTimeout,
        RetryConfig retry,
        Optional<BulkheadConfig> bulkhead,
        Optional<BreakerConfig> breaker,
        Optional<EjectionConfig> ejection,
        SpreadConfig spread,
        boolean throttle) {

    public CallerConfig {
        Ranges.check("timeout", timeout, Limits.TIME_MIN, Limits.TIME_MAX);
        attemptTimeout.ifPresent(each -> Ranges.check("attemptTimeout", each, Limits.TIME_MIN, Limits.TIME_MAX));
    }

    /** Returns a configuration with every protection enabled and a timeout of 1 s. */
    public static CallerConfig defaults() {
        return new CallerConfig(
                Duration.ofSeconds(1),
                Optional.empty(),
                RetryConfig.defaults(),
                Optional.of(BulkheadConfig.defaults()),
                Optional.of(BreakerConfig.defaults()),
                Optional.of(EjectionConfig.defaults()),
                SpreadConfig.defaults(),
                true);
    }

    /**
     * Returns a configuration with only load balancing and a timeout of 1 s: one attempt per call, whatever the host's
     * state.
     */
    public static CallerConfig unguarded() {
        return new CallerConfig(
                Duration.ofSeconds(1),
                Optional.empty(),
                RetryConfig.none(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                SpreadConfig.defaults(),
                false);
    }

    public CallerConfig withTimeout(Duration newTimeout) {
        return new CallerConfig(newTimeout, attemptTimeout, retry, bulkhead, breaker, ejection, spread, throttle);
    }

    public CallerConfig withAttemptTimeout(Duration newTimeout) {
        return new CallerConfig(timeout, Optional.of(newTimeout), retry, bulkhead, breaker, ejection, spread, throttle);
    }

    public CallerConfig withRetry(RetryConfig newRetry) {
        return new CallerConfig(timeout, attemptTimeout, newRetry, bulkhead, breaker, ejection, spread, throttle);
    }

    public CallerConfig withBulkhead(BulkheadConfig newBulkhead) {
        return new CallerConfig(
                timeout, attemptTimeout, retry, Optional.of(newBulkhead), breaker, ejection, spread, throttle);
    }

    public CallerConfig withBreaker(BreakerConfig newBreaker) {
        return new CallerConfig(
                timeout, attemptTimeout, retry, bulkhead, Optional.of(newBreaker), ejection, spread, throttle);
    }

    public CallerConfig withEjection(EjectionConfig newEjection) {
        return new CallerConfig(
                timeout, attemptTimeout, retry, bulkhead, breaker, Optional.of(newEjection), spread, throttle);
    }

    public CallerConfig withSpread(SpreadConfig newSpread) {
        return new CallerConfig(timeout, attemptTimeout, retry, bulkhead, breaker, ejection, newSpread, throttle);
    }

    public CallerConfig withThrottle(boolean newThrottle) {
        return new CallerConfig(timeout, attemptTimeout, retry, bulkhead, breaker, ejection, spread, newThrottle);
    }

    /** Returns a copy that prefers hosts near this locality. */
    public CallerConfig near(Locality here) {
        return withSpread(spread.near(here));
    }
}
