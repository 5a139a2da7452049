// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.admission;

import io.tagbahn.model.Criticality;
import java.time.Duration;

/**
 * An adaptive, latency-based limit on the number of calls that wait for other nodes.
 *
 * <p>After each window, the mean latency of the completed calls is compared with a baseline. The tolerated latency is
 * twice the baseline, or the "fast" threshold if that is higher. Within it, the limit grows if more than half of it was
 * in use: by its square root, or by half if the mean is at most a quarter of the tolerated latency. Above it, the limit
 * shrinks proportionally, by at most half per window. The baseline drops immediately but rises slowly, so that a
 * sustained overload does not quickly become the baseline.
 *
 * <p>Sheddable calls may use 80% of the limit. Thread-safe.
 */
public final class AdaptiveConcurrencyLimit {

    static final int LIMIT_MIN = 64;
    private static final int LIMIT_FIRST = 1_024;
    private static final long WINDOW_NANOS = 100_000_000;
    private static final int ENDED_MIN = 20;
    private static final double TOLERANCE = 2;
    private static final double SLOWER_WEIGHT = 0.005;
    private static final double SHEDDABLE_PART = 0.8;

    private final int most;
    private final long fastNanos;
    private double limit;
    private int waiting;
    /** The fraction of the limit in use. Volatile because every call reads it without the lock. */
    private volatile double used;

    private int waitingMost;
    private long windowNanos;
    private boolean begun;
    private long tookNanos;
    private int ended;
    private double usualNanos;

    /**
     * Creates a limit.
     *
     * @param most upper bound for the limit
     * @param fast a mean latency up to this value never reduces the limit, regardless of the baseline
     */
    public AdaptiveConcurrencyLimit(int most, Duration fast) {
        if (most < 1) {
            throw new IllegalArgumentException("maximum limit must be at least 1, got " + most);
        }
        this.most = most;
        this.fastNanos = fast.toNanos();
        this.limit = Math.min(most, LIMIT_FIRST);
    }

    /** Returns whether there is capacity for another call of this criticality. */
    public boolean hasRoom(Criticality criticality) {
        return used < (criticality == Criticality.SHEDDABLE ? SHEDDABLE_PART : 1);
    }

    /** Records that a call started to wait. */
    public synchronized void begin() {
        waiting++;
        used = waiting / limit;
        waitingMost = Math.max(waitingMost, waiting);
    }

    /** Records that a call finished waiting, and its latency in nanoseconds. */
    public synchronized void end(long took, long nowNanos) {
        waiting--;
        tookNanos += took;
        ended++;
        if (!begun) {
            begun = true;
            windowNanos = nowNanos;
        }
        if (nowNanos - windowNanos >= WINDOW_NANOS && ended >= ENDED_MIN) {
            closeWindow(nowNanos);
        }
        used = waiting / limit;
    }

    private void closeWindow(long nowNanos) {
        double meanNanos = (double) tookNanos / ended;
        if (usualNanos == 0 || meanNanos < usualNanos) {
            usualNanos = meanNanos;
        } else {
            usualNanos += SLOWER_WEIGHT * (meanNanos - usualNanos);
        }
        double bearable = Math.max(TOLERANCE * usualNanos, (double) fastNanos);
        if (meanNanos > bearable) {
            limit *= Math.max(0.5, bearable / meanNanos);
        } else if (waitingMost > limit / 2) {
            // Recover quickly after a brief latency spike has reduced the limit.
            limit += meanNanos <= bearable / 4 ? limit / 2 : Math.sqrt(limit);
        }
        limit = Math.max(Math.min(LIMIT_MIN, most), Math.min(most, limit));
        windowNanos = nowNanos;
        tookNanos = 0;
        ended = 0;
        waitingMost = waiting;
    }

    /** Returns the current limit. */
    public synchronized int limit() {
        return (int) limit;
    }

    /** Returns the number of calls that are waiting. */
    public synchronized int waiting() {
        return waiting;
    }
}
