// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.ring.Placement;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Responses of the surviving nodes while they take over from failed nodes. */
@org.junit.jupiter.api.Tag("extended")
class TakeoverTest {

    private static final int REPLICAS = 3;
    private static final int NODES = 5;
    private static final int INSTANCES = 30;
    private static final int TAGS = 6;

    @Seeds(count = 4)
    void resultsMarkedCompleteAreComplete(long seed) {
        SimulatedCluster cluster = new SimulatedCluster(seed, REPLICAS);
        for (int i = 0; i < NODES; i++) {
            cluster.start(i);
        }
        assertThat(cluster.runUntil(() -> isReadByAll(cluster), Duration.ofSeconds(60)))
                .isTrue();
        TreeSet<String> registered = new TreeSet<>(List.of("s"));
        for (int i = 0; i < INSTANCES; i++) {
            register(cluster, i, registered);
        }
        // The nodes still use rings from before some of them joined.
        cluster.crash("n1");
        cluster.run(Duration.ofMillis(300));
        cluster.crash("n3");
        List<String> wrong = new ArrayList<>();
        int[] whole = new int[1];
        long endNanos = cluster.nowNanos() + Duration.ofSeconds(8).toNanos();
        while (cluster.nowNanos() < endNanos && wrong.isEmpty()) {
            for (SimulatedCluster.SimulatedNode node : cluster.running()) {
                node.cluster
                        .list("", Optional.empty(), 1_000, cluster.deadline())
                        .thenAccept(page -> {
                            if (!page.degraded()) {
                                whole[0]++;
                                TreeSet<String> missing = new TreeSet<>(registered);
                                missing.removeAll(page.entries());
                                if (!missing.isEmpty()) {
                                    wrong.add("through " + node.id + " lacks " + missing);
                                }
                            }
                        });
            }
            cluster.run(Duration.ofMillis(20));
        }

        assertThat(wrong).as("seed %d", seed).isEmpty();
        assertThat(whole[0]).isPositive();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void survivorsThatOwnEverythingCopyOnlyTheRecordsOfTheDeparted(boolean crashes) {
        SimulatedCluster cluster = new SimulatedCluster(1, Placement.ALL);
        cluster.startAll(NODES);
        for (int i = 0; i < INSTANCES; i++) {
            register(cluster, i, new TreeSet<>());
        }
        cluster.run(Duration.ofSeconds(1));
        int departedRecords = records(cluster, List.of(cluster.node("n1")));
        cluster.traffic.copiesTransferred.clear();

        if (crashes) {
            cluster.kill("n1");
        } else {
            cluster.leave("n1");
        }
        assertThat(cluster.runUntil(
                        () -> cluster.running().size() == NODES - 1 && cluster.allReady(), Duration.ofSeconds(60)))
                .isTrue();

        assertThat(copiesTransferred(cluster)).isEqualTo(departedRecords);
        assertThat(records(cluster, cluster.running())).isEqualTo(ClusterView.HOMES * INSTANCES);
    }

    @org.junit.jupiter.api.Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {0, 50, 100, 200, 400, 1_000})
    void survivorsDoNotCopyEverythingWhenAReplacementJoins(int delayMillis) {
        SimulatedCluster cluster = new SimulatedCluster(1, Placement.ALL);
        cluster.startAll(NODES);
        for (int i = 0; i < INSTANCES; i++) {
            register(cluster, i, new TreeSet<>());
        }
        cluster.run(Duration.ofSeconds(1));
        int departedRecords = records(cluster, List.of(cluster.node("n1")));
        cluster.traffic.copiesTransferred.clear();

        cluster.kill("n1");
        assertThat(cluster.runUntil(
                        () -> !cluster.node("n0").cluster.view().currentRing().contains("n1"), Duration.ofSeconds(60)))
                .isTrue();
        cluster.run(Duration.ofMillis(delayMillis));
        cluster.start(NODES);
        assertThat(cluster.runUntil(
                        () -> cluster.running().size() == NODES && cluster.allReady(), Duration.ofSeconds(60)))
                .isTrue();

        assertThat(cluster.traffic.copiesTransferred.remove("n" + NODES)).isGreaterThanOrEqualTo(INSTANCES);
        // The join can restart the survivors' transfers once.
        assertThat(copiesTransferred(cluster)).isLessThanOrEqualTo(2 * ClusterView.HOMES * departedRecords);
        cluster.run(Duration.ofSeconds(30));
        assertThat(records(cluster, cluster.running())).isEqualTo(ClusterView.HOMES * INSTANCES);
    }

