// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.history.Cause;
import io.tagbahn.history.Cause.Effect;
import io.tagbahn.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tells a history which refusals and marks {@code docs/consistency.md} allows for each fault, and for how long. The bounds follow
 * from the faults alone. They never depend on what a node says about itself.
 */
final class HistoryCauses {

    /** The time in which a running node gets a change that it has missed. */
    static final Duration CATCH_UP = Duration.ofSeconds(3);

    /** The time in which the others detect a failed node and take over, or in which a node joins or returns. */
    static final Duration TAKEOVER = Duration.ofSeconds(10);

    private final History history;
    private final SimulatedCluster cluster;

    private final Set<String> failed = new HashSet<>();
    private final List<Cause> overlapping = new ArrayList<>();
    private long calmNanos;
    private int fewestReplicas;

    HistoryCauses(History history, SimulatedCluster cluster) {
        this.history = history;
        this.cluster = cluster;
        this.fewestReplicas = cluster.replicas;
        history.judgeAvailability();
    }

    /** A node joins, restarts or leaves. Lookups at other nodes stay complete, but no lease expires while its homes see different rings. */
    void startsOrStops(String node) {
        add(history.unavailable(node), Duration.ZERO);
        add(history.cause(Effect.DEAD_INSTANCES, Effect.INCOMPLETE_LISTINGS), Duration.ZERO);
    }

    /** A failure can keep a leaving node from handing over its data in time. It then stops anyway, which is another failure. */
    void leaves(SimulatedCluster.SimulatedNode node) {
        startsOrStops(node.id);
        cluster.at(node.cluster.context().config().handover(), () -> {
            if (node.isRunning() && !failed.isEmpty()) {
                fails(node.id, Duration.ZERO);
            }
        });
    }

    /** A node crashes, or is silent for a time. Lookups by name stay complete as long as one of their owners is left. */
    void fails(String node, Duration silence) {
        add(history.unavailable(node), silence);
        failed.add(node);
        fewestReplicas = Math.min(fewestReplicas, cluster.replicas);
        boolean ownerIsLeft = failed.size() < Math.min(3, fewestReplicas);
        add(
                history.cause(Effect.DEAD_INSTANCES, ownerIsLeft ? Effect.INCOMPLETE_QUERIES : Effect.INCOMPLETE_READS),
                silence);
    }

    /** Each fault restarts the state transfers, so faults that overlap end together. */
    private void add(Cause cause, Duration length) {
        if (cluster.nowNanos() > calmNanos) {
            overlapping.clear();
            failed.clear();
        }
        overlapping.add(cause);
        calmNanos =
                Math.max(calmNanos, cluster.nowNanos() + length.plus(TAKEOVER).toNanos());
        overlapping.forEach(each -> each.ended(Duration.ofNanos(calmNanos - cluster.nowNanos())));
    }

    /** Begins a partition or a restart of all nodes. */
    Cause wholeCluster() {
        return history.cause(Effect.DEAD_INSTANCES, Effect.INCOMPLETE_READS);
    }
}
