// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.sim.Seeds;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The node n0 keeps its clients waiting. Their leases last 10 s, and are too few for a mass loss. */
@Tag("extended")
class LatenessSimulationTest {

    private static final int INSTANCES = 20;
    private static final Duration WAIT = Duration.ofSeconds(1);

    private static void reportWait(SimulatedFleet fleet, Duration wait) {
        fleet.cluster.node("n0").store.listening().lateness().waited(wait.toNanos(), fleet.cluster.nowNanos());
    }

    private static void runLate(SimulatedFleet fleet, int seconds) {
        for (int i = 0; i < seconds; i += 2) {
            fleet.run(2);
            reportWait(fleet, WAIT);
        }
    }

    /** Among five nodes, n0 is no home of some of the leases. */
    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3, 5})
    void leasesAreHeldAndMarkedUntilTheirHeartbeatsReturn(int nodes) {
        SimulatedFleet fleet = new SimulatedFleet(1, nodes, INSTANCES);
        fleet.silence(INSTANCES);
        runLate(fleet, 20);
        fleet.run(6);
        assertThat(fleet.found()).isEqualTo(INSTANCES);
        assertThat(fleet.markingNodes()).isEqualTo(nodes);

        fleet.silence(0);
        fleet.run(3);
        assertThat(fleet.found()).isEqualTo(INSTANCES);
        assertThat(fleet.markingNodes()).isZero();
    }

    @Seeds(count = 3)
    void crashedInstancesGoAfterThreeLeasesHoweverLongANodeIsLate(long seed) {
        SimulatedFleet fleet = new SimulatedFleet(seed, 5, INSTANCES);
        fleet.silence(5);
        runLate(fleet, 28);
        assertThat(fleet.found()).isEqualTo(INSTANCES);

        runLate(fleet, 4);
        assertThat(fleet.found()).isEqualTo(INSTANCES - 5);
        assertThat(fleet.markingNodes()).isZero();
    }

    @Test
    void heartbeatsThatWaitInTheWriteQueueMakeANodeLate() {
        SimulatedFleet fleet = new SimulatedFleet(1, 1, INSTANCES);
        fleet.silence(1);
        fleet.cluster.node("n0").writer().hold();
        fleet.run(9);
        fleet.cluster.node("n0").writer().goOn();
        fleet.run(3);

        assertThat(fleet.found()).isEqualTo(INSTANCES);
    }

    @Test
    void latenessMarksNothingWhileNoLeaseHasLapsed() {
        SimulatedFleet fleet = new SimulatedFleet(1, 3, INSTANCES);
        runLate(fleet, 12);
        fleet.silence(INSTANCES);
        runLate(fleet, 8);

        assertThat(fleet.markingNodes()).isZero();
    }

    @Test
    void shortWaitsAndOneSlowMomentDelayNoExpiry() {
        SimulatedFleet fleet = new SimulatedFleet(1, 3, INSTANCES);
        fleet.silence(INSTANCES);
        for (int second = 1; second <= 11; second++) {
            fleet.run(1);
            reportWait(fleet, second == 8 ? WAIT : Duration.ofMillis(500));
        }

        assertThat(fleet.found()).isZero();
    }

    @Test
    void holdEndsOneLeaseAfterTheLateness() {
        SimulatedFleet fleet = new SimulatedFleet(1, 3, INSTANCES);
        runLate(fleet, 20);
        fleet.silence(1);
        runLate(fleet, 4);
        fleet.run(9);
        assertThat(fleet.found()).isEqualTo(INSTANCES);

        fleet.run(3);
        assertThat(fleet.found()).isEqualTo(INSTANCES - 1);
    }
}
