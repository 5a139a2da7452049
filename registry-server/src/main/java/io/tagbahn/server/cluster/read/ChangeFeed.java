// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.LogPosition;
import io.tagbahn.server.protocol.LoggedChange;
import io.tagbahn.server.protocol.LoggedChanges;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams one change log of the whole cluster. It long-polls a smallest set of nodes that covers the ring, for as long as
 * the feed is requested. Thread-safe.
 */
public final class ChangeFeed implements AutoCloseable {

    /** Receives changes on any thread. Must not block. */
    public interface Listener {

        void changed(List<LoggedChange> changes);

        /** Signals a gap: anything may have changed. */
        void missed();
    }

    private static final Duration ACTIVE_FOR = Duration.ofSeconds(30);
    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final Duration CHECK = Duration.ofMillis(100);
    private static final Duration RETRY = Duration.ofMillis(250);
    private static final int CHANGES_MAX = 10_000;

    private final ChangeLogs.Log log;
    private final Ownership ownership;
    private final Replicas peers;
    private final Duration peerTimeout;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private final Listener listener;
    /** The nodes being followed. Guarded by this. */
    private final Map<String, Follower> followers = new HashMap<>();

    private boolean running;
    private long activeUntilNanos;
    private long layout;
    private boolean closed;

    public ChangeFeed(
            ChangeLogs.Log log,
            Ownership ownership,
            Replicas peers,
            Duration peerTimeout,
            Scheduler timer,
            LongSupplier ticker,
            Listener listener) {
        this.log = log;
        this.ownership = ownership;
        this.peers = peers;
        this.peerTimeout = peerTimeout;
        this.timer = timer;
        this.ticker = ticker;
        this.listener = listener;
    }

    /** Starts the feed if needed, and keeps it running for 30 s from now. */
    public synchronized void request() {
        activeUntilNanos = ticker.getAsLong() + ACTIVE_FOR.toNanos();
        if (!running && !closed) {
            running = true;
            check();
        }
    }

    /**
     * Returns true if the followed nodes cover the ring, so that every change is reported, at least through
     * {@link Listener#missed}.
     */
    public synchronized boolean isComplete() {
        return running
                && followers.keySet().equals(cover())
                && followers.values().stream().allMatch(follower -> follower.live);
    }

    /** Returns the nodes being followed. A result read from another node may change without a notification. */
    public synchronized Set<String> followed() {
        return Set.copyOf(followers.keySet());
    }

    private Set<String> cover() {
        return ownership.view().listableRings().get(0).cover(Set.of()).nodes();
    }

    /** Adjusts the followers to the current view. */
    private synchronized void check() {
        if (closed || activeUntilNanos - ticker.getAsLong() <= 0) {
            running = false;
            followers.values().forEach(follower -> follower.dropped = true);
            followers.clear();
            return;
        }
        ClusterView view = ownership.view();
        Set<String> cover = cover();
        followers.values().removeIf(follower -> {
            follower.dropped |= !cover.contains(follower.node);
            return follower.dropped;
        });
        for (String node : cover) {
            if (!followers.containsKey(node)) {
                Follower follower = new Follower(node);
                followers.put(node, follower);
                timer.after(Duration.ZERO, follower::read);
            }
        }
        if (layout != view.layout()) {
            layout = view.layout();
            listener.missed();
        }
        timer.after(CHECK, this::check);
    }

    /** Long-polls one node's log. */
    private final class Follower {
        private final String node;
        private volatile ChangeLogs.Log followed = log;
        private volatile @Nullable LogPosition position;
        private volatile boolean live;
        private volatile boolean dropped;

        Follower(String node) {
            this.node = node;
        }

        void read() {
            Optional<Replica> replica = peers.get(node, ownership.view());
            if (dropped || replica.isEmpty()) {
                live = false;
                retry();
                return;
            }
            long deadlineNanos = ticker.getAsLong() + WAIT.plus(peerTimeout).toNanos();
            Optional<LogPosition> since = Optional.ofNullable(position);
            replica.get()
                    .changes(followed, since, CHANGES_MAX, WAIT, deadlineNanos)
                    .whenComplete((changes, error) -> {
                        if (error == null) {
                            deliver(since.isEmpty(), changes);
                            timer.after(Duration.ZERO, this::read);
                        } else {
                            live = false;
                            retry();
                        }
                    });
        }

        private void retry() {
            if (!dropped) {
                timer.after(RETRY, this::read);
            }
        }

        private void deliver(boolean first, LoggedChanges changes) {
            if (followed == ChangeLogs.Log.ENTRIES && changes.node().layout().isEmpty()) {
                // Earlier releases complete a long poll early only for TOUCHES, which also has these changes.
                followed = ChangeLogs.Log.TOUCHES;
                position = null;
                return;
            }
            position = changes.next();
            live = true;
            if (dropped) {
                return;
            }
            if (first || changes.reset()) {
                listener.missed();
            } else if (!changes.changes().isEmpty()) {
                listener.changed(changes.changes());
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
    }
}
