// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** State transfer while the nodes disagree about the members. */
class StateTransferTest {

    private final SimulatedCluster cluster = new SimulatedCluster(1, 2);

    private boolean isFilled(String node) {
        return cluster.node(node)
                .cluster
                .self()
                .hello(cluster.deadline())
                .toCompletableFuture()
                .join()
                .bootstrapped();
    }

    @Test
    void transferCompletesOnceALostSourceIsVisibleAgain() {
        cluster.startAll(2);
        cluster.start(2);
        assertThat(cluster.runUntil(
                        () -> cluster.running().size() == 3
                                && cluster.node("n2")
                                                .cluster
                                                .view()
                                                .pendingRing()
                                                .size()
                                        == 3,
                        Duration.ofSeconds(30)))
                .isTrue();
        SimulatedCluster.SimulatedNode node = cluster.node("n2");
        assertThat(isFilled("n2")).isFalse();

        cluster.run(Duration.ofMillis(50)); // it applies the ownership change and will soon contact the other nodes
        node.writer().hold();
        node.lookAway("n1", true);
        cluster.run(Duration.ofSeconds(1));
        node.lookAway("n1", false);
        cluster.run(Duration.ofMillis(100));
        node.writer().goOn();

        assertThat(cluster.runUntil(cluster::allReady, Duration.ofSeconds(20)))
                .as("all are ready")
                .isTrue();
    }

    /** The periodic exchange of member lists would take up to 15 s, and the transfer would wait for it. */
    @Test
    void sourceSoonLearnsOfAJoinThatNoDatagramDelivered() {
        cluster.startAll(3);
        Cluster source = cluster.node("n1").cluster;
        cluster.members.network().cutDatagramsTo(SwimCluster.address(1));

        cluster.start(3, new int[] {0});
        cluster.run(Duration.ofMillis(1_200));
        assertThat(source.view().knows("n3")).isTrue();
    }
}
