// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.internal.config.Limits;
import io.tagbahn.client.internal.config.Ranges;
import java.time.Duration;

/**
 * Retry settings of a {@link Caller}. A value outside its range causes an {@link IllegalArgumentException}.
 *
 * @param attemptsMax attempts per call, including the first; 1 to 16, default 3
 * @param backoffMin upper bound of the random delay before the first retry; doubles with each further retry; 1 ms to 1
 *     h, default 10 ms
 * @param backoffMax cap on that bound; {@code backoffMin} to 1 h, default 1 s
 * @param budgetShare the retry budget as a fraction of the calls in the last 10 s; 0 to 1, default 0.2
 * @param budgetPerSecond retries allowed in addition to {@code budgetShare}; 0 to 100,000, default 10
 */
public record RetryConfig(
        int attemptsMax, Duration backoffMin, Duration backoffMax, double budgetShare, double budgetPerSecond) {

    static final int ATTEMPTS_MAX = 16;

    public RetryConfig {
        Ranges.check("retry.attemptsMax", attemptsMax, 1, ATTEMPTS_MAX);
        Ranges.check("retry.backoffMin", backoffMin, Limits.TIME_MIN, Limits.TIME_MAX);
        Ranges.check("retry.backoffMax", backoffMax, backoffMin, Limits.TIME_MAX);
        Ranges.check("retry.budgetShare", budgetShare, 0, 1);
        Ranges.check("retry.budgetPerSecond", budgetPerSecond, 0, 100_000);
    }

    /** Returns the defaults, which are listed with the record's components. */
    public static RetryConfig defaults() {
        return new RetryConfig(3, Duration.ofMillis(10), Duration.ofSeconds(1), 0.2, 10);
    }

    /** Returns settings with a single attempt and no retries. */
    public static RetryConfig none() {
        return defaults().withAttemptsMax(1);
    }

    public RetryConfig withAttemptsMax(int newMax) {
        return new RetryConfig(newMax, backoffMin, backoffMax, budgetShare, budgetPerSecond);
    }

    public RetryConfig withBackoff(Duration newMin, Duration newMax) {
        return new RetryConfig(attemptsMax, newMin, newMax, budgetShare, budgetPerSecond);
    }

    public RetryConfig withBudget(double newShare, double newPerSecond) {
        return new RetryConfig(attemptsMax, backoffMin, backoffMax, newShare, newPerSecond);
    }
}
