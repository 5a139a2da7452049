// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Tells from regular samples whether event loops are busy. Confined to the thread that samples. */
public final class LoopLoad {

    private static final Duration WINDOW = Duration.ofMillis(500);

    /** A loop reports its time only after a round, so under overload a single window may look idle. */
    private static final Duration LINGER = Duration.ofSeconds(1);

    private static final double BUSY_SHARE = 0.5;

    private final LongSupplier awakeNanos;
    private final LongSupplier nanoTicker;
    private long windowNanos;
    private long awakeBeforeNanos;
    private long busyUntilNanos;

    /** @param awakeNanos supplies the total time for which the average loop has not slept */
    LoopLoad(LongSupplier awakeNanos, LongSupplier nanoTicker) {
        this.awakeNanos = awakeNanos;
        this.nanoTicker = nanoTicker;
        windowNanos = nanoTicker.getAsLong();
        busyUntilNanos = windowNanos;
        awakeBeforeNanos = awakeNanos.getAsLong();
    }

    /** Returns whether the loops have lately been working, or waiting for a processor, for more than half of the time. */
    public boolean isBusy() {
        long nowNanos = nanoTicker.getAsLong();
        if (nowNanos - windowNanos >= WINDOW.toNanos()) {
            long awake = awakeNanos.getAsLong();
            if (awake - awakeBeforeNanos > BUSY_SHARE * (nowNanos - windowNanos)) {
                busyUntilNanos = nowNanos + LINGER.toNanos();
            }
            windowNanos = nowNanos;
            awakeBeforeNanos = awake;
        }
        return nowNanos - busyUntilNanos < 0;
    }
}
