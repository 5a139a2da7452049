// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import java.time.Duration;

/**
 * Takes the steps of a node's graceful shutdown in simulated time.
 *
 * @param removeNode takes the node out of the simulation
 */
record SimulatedLeave(SimulatedCluster cluster, SimulatedNode node, Runnable removeNode) {

    void start() {
        node.cluster.decommission().beginLeaving();
        awaitHandover(cluster.nowNanos() + Duration.ofSeconds(10).toNanos());
    }

    private void awaitHandover(long endNanos) {
        if (!node.isRunning()) {
            removeNode.run();
            return;
        }
        node.cluster.decommission().othersHaveTakenOver(cluster.deadline()).whenComplete((done, error) -> {
            if ((error == null && done) || cluster.nowNanos() > endNanos) {
                node.cluster.decommission().resign().thenRun(this::depart);
            } else {
                node.later(Duration.ofMillis(50), () -> awaitHandover(endNanos));
            }
        });
    }

    private void depart() {
        removeNode.run();
        node.services.ifPresent(SimulatedServices::stop);
        node.process.leave();
        cluster.refused.add(node.id);
        cluster.at(Duration.ofSeconds(2), node::close);
    }
}
