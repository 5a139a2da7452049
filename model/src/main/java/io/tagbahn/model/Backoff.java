// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff with jitter. Each delay is drawn at random below a bound that doubles, so that callers that
 * failed together do not retry together.
 *
 * @param min the first bound; positive
 * @param max cap on the bound; at least {@code min}
 * @see <a href="https://aws.amazon.com/blogs/architecture/exponential-backoff-and-jitter/">Exponential Backoff And
 *     Jitter</a>
 * @hidden
 */
@Internal
public record Backoff(Duration min, Duration max) {

    private static final int DOUBLINGS_MAX = 30;

    public Backoff {
        if (min.isNegative() || min.isZero()) {
            throw new IllegalArgumentException("min must be positive, got " + min);
        }
        if (max.compareTo(min) < 0) {
            throw new IllegalArgumentException("max must be at least min (" + min + "), got " + max);
        }
    }

    /** Returns the upper bound of the next delay, given the number of earlier delays. */
    public Duration bound(int pausesBefore) {
        long minNanos = min.toNanos();
        long maxNanos = max.toNanos();
        int doublings = Math.min(Math.max(pausesBefore, 0), DOUBLINGS_MAX);
        return Duration.ofNanos(minNanos > maxNanos >> doublings ? maxNanos : minNanos << doublings);
    }

    /** Returns a delay between zero and the bound (full jitter), given the number of earlier delays. */
    public Duration pause(int pausesBefore, RandomGenerator random) {
        return Duration.ofNanos(random.nextLong(bound(pausesBefore).toNanos() + 1));
    }

    /** Like {@link #pause}, for a loop that must not retry at once. The delay is at least half the bound (equal jitter). */
    public Duration pauseAtLeastHalf(int pausesBefore, RandomGenerator random) {
        long halfNanos = bound(pausesBefore).toNanos() / 2;
        return Duration.ofNanos(halfNanos + random.nextLong(halfNanos + 1));
    }
}
