// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.sim.SwimCluster;
import io.tagbahn.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that were cut off or absent while an ontology changed. */
@Tag("extended")
class OntologyCatchUpTest {

    private static final byte[] DOCUMENT = "<urn:a> <urn:p> <urn:b> .\n".getBytes(StandardCharsets.UTF_8);
    private static final OntologyHead HEAD =
            new OntologyHead("urn:shop", 1, Sha256.of(DOCUMENT), "application/n-triples", DOCUMENT.length);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void nodeIsNotCurrentAfterAPartitionUntilItHasTheChange(long seed) {
        SimulatedCluster cluster = new SimulatedCluster(seed, 3);
        cluster.startAll(3);
        SimulatedNode parted = cluster.running().get(2);
        assertThat(cluster.runUntil(parted.ontologies::isCurrent, Duration.ofSeconds(1)))
                .isTrue();
        cluster.members.network().side(SwimCluster.address(parted.number), 1);
        cluster.run(Duration.ofSeconds(20));
        var put = cluster.running()
                .get(0)
                .ontologies
                .replicate(HEAD, DOCUMENT, Optional.empty(), () -> {}, cluster.deadline());
        assertThat(cluster.runUntil(put.toCompletableFuture()::isDone, Duration.ofSeconds(5)))
                .isTrue();

        cluster.members.network().heal();
        assertThat(cluster.runUntil(
                        () -> parted.cluster.view().reachable().size() > 1
                                && parted.cluster.isReady()
                                && parted.ontologies.isCurrent(),
                        Duration.ofMinutes(1)))
                .isTrue();
        assertThat(parted.ontologies.repository().active().has(HEAD))
                .as(cluster.members.seedText())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void nodesThatJoinTogetherHaveTheDocumentBeforeTheyAreReady(long seed) {
        SimulatedCluster cluster = new SimulatedCluster(seed, 3);
        cluster.startAll(1);
        cluster.node("n0").ontologies.replicate(HEAD, DOCUMENT, Optional.empty(), () -> {}, cluster.deadline());
        cluster.loss = 0.1;
        cluster.start(1);
        cluster.start(2);

        BooleanSupplier allReady = () -> {
            List<SimulatedNode> ready = cluster.running().stream()
                    .filter(node -> node.ontologies.isReady())
                    .toList();
            assertThat(ready)
                    .allMatch(node -> node.ontologies.repository().active().has(HEAD));
            return ready.size() == 3;
        };
        assertThat(cluster.runUntil(allReady, Duration.ofMinutes(1))).isTrue();
    }

    @Test
    void antiEntropyDeliversAChangeThatWasNeverAnnounced() {
        SimulatedCluster cluster = new SimulatedCluster(1, 3);
        cluster.startAll(3);
        cluster.run(Duration.ofSeconds(1));
        cluster.node("n0").ontologies.repository().apply(HEAD, DOCUMENT);

        cluster.run(cluster.repairInterval);

        assertThat(cluster.running())
                .allMatch(node -> node.ontologies.repository().active().has(HEAD));
    }
}
