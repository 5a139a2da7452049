// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.protocol.RegisterCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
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
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (String service : SERVICES) {
            RegisterRequest request = new RegisterRequest(
                    Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80")),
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

    private static Optional<SimulatedNode> first(SimulatedCluster cluster, boolean ready) {
        return cluster.running().stream()
                .filter(node -> node.cluster.isReady() == ready)
                .findFirst();
    }
}
