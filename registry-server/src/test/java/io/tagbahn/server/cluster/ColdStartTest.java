// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.RecordBatch;
import io.tagbahn.server.cluster.read.RecordList;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.protocol.ScanCursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster whose nodes all start together. The first to have its data accepts writes while the others are joining. */
class ColdStartTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> SERVICES =
            IntStream.range(0, 200).mapToObj(i -> "service-" + i).toList();

    @Tag("slow")
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void crashWhileOtherNodesAreJoiningLosesNoEntry(long seed) {
        SimulatedCluster cluster = new SimulatedCluster(seed, 2);
        cluster.members.weight(4);
        cluster.loadNanosMax = Duration.ofSeconds(3).toNanos();
        IntStream.range(0, 5).forEach(cluster::start);
        assertThat(cluster.runUntil(() -> first(cluster, true).isPresent(), PATIENCE))
                .isTrue();
        SimulatedNode coordinator = first(cluster, true).orElseThrow();

        cluster.kill(first(cluster, false).orElseThrow().id);
        List<CompletableFuture<?>> writes = registerServices(cluster, coordinator);
        assertThat(cluster.runUntil(() -> first(cluster, false).isEmpty(), PATIENCE))
                .isTrue();
        cluster.run(Duration.ofSeconds(1));

        assertThat(writes).allSatisfy(write -> assertThat(write).isCompleted());
        for (SimulatedNode node : cluster.running()) {
            CompletableFuture<LookupResult> found =
                    node.cluster.find(SERVICES, cluster.deadline()).toCompletableFuture();
            assertThat(cluster.runUntil(found::isDone, PATIENCE)).isTrue();
            assertThat(found.join().degraded()).isFalse();
            assertThat(found.join().peers()).filteredOn(List::isEmpty).isEmpty();
        }
    }

    @Test
    void recordsAreFoundWhileAllTheirHomesAreJoining() {
        SimulatedCluster cluster = oneReadyAndThreeJoiningNodes();
        List<InstanceId> ids =
                SERVICES.stream().map(service -> instanceOf(service).id()).toList();

        RecordBatch batch = await(cluster, cluster.node("n0").cluster.newestRecords(ids, cluster.deadline()));

        assertThat(batch.absent()).isEmpty();
        assertThat(batch.unanswered()).isEmpty();
        assertThat(batch.present()).hasSameSizeAs(ids);
    }

    @Test
    void formerHomeCannotTellThatARecordIsAbsent() {
        SimulatedCluster cluster = oneReadyAndThreeJoiningNodes();
        List<InstanceId> ids =
                SERVICES.stream().map(service -> instanceOf(service).id()).toList();
        List.of("n1", "n2", "n3").forEach(cluster::crash);

        RecordBatch batch = await(cluster, cluster.node("n0").cluster.newestRecords(ids, cluster.deadline()));

        assertThat(batch.absent()).isEmpty();
        assertThat(batch.unknown()).isNotEmpty();
    }

    @Test
    void listingIsMarkedWhileAllHomesOfARecordAreJoining() {
        SimulatedCluster cluster = oneReadyAndThreeJoiningNodes();
        cluster.run(Duration.ofSeconds(6)); // the previous ring goes out of use

        RecordList listed = await(
                cluster, cluster.node("n0").cluster.records(ScanCursor.START, SERVICES.size(), cluster.deadline()));

        assertThat(listed.records()).hasSizeLessThan(SERVICES.size());
        assertThat(listed.degradedReason()).isEqualTo(DegradedReason.INCOMPLETE);
    }

    /** The last of the joining nodes has just taken over records from n0. */
    private static SimulatedCluster oneReadyAndThreeJoiningNodes() {
        SimulatedCluster cluster = new SimulatedCluster(1, 3);
        cluster.keptJoining.addAll(List.of("n0", "n1", "n2", "n3"));
        startAndAwaitData(cluster, 0);
        startAndAwaitData(cluster, 1);
        startAndAwaitData(cluster, 2);
        cluster.keptJoining.remove("n0");
        assertThat(cluster.runUntil(cluster.node("n0").cluster::isReady, PATIENCE))
                .isTrue();
        registerServices(cluster, cluster.node("n0")).forEach(write -> await(cluster, write));
        startAndAwaitData(cluster, 3);
        assertThat(cluster.node("n0").cluster.view().currentRing().size()).isEqualTo(4);
        return cluster;
    }

    private static void startAndAwaitData(SimulatedCluster cluster, int number) {
        cluster.start(number);
        assertThat(cluster.runUntil(() -> cluster.running().size() > number, PATIENCE))
                .isTrue();
        assertThat(cluster.runUntil(cluster.node("n" + number).cluster.ownership()::isBootstrapped, PATIENCE))
                .isTrue();
    }

    private static <T> T await(SimulatedCluster cluster, CompletionStage<T> call) {
        CompletableFuture<T> response = call.toCompletableFuture();
        assertThat(cluster.runUntil(response::isDone, PATIENCE)).isTrue();
        return response.join();
    }

    private static Instance instanceOf(String service) {
        return Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80"));
    }

    private static List<CompletableFuture<?>> registerServices(SimulatedCluster cluster, SimulatedNode coordinator) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (String service : SERVICES) {
            RegisterRequest request = new RegisterRequest(
                    instanceOf(service),
                    List.of(),
                    Optional.of(Duration.ofHours(1)),
                    RegisterMode.REPLACE,
                    OptionalLong.empty());
            writes.add(coordinator
                    .cluster
                    .coordinator()
                    .register(RegisterCommand.of(request), cluster.deadline())
                    .toCompletableFuture());
        }
        return writes;
    }

    private static Optional<SimulatedNode> first(SimulatedCluster cluster, boolean ready) {
        return cluster.running().stream()
                .filter(node -> node.cluster.isReady() == ready)
                .findFirst();
    }
}
