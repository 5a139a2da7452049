// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.internal.config.Ranges;
import java.time.Duration;

/**
 * Timeouts and retries of calls to the registry. A value outside its range causes an {@link IllegalArgumentException}.
 *
 * @param readTimeout deadline of a read, including all attempts; 1 ms to 10 min, default 1 s
 * @param writeTimeout deadline of a write, including all attempts; 1 ms to 10 min, default 10 s
 * @param attemptsMax attempts per call, including the first; 1 to 16, default 3
 * @param backoffMin upper bound of the random delay before the first retry on a node that was already tried; doubles
 *     with each further retry; 1 ms to 10 min, default 50 ms
 * @param backoffMax cap on that bound; {@code backoffMin} to 10 min, default 1 s
 * @param avoidFailedFor how long a failed node is ejected, that is, used only if no other node is left; doubles with
 *     each further failure; 0 (no ejection) to 10 min, default 2 s
 * @param avoidFailedMax cap on the ejection time; {@code avoidFailedFor} to 10 min, default 30 s
 * @param retryShare the client's retry budget as a fraction of its calls in the last 10 s; 0 to 1, default 0.2
 * @param retriesPerSecond retries allowed in addition to {@code retryShare}; 0 to 1,000, default 10
 */
public record CallConfig(
        Duration readTimeout,
        Duration writeTimeout,
        int attemptsMax,
        Duration backoffMin,
        Duration backoffMax,
        Duration avoidFailedFor,
        Duration avoidFailedMax,
        double retryShare,
        double retriesPerSecond) {

    private static final Duration TIMEOUT_MIN = Duration.ofMillis(1);
    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(10);
    private static final int ATTEMPTS_MAX = 16;

    public CallConfig {
        Ranges.check("call.readTimeout", readTimeout, TIMEOUT_MIN, TIMEOUT_MAX);
        Ranges.check("call.writeTimeout", writeTimeout, TIMEOUT_MIN, TIMEOUT_MAX);
        Ranges.check("call.attemptsMax", attemptsMax, 1, ATTEMPTS_MAX);
        Ranges.check("call.backoffMin", backoffMin, TIMEOUT_MIN, TIMEOUT_MAX);
        Ranges.check("call.backoffMax", backoffMax, backoffMin, TIMEOUT_MAX);
        Ranges.check("call.avoidFailedFor", avoidFailedFor, Duration.ZERO, TIMEOUT_MAX);
        Ranges.check("call.avoidFailedMax", avoidFailedMax, avoidFailedFor, TIMEOUT_MAX);
        Ranges.check("call.retryShare", retryShare, 0.0, 1.0);
        Ranges.check("call.retriesPerSecond", retriesPerSecond, 0.0, 1_000.0);
    }

    /** Returns the defaults, which are listed with the record's components. */
    public static CallConfig defaults() {
        return new CallConfig(
                Duration.ofSeconds(1),
                Duration.ofSeconds(10),
                3,
                Duration.ofMillis(50),
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Duration.ofSeconds(30),
                0.2,
                10);
    }

    public CallConfig withReadTimeout(Duration newTimeout) {
        return new CallConfig(
                newTimeout,
                writeTimeout,
                attemptsMax,
                backoffMin,
                backoffMax,
                avoidFailedFor,
                avoidFailedMax,
                retryShare,
                retriesPerSecond);
    }

    public CallConfig withWriteTimeout(Duration newTimeout) {
        return new CallConfig(
                readTimeout,
                newTimeout,
                attemptsMax,
                backoffMin,
                backoffMax,
                avoidFailedFor,
                avoidFailedMax,
                retryShare,
                retriesPerSecond);
    }

    public CallConfig withAttemptsMax(int newMax) {
        return new CallConfig(
                readTimeout,
                writeTimeout,
                newMax,
                backoffMin,
                backoffMax,
                avoidFailedFor,
                avoidFailedMax,
                retryShare,
                retriesPerSecond);
    }

    public CallConfig withRetries(double newShare, double newPerSecond) {
        return new CallConfig(
                readTimeout,
                writeTimeout,
                attemptsMax,
                backoffMin,
                backoffMax,
                avoidFailedFor,
                avoidFailedMax,
                newShare,
                newPerSecond);
    }
}
