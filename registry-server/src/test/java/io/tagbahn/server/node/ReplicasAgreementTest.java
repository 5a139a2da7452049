// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with different values of {@code cluster.replicas} never give a wrong result without saying so. */
class ReplicasAgreementTest {

    @TempDir
    private Path folder;

    private static void start(GossipingNodes nodes, String id, int replicas, String seed) {
        nodes.start(id, "127.0.0.1:0", Map.of("cluster.replicas", String.valueOf(replicas), "cluster.seeds", seed));
        nodes.awaitAgreement();
    }

    @Test
    void nodeThatWouldChooseOtherOwnersRefusesToStart() {
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            start(nodes, "a", 2, "");
            // Either number makes both nodes owners of everything.
            start(nodes, "b", 4, nodes.address("a"));

            assertThatThrownBy(() -> start(nodes, "c", 4, nodes.address("a")))
                    .isInstanceOf(InvalidConfig.class)
                    .hasMessageContainingAll("cluster.replicas", "a uses 2")
                    .hasMessageNotContaining("b uses");
            nodes.awaitAgreement();
        }
    }

    /** A fixed member list lets in any node, as when two nodes meet that have both started alone. */
    @Test
    @Tag("slow")
    void resultsAreMarkedWhileServingNodesDisagree() {
        try (TestingCluster cluster = new TestingCluster(folder, 1, Map.of())) {
            cluster.start("a");
            cluster.begin("b", Map.of("cluster.replicas", "2"));
            cluster.awaitReady();
            List<String> services =
                    IntStream.range(0, 12).mapToObj(i -> "service-" + i).toList();
            services.forEach(name -> cluster.at("a").register(TestingCaller.instance(name, name, "10.0.0.1", 80)));

            TestingWeb web = new TestingWeb(cluster.node("b").httpAddress().orElseThrow());
            for (String name : services) {
                TestingWeb.Answer answer = web.get("/v1/services/" + name + "/instances");
                assertThat(answer.status()).as(name).isIn(200, 503);
            }
            assertThat(web.get("/v1/services").json().path("degraded").asBoolean())
                    .isTrue();
        }
    }
}
