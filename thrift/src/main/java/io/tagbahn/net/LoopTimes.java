// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import java.util.function.LongSupplier;

/**
 * Tracks how long an event loop sleeps, and since when bytes may have waited unread in the kernel.
 *
 * <p>In each round a loop polls, serves the readable connections and runs its tasks. Bytes found in a round arrived
 * after the previous poll, or after the connection was last drained. The kernel reports nothing more precise. Confined
 * to the loop's thread, except for {@link #awakeNanos}.
 */
public final class LoopTimes {

    /** A shorter poll may have returned immediately; a longer one has slept. */
    private static final long POLL_NANOS_MAX = 1_000_000;

    private final LongSupplier nanoTicker;
    private final long startNanos;
    private volatile long awakeNanos;
    private long round;
    private long idleNanos;
    private long roundNanos;
    private long polledNanos;
    private long polledBeforeNanos;
    private long wokenNanos;
    private boolean working;
    /** True during the I/O phase of a round, false during the tasks that follow it. */
    private boolean polling;

    /** Starts tracking a loop now. */
    public LoopTimes(LongSupplier nanoTicker) {
        this.nanoTicker = nanoTicker;
        roundNanos = nanoTicker.getAsLong();
        startNanos = roundNanos;
        polledNanos = roundNanos;
        polledBeforeNanos = roundNanos;
        wokenNanos = roundNanos;
    }

    /** Returns the loop's total sleep time. */
    public long idleNanos() {
        return idleNanos;
    }

    /** Returns the total time for which the loop has not slept, up to the start of its current round. */
    long awakeNanos() {
        return awakeNanos;
    }

    /** Returns the total sleep time, including the current round. */
    long idleNanosUntil(long nowNanos) {
        return polling ? idleNanos + woken(nowNanos) - roundNanos : idleNanos;
    }

    /** Returns the number of rounds started. */
    public long round() {
        return round;
    }

    void roundBegins() {
        round++;
        polling = true;
        roundNanos = nanoTicker.getAsLong();
        awakeNanos = roundNanos - startNanos - idleNanos;
        polledBeforeNanos = polledNanos;
        working = false;
    }

    /**
     * Returns whether this round's poll may block. After a millisecond or more of work it must not: a poll delayed by
     * the OS would look like sleep, and the wait of the bytes that arrived during the work would be lost.
     */
    boolean maySleep() {
        return roundNanos - polledBeforeNanos <= POLL_NANOS_MAX;
    }

    /** @param activeNanos time spent reading and serving calls in this round */
    void roundEnded(long activeNanos) {
        long nowNanos = nanoTicker.getAsLong();
        long sleptNanos = Math.max(0, nowNanos - roundNanos - activeNanos);
        polledNanos = roundNanos + sleptNanos;
        idleNanos += sleptNanos;
        polling = false;
    }

    /** Returns the earliest arrival time of bytes found now on a connection that was previously drained. */
    public long unreadSince(long nowNanos) {
        return hasSlept(nowNanos) ? wokenNanos : polledBeforeNanos;
    }

    /** Returns whether this round's poll blocked. */
    boolean hasSlept(long nowNanos) {
        return woken(nowNanos) - roundNanos > POLL_NANOS_MAX && maySleep();
    }

    private long woken(long nowNanos) {
        if (!working) {
            working = true;
            wokenNanos = nowNanos;
        }
        return wokenNanos;
    }
}
