// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

/**
 * Lets work run at once after a quiet period, and once per interval while it keeps coming. A short burst is not delayed,
 * because one change often causes several notifications. Not thread-safe.
 */
public final class Throttle {

    /** The runs that may follow each other without delay. */
    public static final int BURST = 3;

    private boolean used;
    private long allowedAtNanos;

    /** Returns how long the next run has to wait, or 0. */
    public long delayNanos(long nowNanos) {
        return used ? Math.max(0, allowedAtNanos - nowNanos) : 0;
    }

    /** Records a run. It never delays the next one by more than the interval, even if it did not wait for its turn. */
    public void record(long nowNanos, long intervalNanos) {
        long creditMax = (BURST - 1) * intervalNanos;
        long credit = used ? Math.max(0, Math.min(creditMax, nowNanos - allowedAtNanos)) : creditMax;
        allowedAtNanos = nowNanos - credit + intervalNanos;
        used = true;
    }
}