    private static int copiesTransferred(SimulatedCluster cluster) {
        return cluster.traffic.copiesTransferred.values().stream()
                .mapToInt(Integer::intValue)
                .sum();
    }

    /** Postings whose record is gone are dropped, however many owners they have. */
    @ParameterizedTest
    @ValueSource(ints = {4, Placement.ALL})
    void resultsAreMarkedOnceAllHomesOfAnInstanceAreLost(int replicas) {
        SimulatedCluster cluster = new SimulatedCluster(1, replicas);
        cluster.startAll(NODES);
        TreeSet<String> registered = new TreeSet<>();
        register(cluster, 0, registered);
        cluster.run(Duration.ofSeconds(1));

        cluster.node("n0").cluster.view().pendingHomes(new InstanceId("i0")).forEach(cluster::kill);

        SimulatedCluster.SimulatedNode survivor = cluster.running().get(0);
        assertThat(cluster.runUntil(
                        () -> survivor.store
                                .snapshot(new InstanceId("i0"), cluster.now())
                                .isEmpty(),
                        Duration.ofSeconds(20)))
                .isTrue();
        assertThat(cluster.running()).allMatch(node -> node.cluster.ownership().isDegraded());
    }

    /** The nodes start on two sides of a partition, so neither side can adopt the other's number. */
    @Test
    void nodesThatMeetWithDifferentNumbersOfReplicasAgreeOnOne() {
        SimulatedCluster cluster = new SimulatedCluster(1, 1);
        cluster.startAll(2);
        cluster.members.network().side(SwimCluster.address(2), 1);
        cluster.replicas = 2;
        cluster.start(2);
        assertThat(cluster.runUntil(
                        () -> cluster.running().size() == 3
                                && cluster.node("n2").cluster.isReady(),
                        Duration.ofMinutes(2)))
                .isTrue();
        TreeSet<String> registered = new TreeSet<>();
        for (int i = 0; i < 3; i++) {
            register(cluster, i, registered);
        }

        cluster.members.network().heal();

        assertThat(cluster.runUntil(cluster::allReady, Duration.ofMinutes(2))).isTrue();
        cluster.run(Duration.ofSeconds(20));
        for (SimulatedCluster.SimulatedNode node : cluster.running()) {
            assertThat(node.cluster.view().replicas()).isEqualTo(2);
            var listing = node.cluster
                    .list("", Optional.empty(), 1_000, cluster.deadline())
                    .toCompletableFuture();
            cluster.run(Duration.ofSeconds(1));
            assertThat(listing.join().degraded()).isFalse();
            assertThat(listing.join().entries()).containsAll(registered);
        }
    }

    private static int records(SimulatedCluster cluster, List<SimulatedCluster.SimulatedNode> nodes) {
        return (int) nodes.stream()
                .flatMap(node -> IntStream.range(0, INSTANCES)
                        .mapToObj(i -> node.store.snapshot(new InstanceId("i" + i), cluster.now())))
                .filter(stored -> stored.isPresent() && stored.get().home())
                .count();
    }

    private static boolean isReadByAll(SimulatedCluster cluster) {
        return cluster.running().size() == NODES
                && cluster.running().stream()
                        .allMatch(node -> node.cluster.view().currentRing().size() == NODES);
    }

    private static void register(SimulatedCluster cluster, int i, Set<String> registered) {
        Instance instance =
                Instance.of(new ServiceName("s"), HostPort.parse("10.0.0.1:80")).withId(new InstanceId("i" + i));
        List<Tag> tags = new ArrayList<>();
        for (int t = 0; t < TAGS; t++) {
            String tag = "http://example.org/#i" + i + "t" + t;
            tags.add(Tag.parse(tag));
            registered.add(tag);
        }
        cluster.node("n" + i % NODES)
                .cluster
                .coordinator()
                .register(
                        RegisterCommand.of(new RegisterRequest(
                                instance,
                                tags,
                                Optional.of(Duration.ofHours(1)),
                                RegisterMode.REPLACE,
                                OptionalLong.empty())),
                        cluster.deadline());
        cluster.run(Duration.ofMillis(10));
    }
}
