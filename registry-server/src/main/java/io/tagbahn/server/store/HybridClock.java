// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.time.Duration;

/**
 * A hybrid logical clock (Kulkarni et al., 2014): the time from which generations and versions are drawn. Thread-safe.
 *
 * <p>It shows the latest time seen on the wall clock or on another node, plus the monotonic time since. All nodes thus
 * follow the fastest clock in the cluster, and a wall clock that steps back does not reorder writes. While it is ahead
 * of the wall clock it runs 0.1% slow, so that the lead does not outlast its cause forever.
 */
public final class HybridClock {

    /** The largest lead over the wall clock. A time further ahead is ignored, because one of the clocks is broken. */
    public static final Duration LEAD_MAX = Duration.ofDays(1);

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int SLOWDOWN = 1_000;

    // The latest time seen, and the monotonic time at which it was.
    private long seenMillis;
    private long seenNanos;

    /** Returns the time in milliseconds since the epoch. It is never behind the wall clock. */
    public synchronized long millis(Now now) {
        long elapsedNanos = now.nanos() - seenNanos;
        long millis = seenMillis + (elapsedNanos - elapsedNanos / SLOWDOWN) / NANOS_PER_MILLI;
        if (millis > now.epochMillis() && isPlausible(millis, now)) {
            return millis;
        }
        seenMillis = now.epochMillis();
        seenNanos = now.nanos();
        return seenMillis;
    }

    /** Advances the clock to a time that another node has reached. */
    public synchronized void observe(long millis, Now now) {
        if (millis > millis(now) && isPlausible(millis, now)) {
            seenMillis = millis;
            seenNanos = now.nanos();
        }
    }

    /** Returns the version of a write that replaces one with this version. */
    public long after(long version, Now now) {
        return Math.max(version + 1, millis(now));
    }

    private static boolean isPlausible(long millis, Now now) {
        return millis - now.epochMillis() <= LEAD_MAX.toMillis();
    }
}
