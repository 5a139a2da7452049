// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.sim;

import static io.tagbahn.server.sim.SwimCluster.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.swim.ClusterId;
import io.tagbahn.server.swim.SwimCounter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Clusters with data never merge, and one cluster never splits. {@code -Dswim.seeds=N} runs more seeds. */
@Tag("extended")
class ClusterIdTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Integer.getInteger("swim.seeds", 5));
    }

    /** Nodes 0 to 2 with data, and node 0 as the only seed. */
    private static SwimCluster production(long seed) {
        SwimCluster cluster = SwimCluster.converged(seed, 3);
        cluster.node(1).storeData();
        assertOneClusterWithin(cluster, Duration.ofSeconds(1));
        cluster.time().run(Duration.ofSeconds(5));
        return cluster;
    }

    private static List<Optional<ClusterId>> persistedIds(SwimCluster cluster) {
        return cluster.running().stream()
                .map(process -> cluster.disk(Integer.parseInt(process.id().substring(1))).clusterId)
                .distinct()
                .toList();
    }

    private static void assertOneClusterWithin(SwimCluster cluster, Duration limit) {
        boolean one = cluster.time()
                .runUntil(
                        () -> cluster.allAgree()
                                && persistedIds(cluster).size() == 1
                                && persistedIds(cluster).get(0).isPresent(),
                        limit);
        assertThat(one)
                .as("%s: one cluster within %s, with ids %s", cluster.seedText(), limit, persistedIds(cluster))
                .isTrue();
    }

    /** Returns the disk of a node that once held data in a cluster of its own. */
    private static SimDisk foreignDisk(SwimCluster cluster) {
        SimProcess other = cluster.start(9);
        other.storeData();
        other.crash();
        return cluster.disk(9);
    }

    private static void stop(SwimCluster cluster, int node) {
        if (cluster.random().nextBoolean()) {
            cluster.node(node).leave();
        } else {
            cluster.node(node).crash();
        }
        cluster.time().run(Duration.ofMillis(2_500 + cluster.random().nextInt(60_000)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void foreignNodeAtTheAddressOfAFormerSeedStaysApart(long seed) {
        SwimCluster cluster = production(seed);
        SimDisk disk = foreignDisk(cluster);
        cluster.node(0).crash();
        SimProcess foreign = cluster.start(seed % 2 == 0 ? "n0" : "n9", address(0), disk);
        cluster.time().run(MINUTE);
        cluster.node(2).crash();
        cluster.start(2, 0);
        cluster.time().run(MINUTE);

        assertThat(foreign.machine().members()).as(cluster.seedText()).hasSize(1);
        assertThat(foreign.machine().count(SwimCounter.FOREIGN_MESSAGES)).isPositive();
        assertThat(cluster.node(1).machine().liveMembers())
                .as(cluster.seedText())
                .isEqualTo(2);
        assertThat(cluster.node(2).machine().liveMembers())
                .as(cluster.seedText())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nodeWithDataJoinsAnotherClusterOnlyWithoutItsId(long seed) {
        SwimCluster cluster = new SwimCluster(seed);
        foreignDisk(cluster);
        cluster.start(0).storeData();
        cluster.start(9, 0).storeData();
        cluster.time().run(MINUTE);
        assertThat(cluster.node(0).machine().members()).as(cluster.seedText()).hasSize(1);
        assertThat(cluster.node(9).machine().members()).as(cluster.seedText()).hasSize(1);

        cluster.node(9).crash();
        cluster.disk(9).clusterId = Optional.empty();
        cluster.start(9, 0).storeData();
        assertOneClusterWithin(cluster, Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void newNodeWithSeedsInTwoClustersIsAMemberOfOnlyOne(long seed) {
        SwimCluster cluster = production(seed);
        foreignDisk(cluster);
        cluster.start(9);
        cluster.start(3, 0, 9);
        cluster.time().run(MINUTE);
        assertThat(List.of(cluster.node(0), cluster.node(9)))
                .as(cluster.seedText())
                .filteredOn(process -> process.machine().member("n3").isPresent())
                .hasSize(1);
        assertThat(cluster.node(0).machine().member("n9")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void onlySeedWithoutItsDiskYieldsWithinASecondEvenIfAClientWasFirst(long seed) {
        SwimCluster cluster = production(seed);
        Optional<ClusterId> id = cluster.disk(1).clusterId;
        stop(cluster, 0);
        cluster.disk(0).wipe();
        SimProcess wiped = cluster.start(0);
        wiped.storeData();

        cluster.time().run(Duration.ofMillis(1_400));
        assertThat(wiped.machine().liveMembers()).as(cluster.seedText()).isEqualTo(3);
        assertOneClusterWithin(cluster, Duration.ofSeconds(2));
        assertThat(persistedIds(cluster)).containsExactly(id);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void twoNodesWithoutTheirDisksYieldToTheSurvivor(long seed) {
        SwimCluster cluster = production(seed);
        Optional<ClusterId> id = cluster.disk(2).clusterId;
        for (int node = 0; node < 2; node++) {
            stop(cluster, node);
            cluster.disk(node).wipe();
        }
        cluster.start(0).storeData();
        cluster.start(1, 0).storeData();
        assertOneClusterWithin(cluster, Duration.ofSeconds(5));
        assertThat(persistedIds(cluster)).containsExactly(id);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void wholeClusterRestartsWithItsIdEvenIfTheSeedLostItsDisk(long seed) {
        SwimCluster cluster = production(seed);
        Optional<ClusterId> id = cluster.disk(2).clusterId;
        IntStream.range(0, 3).forEach(node -> stop(cluster, node));
        cluster.disk(0).wipe();
        cluster.start(0).storeData();
        cluster.time().run(Duration.ofSeconds(2));
        cluster.start(2, 0);
        cluster.start(1, 0);
        assertOneClusterWithin(cluster, Duration.ofSeconds(5));
        assertThat(persistedIds(cluster)).containsExactly(id);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nodesThatStartTogetherWithDataAgreeOnOneId(long seed) {
        SwimCluster cluster = new SwimCluster(seed);
        for (int node = 0; node < 7; node++) {
            cluster.start(node, seed % 2 == 0 ? new int[] {0, 1, 2} : new int[] {(node + 1) % 7})
                    .storeData();
            cluster.time().run(Duration.ofMillis(cluster.random().nextInt(3)));
        }
        assertOneClusterWithin(cluster, Duration.ofSeconds(10));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void clusterThatStartsPartitionedMergesAlthoughBothSidesHoldData(long seed) {
        SwimCluster cluster = new SwimCluster(seed);
        for (int node = 0; node < 5; node++) {
            cluster.network().side(address(node), node % 3);
            cluster.start(node, 0, 1, 2).storeData();
        }
        cluster.time().run(MINUTE.multipliedBy(3));
        cluster.network().heal();
        assertOneClusterWithin(cluster, Duration.ofSeconds(15));
    }

    /** As after an upgrade from a release without ids: every node has data and remembers its peers. */
    @ParameterizedTest
    @MethodSource("seeds")
    void nodesWithDataAndNoIdRestartPartitionedAndMerge(long seed) {
        SwimCluster cluster = SwimCluster.converged(seed, 4);
        cluster.running().forEach(SimProcess::crash);
        for (int node = 0; node < 4; node++) {
            cluster.network().side(address(node), node % 2);
            cluster.start(node, 0).storeData();
        }
        cluster.time().run(MINUTE.multipliedBy(3));
        cluster.network().heal();
        assertOneClusterWithin(cluster, Duration.ofSeconds(15));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void emptyClusterThatGetsDataDuringAPartitionHeals(long seed) {
        SwimCluster cluster = SwimCluster.converged(seed, 4);
        cluster.network().side(address(2), 1);
        cluster.network().side(address(3), 1);
        cluster.time().run(MINUTE);
        cluster.running().forEach(SimProcess::storeData);
        cluster.time().run(MINUTE);
        cluster.network().heal();
        assertOneClusterWithin(cluster, Duration.ofSeconds(15));
    }

    @Tag("slow")
    @Test
    void retiredSeedDelaysTheIdByAnHour() {
        SwimCluster cluster = new SwimCluster(1);
        cluster.start(0, 1, 9).storeData();
        cluster.start(1, 0, 9).storeData();
        cluster.time().run(Duration.ofMinutes(59));
        assertThat(persistedIds(cluster)).containsExactly(Optional.empty());
        assertOneClusterWithin(cluster, MINUTE.multipliedBy(2));
    }
}
