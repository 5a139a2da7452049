// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import java.util.function.LongSupplier;

/**
 * What one event loop does with its time: how long it has slept, and since when bytes may lie unread in the kernel.
 *
 * <p>A loop polls, serves every connection that had bytes, does its tasks, and polls again. Bytes that are found in
 * such a round came after the poll before it, or after the connection was last read to its end: that is all that can be
 * known of how long they have waited, as the kernel doesn't say. Belongs to the thread of the loop.
 */
public final class LoopTimes {

    /** A poll that takes less may have found something at once; one that takes longer has waited for it. */
    private static final long POLL_NANOS_MAX = 1_000_000;

    private final LongSupplier nanoTicker;
    private long round;
    private long idleNanos;
    private long roundNanos;
    private long polledNanos;
    private long polledBeforeNanos;
    private long wokenNanos;
    private boolean working;
    /** Between the beginning and the end of a round, as opposed to the tasks behind it. */
    private boolean polling;

    /** Of a loop that begins now. */
    public LoopTimes(LongSupplier nanoTicker) {
        this.nanoTicker = nanoTicker;
        roundNanos = nanoTicker.getAsLong();
        polledNanos = roundNanos;
        polledBeforeNanos = roundNanos;
        wokenNanos = roundNanos;
    }

    /** How long the loop has slept since it began, in all. */
    public long idleNanos() {
        return idleNanos;
    }

    /** The same with the sleep of the present round. */
    long idleNanosUntil(long nowNanos) {
        return polling ? idleNanos + woken(nowNanos) - roundNanos : idleNanos;
    }

    /** How many rounds have begun. */
    public long round() {
        return round;
    }

    void roundBegins() {
        round++;
        polling = true;
        roundNanos = nanoTicker.getAsLong();
        polledBeforeNanos = polledNanos;
        working = false;
    }

    /**
     * Whether this round's poll may wait. After long work it only looks: a poll that was held up by the machine could not be
     * told from one that slept, and the wait of all that came during the work would be forgotten.
     */
    boolean maySleep() {
        return roundNanos - polledBeforeNanos <= POLL_NANOS_MAX;
    }

    /** @param activeNanos of this round, for which bytes were read and calls served */
    void roundEnded(long activeNanos) {
        long nowNanos = nanoTicker.getAsLong();
        long sleptNanos = Math.max(0, nowNanos - roundNanos - activeNanos);
        polledNanos = roundNanos + sleptNanos;
        idleNanos += sleptNanos;
        polling = false;
    }

    /** Since when bytes that are found now may have waited, on a connection that had none the last time. */
    public long unreadSince(long nowNanos) {
        return hasSlept(nowNanos) ? wokenNanos : polledBeforeNanos;
    }

    /** Whether the poll of this round had to wait. */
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
