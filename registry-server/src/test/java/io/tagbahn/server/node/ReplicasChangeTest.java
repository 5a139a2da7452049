// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.thrift.MemberInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rolling restart changes {@code cluster.replicas}. */
@Tag("slow")
class ReplicasChangeTest {

    @TempDir
    private Path folder;

    private static void start(GossipingNodes nodes, String id, String replicas, String seed) {
        nodes.start(id, Map.of("http.listen", "127.0.0.1:0", "cluster.replicas", replicas, "cluster.seeds", seed));
        nodes.awaitAgreement();
    }

    private static void assertFound(GossipingNodes nodes, String id, List<String> services) {
        TestingWeb web = new TestingWeb(nodes.node(id).httpAddress().orElseThrow());
        for (String name : services) {
            assertThat(web.get("/v1/services/" + name + "/instances").json().path("instances"))
                    .as("%s at %s", name, id)
                    .hasSize(1);
        }
    }

    @Test
    void clusterKeepsItsNumberUntilEveryMemberAsksForAnother() {
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            start(nodes, "a", "1", "");
            List<String> services =
                    IntStream.range(0, 12).mapToObj(i -> "service-" + i).toList();
            try (TestingCaller caller = nodes.caller("a")) {
                services.forEach(name -> caller.register(TestingCaller.instance(name, name, "10.0.0.1", 80)));
            }
            start(nodes, "b", "all", nodes.address("a"));
            assertThat(nodes.node("b").status().replicas()).isEqualTo(1);
            assertFound(nodes, "b", services);
            try (TestingCaller caller = nodes.caller("a")) {
                await().untilAsserted(() -> assertThat(GossipingNodes.member(caller, "b"))
                        .extracting(MemberInfo::getReplicas, MemberInfo::getRequestedReplicas)
                        .containsExactly("1", "all"));
            }

            nodes.leave("a");
            start(nodes, "a", "ALL", nodes.address("b"));

            for (String id : List.of("a", "b")) {
                await().until(() -> nodes.node(id).status().replicas() == 2);
                assertThat(nodes.node(id).status().tags()).isEqualTo(services.size());
                assertFound(nodes, id, services);
            }
        }
    }
}
