// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Streams one change log of the whole cluster. It follows a smallest set of nodes that covers the ring, for as long as
 * the feed is requested. Thread-safe.
 */
public final class ChangeFeed implements AutoCloseable {

    private enum State {
        IDLE,
        RUNNING,
        CLOSED
    }

    private static final Duration ACTIVE_FOR = Duration.ofSeconds(30);
    private static final Duration CHECK = Duration.ofMillis(100);

    private final Ownership ownership;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private final LogFollower.Listener listener;
    private final LogFollower follower;

    // Guarded by this.
    private State state = State.IDLE;
    private long activeUntilNanos;
    private long layout;

    /** @param listener is called on any thread */
    public ChangeFeed(
            ChangeLogs.Log log,
            Ownership ownership,
            Replicas peers,
            Duration peerTimeout,
            Scheduler timer,
            LongSupplier ticker,
            LogFollower.Listener listener) {
        this.ownership = ownership;
        this.timer = timer;
        this.ticker = ticker;
        this.listener = listener;
        this.follower = new LogFollower(log, ownership, peers, peerTimeout, timer, ticker, Runnable::run, listener);
    }

    /** Starts the feed if needed, and keeps it running for 30 s from now. */
    public synchronized void request() {
        activeUntilNanos = ticker.getAsLong() + ACTIVE_FOR.toNanos();
        if (state == State.IDLE) {
            state = State.RUNNING;
            check();
        }
    }

    /**
     * Returns true if the followed nodes cover the ring, so that every change is reported, at least through
     * {@link LogFollower.Listener#missed}.
     */
    public synchronized boolean isComplete() {
        return state == State.RUNNING && follower.followed().equals(cover()) && follower.unresponsive() == 0;
    }

    /** Returns the nodes being followed. A result read from another node may change without a notification. */
    public synchronized Set<String> followed() {
        return follower.followed();
    }

    private Set<String> cover() {
        return ownership.view().listableRings().get(0).cover(Set.of()).nodes();
    }

    /** Adjusts the followed nodes to the current view. */
    private synchronized void check() {
        if (state == State.RUNNING && activeUntilNanos - ticker.getAsLong() <= 0) {
            state = State.IDLE;
        }
        if (state != State.RUNNING) {
            follower.follow(Set.of());
            return;
        }
        ClusterView view = ownership.view();
        follower.follow(cover());
        if (layout != view.layout()) {
            layout = view.layout();
            listener.missed();
        }
        timer.after(CHECK, this::check);
    }

    @Override
    public synchronized void close() {
        state = State.CLOSED;
    }
}
