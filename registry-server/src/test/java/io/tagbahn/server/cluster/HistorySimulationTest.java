// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.history.Report;
import io.tagbahn.history.Violation;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.ring.Placement;
import io.tagbahn.server.sim.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the histories of simulated clusters. {@code -Dcluster.seeds=N} runs N seeds instead of a few, starting after
 * {@code -Dcluster.seed=S}.
 */
@Tag("extended")
class HistorySimulationTest {

    /** Each random scenario runs this seed in every CI run, even if its other seeds are slow. */
    private static final long FIRST_SEED = 1;

    private static final int SEEDS = Integer.getInteger("history.seeds", 12);

    static LongStream seeds() {
        long first = Long.getLong("cluster.seed", FIRST_SEED);
        return LongStream.rangeClosed(first + 1, first + Long.getLong("cluster.seeds", SEEDS));
    }

    @Test
    void oneSeedOfEachRandomScenarioCausesNoViolation() {
        randomFaultsCauseNoViolation(FIRST_SEED);
        restartsOfTheWholeClusterCauseNoViolation(FIRST_SEED);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void randomFaultsCauseNoViolation(long seed) {
        HistoryScenario scenario = HistoryScenario.afterEpisodes(seed);
        Report report = scenario.finish();
        if (report.violations().isEmpty() && report.mustHold() <= 1_000) {
            // The faults of a few seeds leave most instances in doubt for most of the time, so these seeds run longer.
            scenario = HistoryScenario.afterEpisodes(seed, 3);
            report = scenario.finish();
        }

        assertThat(report.violations()).isEmpty();
        assertThat(report.mustHold()).isGreaterThan(1_000);
        assertThat(report.mustLack()).isGreaterThan(1_000);
        assertThat(report.excluded()).isPositive();
        assertThat(scenario.workload.reads.cacheHits()).isPositive();
    }

    @Tag("slow")
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void restartsOfTheWholeClusterCauseNoViolation(long seed) {
        Report report = RestartScenario.random(seed);

        assertThat(report.violations()).isEmpty();
        assertThat(report.mustHold()).isPositive();
        assertThat(report.mustLack()).isPositive();
    }

    @Tag("slow")
    @Test
    void faultThatTheCheckerIsNotToldOfViolatesAvailability() {
        HistoryScenario scenario = new HistoryScenario(FIRST_SEED, 1);
        scenario.start();
        scenario.cluster.run(Duration.ofSeconds(10));

        scenario.cluster.crash("n1");

        assertThat(scenario.finish().violations()).extracting(Violation::kind).containsOnly(Violation.Kind.UNAVAILABLE);
    }

    static LongStream replicaSeeds() {
        long first = Long.getLong("cluster.seed", FIRST_SEED);
        return LongStream.range(first, first + Long.getLong("cluster.seeds", 2));
    }

    @Tag("slow")
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("replicaSeeds")
    void changesOfTheNumberOfReplicasCauseNoViolation(long seed) {
        List<Integer> numbers = new ArrayList<>(List.of(1, 2, 3, 4, Placement.ALL));
        Collections.shuffle(numbers, new Random(new SplittableRandom(seed).nextLong()));
        if (seed == FIRST_SEED) {
            numbers = List.of(3, Placement.ALL, 3); // from the default to the recommended setting, and back
        }
        HistoryScenario scenario = new HistoryScenario(seed, numbers.get(0));
        scenario.start();

        scenario.changeReplicas(numbers.get(1));
        scenario.episode();
        scenario.changeReplicas(numbers.get(2));

        Report report = scenario.finish();
        assertThat(report.violations()).as("replicas %s", numbers.subList(0, 3)).isEmpty();
        assertThat(report.mustHold()).isGreaterThan(1_000);
        assertThat(report.mustLack()).isGreaterThan(1_000);
    }

    /** The survivors copy only records, also if the replacement joins before they have finished. */
    @Tag("slow")
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("replicaSeeds")
    void replacementOfNodesThatOwnEverythingCausesNoViolation(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        HistoryScenario scenario = new HistoryScenario(seed, Placement.ALL);
        scenario.start();

        for (int i = 0; i < 3; i++) {
            List<SimulatedNode> running = scenario.cluster.running();
            scenario.kill(running.get(random.nextInt(running.size())));
            scenario.cluster.run(Duration.ofMillis(random.nextInt(1_500)));
            scenario.join();
            scenario.awaitRecovery();
        }
        scenario.episode();

        Report report = scenario.finish();
        assertThat(report.violations()).isEmpty();
        assertThat(report.mustHold()).isGreaterThan(1_000);
    }

    @Tag("slow")
    @Seeds(count = 3)
    void restartsFromCheckpointsOfDifferentAgesCauseNoViolation(long seed) {
        HistoryScenario scenario = new HistoryScenario(seed, Math.min(3, 1 + (int) (seed % 4)));
        scenario.start();

        scenario.restartAll();

        Report report = scenario.finish();
        assertThat(report.violations()).isEmpty();
        assertThat(report.mustHold()).isGreaterThan(1_000);
        assertThat(report.mustLack()).isGreaterThan(1_000);
    }

    /** The first seed has one replica, so that no other owner on the current ring can stand in. */
    @Seeds(count = 3, always = 3)
    void rollingRestartLeavesLookupsAndQueriesComplete(long seed) {
        HistoryScenario scenario = new HistoryScenario(seed, 1 + Math.floorMod(seed - 1, 3));
        scenario.start();

        for (int i = 0; i < 2; i++) {
            // Until then, the earlier starts would excuse the marks.
            scenario.cluster.run(HistoryCauses.TAKEOVER.plusSeconds(1));
            scenario.restartWhileGossipIsLost(scenario.cluster.node("n" + i), scenario.cluster.node("n4"));
        }

        Report report = scenario.finish();
        assertThat(report.violations()).isEmpty();
        assertThat(report.mustHold()).isGreaterThan(1_000);
    }

    /** A node that doubts its ontologies delays concept lookups, and marks them if the machine is busy. */
    @Tag("slow")
    @Seeds(count = 3)
    void plannedRestartLeavesTheOntologiesOfAllServingNodesCurrent(long seed) {
        HistoryScenario scenario = new HistoryScenario(seed, 3);
        scenario.start();
        scenario.workload.stopWriting();
        SimulatedCluster cluster = scenario.cluster;
        cluster.run(Duration.ofSeconds(3));
        BooleanSupplier anyInDoubt = () -> cluster.running().stream()
                .anyMatch(node -> !node.cluster.view().isJoining(node.id) && !node.ontologies.isCurrent());

        cluster.leave("n1");
        assertThat(cluster.runUntil(anyInDoubt, Duration.ofSeconds(4))).isFalse();
        cluster.start(1);
        assertThat(cluster.runUntil(anyInDoubt, Duration.ofSeconds(5))).isFalse();
        assertThat(cluster.node("n1").cluster.isReady()).isTrue();
    }

    /** The new node has its share of the data long before it has loaded its ontologies. */
    @Tag("slow")
    @Seeds(count = 3)
    void leaveDuringAJoinLeavesLookupsComplete(long seed) {
        HistoryScenario scenario = new HistoryScenario(seed, 1);
        scenario.start();
        scenario.cluster.run(HistoryCauses.TAKEOVER.plusSeconds(1));
        scenario.cluster.loadNanosMax = 3_000 * SimulatedCluster.MILLI;
        scenario.join();
        scenario.cluster.run(Duration.ofMillis(200));
        scenario.leave();
        scenario.awaitRecovery();

        assertThat(scenario.finish().violations()).isEmpty();
    }

    /** In this seed, a paused home resumes, retires an instance that has expired elsewhere, and is paused again. */
    @Tag("slow")
    @Test
    void retirementThroughAHomeThatMissedTheExpiryReachesTheOtherNodes() {
        assertThat(HistoryScenario.random(1534).violations()).isEmpty();
    }

    /** In this seed, an instance deregisters just after its expiry has been saved, and then all nodes lose power. */
    @Tag("slow")
    @Test
    void deregistrationThatCancelsAnExpirySurvivesAPowerCut() {
        assertThat(HistoryScenario.random(1932).violations()).isEmpty();
    }

    /** A former home keeps a record for which it no longer gets heartbeats. */
    @Tag("slow")
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 7})
    void formerHomeThatStuttersCausesNoViolation(long seed) {
        HistoryScenario scenario = new HistoryScenario(seed, 3);
        scenario.start();

        scenario.stutterAfterJoin();

        assertThat(scenario.finish().violations()).isEmpty();
    }

    /** The partition begins when the former homes have just stopped getting heartbeats. */
    @Tag("slow")
    @Test
    void formerHomeThatIsCutOffKeepsALiveInstance() {
        HistoryScenario scenario = new HistoryScenario(6, 3);
        scenario.start();
        scenario.join();
        scenario.awaitRecovery();
        scenario.cluster.run(Duration.ofSeconds(6));

        scenario.partition();

        assertThat(scenario.finish().violations()).isEmpty();
    }

    /** The last node to join sends no writes to the owners on earlier rings, who become owners again after the kill. */
    @Tag("slow")
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {3, 6, 13, 14})
    void twoNodesKilledTogetherCauseNoViolation(long seed) {
        HistoryScenario scenario = new HistoryScenario(seed, 3);
        scenario.start();
        scenario.workload.stopWriting();
        scenario.workload.replaceInstances(scenario.cluster.node("n4"));
        scenario.cluster.run(Duration.ofMillis(100));

        scenario.kill(scenario.cluster.node("n3"));
        scenario.kill(scenario.cluster.node("n4"));

        Report report = scenario.finish();
        assertThat(report.violations()).isEmpty();
        assertThat(report.mustHold()).isGreaterThan(1_000);
    }

    /** The other nodes stop sending it writes as soon as they hear that it has left. */
    @Tag("slow")
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void nodeThatServesRequestsWhileItLeavesCausesNoViolation(long seed) {
        HistoryScenario scenario = new HistoryScenario(seed, 3);
        scenario.start();
        scenario.workload.stopWriting();
        SimulatedNode leaving = scenario.cluster.node("n2");
        scenario.causes.startsOrStops(leaving.id);
        leaving.cluster.decommission().beginLeaving();
        scenario.cluster.run(Duration.ofSeconds(2));

        leaving.cluster.decommission().depart();
        while (leaving.isRunning()) {
            scenario.workload.replaceInstances(scenario.cluster.node("n0"));
            scenario.cluster.run(Duration.ofMillis(30));
            scenario.workload.reads.lookUp(leaving);
        }

        assertThat(scenario.finish().violations()).isEmpty();
    }

    @Tag("slow")
    @Test
    void clearedOverridesSurviveTheReturnOfALongAbsentNode() {
        HistoryScenario scenario = new HistoryScenario(1, 3);
        scenario.start();
        scenario.cluster.run(Duration.ofSeconds(10));
        assertThat(scenario.cluster.runUntil(scenario.workload::hasAcknowledgedOverride, Duration.ofMinutes(1)))
                .isTrue();
        SimulatedNode absent = scenario.cluster.node("n1");
        scenario.kill(absent);
        scenario.workload.stopWriting();
        scenario.cluster.run(Duration.ofSeconds(3));
        assertThat(scenario.workload.clearOverrides()).isPositive();
        scenario.cluster.run(HistoryScenario.TOMBSTONE.multipliedBy(2));

        scenario.restart(absent);
        scenario.awaitRecovery();
        scenario.cluster.run(Duration.ofSeconds(15));

        assertThat(scenario.finish().violations()).isEmpty();
    }
}
