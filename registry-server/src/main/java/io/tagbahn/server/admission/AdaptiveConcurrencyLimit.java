// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.admission;

import io.tagbahn.model.Criticality;
import java.time.Duration;

/**
 * How many calls may wait for other nodes: more while they are as quick as ever, fewer when they slow down.
 *
 * <p>Once in a while the mean latency of the calls that ended is compared with what it usually is. Up to twice the usual,
 * and in any case up to what counts as fast, the limit grows where it was needed: by its square root, or by half of it
 * where calls are four times as quick as they need to be. Beyond, it shrinks in proportion, to half at a time at most. The
 * usual follows at once where calls become quicker, and slowly where they become slower, so that an overload is not taken
 * for the usual before long.
 *
 * <p>Sheddable calls get four fifths of it. May be used by many threads.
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
    /** What part of the limit is used; read for every call, so without the lock. */
    private volatile double used;

    private int waitingMost;
    private long windowNanos;
    private boolean begun;
    private long tookNanos;
    private int ended;
    private double usualNanos;

    /**
     * Makes one.
     *
     * @param most that it ever allows
     * @param fast calls that wait no longer than that on average are not too many, whatever is usual
     */
    public AdaptiveConcurrencyLimit(int most, Duration fast) {
        if (most < 1) {
            throw new IllegalArgumentException("most " + most + " < 1");
        }
        this.most = most;
        this.fastNanos = fast.toNanos();
        this.limit = Math.min(most, LIMIT_FIRST);
    }

    /** Whether another call of this criticality finds room. */
    public boolean hasRoom(Criticality criticality) {
        return used < (criticality == Criticality.SHEDDABLE ? SHEDDABLE_PART : 1);
    }

    /** A call begins to wait. */
    public synchronized void begin() {
        waiting++;
        used = waiting / limit;
        waitingMost = Math.max(waitingMost, waiting);
    }

    /** A call has waited for so long, and does no longer. */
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
            // A limit that came down in a moment of trouble is not to stand in the way for long after it.
            limit += meanNanos <= bearable / 4 ? limit / 2 : Math.sqrt(limit);
        }
        limit = Math.max(Math.min(LIMIT_MIN, most), Math.min(most, limit));
        windowNanos = nowNanos;
        tookNanos = 0;
        ended = 0;
        waitingMost = waiting;
    }

    /** Calls that may wait at present. */
    public synchronized int limit() {
        return (int) limit;
    }

    /** Calls that wait at present. */
    public synchronized int waiting() {
        return waiting;
    }
}
