// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The turns and rests of a thread that does long work beside lookups.
 *
 * <p>Linux lets even a thread of low priority use up its slice, and a lookup waits for that. And the garbage of such work
 * stops all threads the more often the faster it is made. Belongs to the thread.
 */
public final class Pace {

    static final long TURN_NANOS = 100_000;

    /** The rest of a longer turn most likely went by in waiting, for a processor or for an answer. */
    static final long TURN_NANOS_COUNTED_MAX = 3_000_000;

    private final LongSupplier ticker;
    private final LongConsumer sleep;
    private long turnNanos;

    /** Of work that begins now. */
    public Pace(LongSupplier ticker) {
        this(ticker, LockSupport::parkNanos);
    }

    Pace(LongSupplier ticker, LongConsumer sleep) {
        this.ticker = ticker;
        this.sleep = sleep;
        this.turnNanos = ticker.getAsLong();
    }

    /**
     * Rests where a turn is over.
     *
     * @param dutyPercent the share of its time that the thread is to work, 1..100
     * @return how long that turn took; 0 where it goes on
     */
    public long keep(int dutyPercent) {
        long turn = Math.min(ticker.getAsLong() - turnNanos, TURN_NANOS_COUNTED_MAX);
        if (turn < TURN_NANOS) {
            return 0;
        }
        if (dutyPercent < 100) {
            sleep.accept(turn * (100 - dutyPercent) / dutyPercent);
        }
        turnNanos = ticker.getAsLong();
        return turn;
    }
}
