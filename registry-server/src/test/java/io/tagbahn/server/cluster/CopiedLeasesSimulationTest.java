// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Self-preservation tells the leases that a node has copied from those of a deployment. */
class CopiedLeasesSimulationTest {

    @Test
    void massLossRightAfterTheHomesWereReplacedIsPreserved() {
        SimulatedFleet fleet = new SimulatedFleet(1, 1, 100);
        SimulatedCluster cluster = fleet.cluster;
        fleet.silence(50);
        fleet.run(1);
        cluster.start(1);
        cluster.start(2);
        assertThat(cluster.runUntil(() -> cluster.running().size() == 3 && cluster.allReady(), Duration.ofSeconds(8)))
                .isTrue();
        cluster.leave("n0");
        fleet.run(15);

        assertThat(fleet.found()).isEqualTo(100);
        assertThat(cluster.running())
                .hasSize(2)
                .noneMatch(node -> node.store.expiryPauses().isEmpty());
    }

    @Test
    void everyHomeRecognizesADeployment() {
        SimulatedFleet fleet = new SimulatedFleet(1, 3, 50);
        fleet.silence(50);
        fleet.run(2);
        fleet.register(30);
        fleet.run(9);

        assertThat(fleet.found()).isEqualTo(30);
        assertThat(fleet.markingNodes()).isZero();
    }
}
