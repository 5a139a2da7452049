// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.replica.LeaseCheckpoint;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.cluster.view.NodeStage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Graceful leave: takes this node off the pending ring and waits until the others have copied what it owned. */
public final class Decommission {

    private static final Duration LEAVE_STEP = Duration.ofMillis(50);
    private static final Logger log = LoggerFactory.getLogger(Decommission.class);

    private final ClusterContext context;
    private final Membership membership;

    public Decommission(ClusterContext context, Membership membership) {
        this.context = context;
        this.membership = membership;
    }

    /**
     * Hands over this node's data and leaves the membership. Blocks for up to {@link ClusterConfig#handover}, so it must
     * not run on a thread that serves requests.
     *
     * @param stopServing runs before the others hear of the departure, after which they send this node no changes to ontologies or tokens
     */
    public void leave(Runnable stopServing) {
        if (!context.view().isAlone() && !context.freshness().isWithdrawn()) {
            long endNanos = context.deadlineAfter(context.config().handover());
            if (hasShare() && !handOver(endNanos)) {
                log.warn(
                        "the other nodes have not taken over this node's data within cluster.handover ({} ms), so it counts"
                                + " as failed; wait until they are ready before you stop another node",
                        context.config().handover().toMillis());
            }
            resign().toCompletableFuture().join();
        }
        stopServing.run();
        depart();
    }

    /** Others read from a leaving node, so one that is still joining a running cluster must skip that stage. */
    private boolean hasShare() {
        ClusterView view = context.view();
        return !view.isJoining(view.self()) || view.all().stream().noneMatch(ClusterMember::isServing);
    }

    /** Returns false if the time has run out, or the thread was interrupted. */
    private boolean handOver(long endNanos) {
        beginLeaving();
        while (!othersHaveTakenOver(endNanos).toCompletableFuture().join()) {
            if (!pause() || context.nowNanos() - endNanos >= 0) {
                return false;
            }
        }
        return true;
    }

    /** Gives up this node's vote. Call after the handover. */
    public CompletionStage<Void> resign() {
        return context.ownership().voters().resign();
    }

    /** Tells the other nodes that this one has left. It may still get their requests while that news spreads. */
    public void depart() {
        LeaseCheckpoint.Stop stop =
                context.ownership().hasEverything() ? LeaseCheckpoint.Stop.COMPLETE : LeaseCheckpoint.Stop.PARTIAL;
        context.local().checkpoint().ifPresent(checkpoint -> checkpoint.stopAs(stop));
        if (!context.view().isAlone()) {
            context.ownership().depart();
        }
        membership.close();
    }

    /** Announces that this node is leaving. */
    public void beginLeaving() {
        membership.announce(NodeStage.LEAVING);
    }

    /**
     * Returns true once every responsive node is bootstrapped for the ring without this node, and reads from the same members. A
     * joining member takes over a share too, so it must have begun to serve reads.
     */
    public CompletionStage<Boolean> othersHaveTakenOver(long endNanos) {
        ClusterView view = context.view();
        if (view.reachable().values().stream().allMatch(member -> member.stage() == NodeStage.LEAVING)) {
            return CompletableFuture.completedFuture(true); // no node is left to take over
        }
        if (context.ownership().isStale()) {
            return CompletableFuture.completedFuture(true); // the others cannot become complete either
        }
        if (view.pendingRing().member(view.self()).isPresent()) {
            return CompletableFuture.completedFuture(false); // this node's own view does not show the announcement yet
        }
        AtomicBoolean all = new AtomicBoolean(true);
        List<CompletionStage<?>> asked = new ArrayList<>();
        for (String node : view.reachable().keySet()) {
            Optional<Replica> peer = context.peers().get(node, view);
            if (node.equals(view.self()) || peer.isEmpty() || peer.get().isStalled()) {
                continue;
            }
            asked.add(
                    peer.get().hello(Math.min(endNanos, context.callDeadline())).whenComplete((there, error) -> {
                        if (error != null
                                || !there.bootstrapped()
                                || view.isJoining(node)
                                || !view.hasSameRings(there)) {
                            all.set(false);
                        }
                    }));
        }
        return Futures.all(asked).thenApply(done -> all.get());
    }

    private static boolean pause() {
        try {
            Thread.sleep(LEAVE_STEP.toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
