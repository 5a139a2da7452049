// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Whether calls come so densely that long work beside them would show in their latency. May be used by many threads. */
public final class Traffic {

    static final int DENSE_PER_SECOND = 100;
    static final Duration WINDOW = Duration.ofMillis(100);

    private final LongSupplier calls;
    private final LongSupplier ticker;
    private long countedNanos;
    private long counted;
    private boolean dense;

    /** @param calls how many there have been, in all */
    public Traffic(LongSupplier calls, LongSupplier ticker) {
        this.calls = calls;
        this.ticker = ticker;
        this.countedNanos = ticker.getAsLong();
        this.counted = calls.getAsLong();
    }

    /** By the calls since this was worked out last, which is done once in a {@link #WINDOW} at most. */
    public synchronized boolean isDense() {
        long nowNanos = ticker.getAsLong();
        if (nowNanos - countedNanos >= WINDOW.toNanos()) {
            long count = calls.getAsLong();
            dense = (count - counted) * 1e9 / (nowNanos - countedNanos) >= DENSE_PER_SECOND;
            counted = count;
            countedNanos = nowNanos;
        }
        return dense;
    }
}
