// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.concurrent.Jitter;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Quorum;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * What the parts of the cluster and its features share: this node's place in the cluster, its store, the other nodes,
 * and time. Thread-safe.
 *
 * @param timer runs the cluster's background work on one thread
 * @param ticker the monotonic clock, in nanoseconds
 */
public record ClusterContext(
        Ownership ownership,
        LocalStore local,
        Replicas peers,
        ClusterConfig config,
        Scheduler timer,
        LongSupplier ticker,
        Jitter jitter) {

    public ClusterView view() {
        return ownership.view();
    }

    public CatchUpTracker freshness() {
        return ownership.freshness();
    }

    public Quorum quorum() {
        return ownership.quorum();
    }

    /** Returns all reachable nodes of a view, including this one. */
    public List<Replica> replicas(ClusterView view) {
        return view.reachable().keySet().stream()
                .flatMap(node -> peers.get(node, view).stream())
                .toList();
    }

    public long nowNanos() {
        return ticker.getAsLong();
    }

    public long deadlineAfter(Duration timeout) {
        return nowNanos() + timeout.toNanos();
    }

    /** Returns the deadline for one call to another node. */
    public long callDeadline() {
        return deadlineAfter(config.peerTimeout());
    }

    /** Returns the deadline for one call to another node, as part of a request with this deadline. */
    public long callDeadline(long deadlineNanos) {
        long nowNanos = nowNanos();
        return nowNanos
                + Math.min(deadlineNanos - nowNanos, config.peerTimeout().toNanos());
    }

    /** Returns the deadline for the read that precedes a write. It leaves half of the time to the write. */
    public long readDeadline(long deadlineNanos) {
        long nowNanos = nowNanos();
        return callDeadline(nowNanos + (deadlineNanos - nowNanos) / 2);
    }

    /** Returns true once the node is stopping. */
    public boolean isClosed() {
        return ownership.isClosed();
    }

    /** Runs a task after a delay, and then at a jittered interval until the node stops. */
    public void repeat(Duration delay, Duration interval, Runnable task) {
        timer.after(delay, () -> {
            if (!isClosed()) {
                repeat(jitter.shorten(interval), interval, task);
                task.run();
            }
        });
    }
}
