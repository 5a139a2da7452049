// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.OntologyVersion;
import io.tagbahn.server.protocol.ReplicaStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Streams one change log of the whole cluster. It follows a smallest set of nodes that covers the ring, and any
 * other requested nodes, for as long as they are requested. Thread-safe.
 */
public final class ChangeFeed implements AutoCloseable {

    private enum State {
        IDLE,
        RUNNING,
        CLOSED
    }

    private static final Duration ACTIVE_FOR = Duration.ofSeconds(30);
    private static final Duration CHECK = Duration.ofMillis(100);

    private final ClusterContext context;
    private final LogFollower.Listener listener;
    private final LogFollower follower;

    @GuardedBy("this")
    private State state = State.IDLE;

    @GuardedBy("this")
    private long activeUntilNanos;

    /** Until when each requested node is followed. */
    @GuardedBy("this")
    private final Map<String, Long> requestedUntilNanos = new HashMap<>();

    @GuardedBy("this")
    private long layout;

    @GuardedBy("this")
    private long epoch;

    @GuardedBy("this")
    private Set<String> returning = Set.of();

    /** @param listener is called on any thread */
    public ChangeFeed(ChangeLogs.Log log, ClusterContext context, LogFollower.Listener listener) {
        this.context = context;
        this.listener = listener;
        this.follower = new LogFollower(log, context, context.timer(), Runnable::run, listener);
    }

    /** Starts the feed if needed, and keeps it running for 30 s from now. */
    public synchronized void request() {
        activeUntilNanos = context.deadlineAfter(ACTIVE_FOR);
        if (state == State.IDLE) {
            state = State.RUNNING;
            check();
        }
    }

    /** Like {@link #request()}, and also follows these nodes, which may apply a change later than its other owners. */
    public synchronized void request(Set<String> nodes) {
        long untilNanos = context.deadlineAfter(ACTIVE_FOR);
        nodes.forEach(node -> requestedUntilNanos.put(node, untilNanos));
        request();
    }

    /**
     * Returns true if the followed nodes cover the ring, so that every change is reported, at least through
     * {@link LogFollower.Listener#missed}.
     */
    public synchronized boolean isComplete() {
        return state == State.RUNNING && follower.followed().equals(nodesToFollow()) && follower.unresponsive() == 0;
    }

    /**
     * Returns true if this node or a followed one is in a state that can make results degraded. No change announces that.
     *
     * @param ontologyVersion the set of ontologies that this node uses
     */
    public boolean mayDegrade(String ontologyVersion) {
        return mayDegrade(context.ownership().status())
                || !context.ownership().isolation().isNone()
                || follower.anyReports((status, version) -> mayDegrade(status)
                        || !(version.equals(OntologyVersion.UNKNOWN) || version.agreesWith(ontologyVersion)));
    }

    private static boolean mayDegrade(ReplicaStatus status) {
        return status.selfPreserving()
                || !status.bootstrapped()
                || status.completeRings().isEmpty();
    }

    /** Returns the nodes being followed. A result read from another node may change without a notification. */
    public synchronized Set<String> followed() {
        return follower.followed();
    }

    /** Returns the followed nodes whose changes do not arrive at the moment. */
    public Set<String> failing() {
        return follower.failing();
    }

    private synchronized Set<String> nodesToFollow() {
        Set<String> cover =
                context.view().listableRings().get(0).cover(Set.of()).nodes();
        if (cover.containsAll(requestedUntilNanos.keySet())) {
            return cover;
        }
        Set<String> nodes = new TreeSet<>(cover);
        nodes.addAll(requestedUntilNanos.keySet());
        return nodes;
    }

    /** Adjusts the followed nodes to the current view. */
    private synchronized void check() {
        if (state == State.RUNNING && activeUntilNanos - context.nowNanos() <= 0) {
            state = State.IDLE;
        }
        if (state != State.RUNNING) {
            follower.follow(Set.of());
            return;
        }
        ClusterView view = context.view();
        requestedUntilNanos.values().removeIf(untilNanos -> untilNanos - context.nowNanos() <= 0);
        follower.follow(nodesToFollow());
        long epochNow = context.freshness().epoch();
        if (layout != view.layout() || epoch != epochNow || !returning.equals(view.returning())) {
            returning = view.returning();
            layout = view.layout();
            epoch = epochNow;
            listener.missed();
        }
        context.timer().after(CHECK, this::check);
    }

    @Override
    public synchronized void close() {
        state = State.CLOSED;
    }
}
