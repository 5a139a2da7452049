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
    private static final int LIMIT_INITIAL = 1_024;
    private static final long WINDOW_NANOS = 100_000_000;
    private static final int ENDED_MIN = 20;
    private static final double TOLERANCE = 2;
    private static final double SLOWER_WEIGHT = 0.005;
    private static final double SHEDDABLE_PART = 0.8;

    private final int limitMax;
    private final long fastNanos;
    private double limit;
    /** The limit, rounded down. Volatile because metrics read it without the lock. */
    private volatile int wholeLimit;

    private int waiting;
    /** The fraction of the limit in use. Volatile because every call reads it without the lock. */
    private volatile double used;

    private int waitingPeak;
    private long windowNanos;
    private boolean begun;
    private long latencySumNanos;
    private int ended;
    private double baselineNanos;

    /**
     * Creates a limit.
     *
     * @param limitMax upper bound for the limit
     * @param fast a mean latency up to this value never reduces the limit, regardless of the baseline
     */
    public AdaptiveConcurrencyLimit(int limitMax, Duration fast) {
        if (limitMax < 1) {
            throw new IllegalArgumentException("maximum limit must be at least 1, got " + limitMax);
        }
        this.limitMax = limitMax;
        this.fastNanos = fast.toNanos();
        this.limit = Math.min(limitMax, LIMIT_INITIAL);
        this.wholeLimit = (int) limit;
    }

    /** Returns whether there is capacity for another call of this criticality. */
    public boolean hasCapacity(Criticality criticality) {
        return used < (criticality == Criticality.SHEDDABLE ? SHEDDABLE_PART : 1);
    }

    /** Returns whether as many calls are waiting as the upper bound of the limit allows. */
    public synchronized boolean isAtMaximum() {
        return waiting >= limitMax;
    }

    /** Records that a call started to wait. */
    public synchronized void begin() {
        waiting++;
        used = waiting / limit;
        waitingPeak = Math.max(waitingPeak, waiting);
    }

    /** Records that a call finished waiting, and its latency in nanoseconds. */
    public synchronized void end(long latencyNanos, long nowNanos) {
        waiting--;
        latencySumNanos += latencyNanos;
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
        double meanNanos = (double) latencySumNanos / ended;
        if (baselineNanos == 0 || meanNanos < baselineNanos) {
            baselineNanos = meanNanos;
        } else {
            baselineNanos += SLOWER_WEIGHT * (meanNanos - baselineNanos);
        }
        double toleratedNanos = Math.max(TOLERANCE * baselineNanos, (double) fastNanos);
        if (meanNanos > toleratedNanos) {
            limit *= Math.max(0.5, toleratedNanos / meanNanos);
        } else if (waitingPeak > limit / 2) {
            // Recover quickly after a brief latency spike has reduced the limit.
            limit += meanNanos <= toleratedNanos / 4 ? limit / 2 : Math.sqrt(limit);
        }
        limit = Math.max(Math.min(LIMIT_MIN, limitMax), Math.min(limitMax, limit));
        wholeLimit = (int) limit;
        windowNanos = nowNanos;
        latencySumNanos = 0;
        ended = 0;
        waitingPeak = waiting;
    }

    /** Returns the current limit. */
    public int limit() {
        return wholeLimit;
    }

    /** Returns the number of calls that are waiting. */
    public synchronized int waiting() {
        return waiting;
    }
}
