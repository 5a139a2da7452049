// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.NotReady;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Detects that this process has just resumed from a pause. Thread-safe.
 *
 * <p>Requests that waited in a socket during the pause look fresh, although their callers may have given up and made
 * newer changes. Those that carry no generation or version cannot be ordered, so they are refused until the backlog has
 * been read.
 */
public final class PauseGuard {

    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** The time allowed for reading the backlog. */
    private static final Duration BACKLOG = Duration.ofMillis(500);

    private final long pauseNanosMin;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private volatile boolean running;
    private volatile long tickedNanos;
    private volatile long resumingUntilNanos;

    /** @param peerTimeout a caller outwaits any shorter pause */
    public PauseGuard(Duration peerTimeout, Scheduler timer, LongSupplier ticker) {
        this.pauseNanosMin = Math.max(peerTimeout.toNanos(), 2 * INTERVAL.toNanos());
        this.timer = timer;
        this.ticker = ticker;
    }

    public void start() {
        tickedNanos = ticker.getAsLong();
        resumingUntilNanos = tickedNanos;
        running = true;
        timer.after(INTERVAL, this::tick);
    }

    private void tick() {
        long nowNanos = ticker.getAsLong();
        if (nowNanos - tickedNanos > pauseNanosMin) {
            resumingUntilNanos = nowNanos + BACKLOG.toNanos();
        }
        tickedNanos = nowNanos;
        if (running) {
            timer.after(INTERVAL, this::tick);
        }
    }

    /** Returns true from the end of a pause, even before the timer has noticed it, until the backlog is read. */
    public boolean isResuming() {
        long nowNanos = ticker.getAsLong();
        return running && (nowNanos - tickedNanos > pauseNanosMin || nowNanos - resumingUntilNanos < 0);
    }

    /** Returns the error for a request that is refused while resuming. */
    public static NotReady refusal() {
        return new NotReady(
                "this node has just resumed from a pause, so the request may be outdated; retry it",
                Optional.of(BACKLOG));
    }

    public void close() {
        running = false;
    }
}
