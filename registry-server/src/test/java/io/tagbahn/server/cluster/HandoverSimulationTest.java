// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.read.LookupResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three of five nodes leave at once. */
final class HandoverSimulationTest {

    private static final List<String> LEAVING = List.of("n2", "n3", "n4");

    private final SimulatedCluster cluster = new SimulatedCluster(1, 2);

    @BeforeEach
    void start() {
        cluster.startAll(5);
    }

    private boolean marksResults(SimulatedNode node) {
        CompletableFuture<LookupResult> result =
                node.cluster.find(List.of("cards"), cluster.deadline()).toCompletableFuture();
        cluster.run(Duration.ofMillis(100));
        assertThat(result).isCompleted();
        return result.join().mayBeIncomplete();
    }

    @Test
    void nodesThatLeaveBeforeTheirHandoverEndsCountAsLost() {
        for (String id : LEAVING) {
            cluster.node(id).writer().hold(); // so that no page is copied
            cluster.node(id).cluster.decommission().beginLeaving();
        }
        cluster.run(Duration.ofSeconds(1));

        LEAVING.forEach(id -> cluster.node(id).cluster.decommission().depart());
        cluster.run(Duration.ofSeconds(8));

        assertThat(cluster.running()).hasSize(2).allMatch(this::marksResults);
    }

    @Test
    void nodesThatHaveHandedOverTheirDataCauseNoMark() {
        LEAVING.forEach(cluster::leave);
        cluster.run(Duration.ofSeconds(8));

        assertThat(cluster.running()).hasSize(2).noneMatch(this::marksResults);
    }
}
