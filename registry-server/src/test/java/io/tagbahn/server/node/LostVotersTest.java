// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that has lost its list of voters knows from its list of peers that it is not the whole cluster. */
class LostVotersTest {

    @TempDir
    private Path folder;

    @BeforeEach
    void keepOnlyThePeers() throws IOException {
        Files.writeString(Files.createDirectories(folder.resolve("n1")).resolve("peers"), "127.0.0.1:1\n127.0.0.1:2\n");
    }

    private static TestingWeb.Answer createNamespace(TestingCluster cluster) {
        return new TestingWeb(cluster.node("n1").httpAddress().orElseThrow()).put("/v1/namespaces/prod", "{}");
    }

    private static void awaitDurableChange(TestingCluster cluster) {
        await().until(() -> createNamespace(cluster).status() < 300);
    }

    @Test
    void itMakesNoDurableChangeUntilItMeetsAMajority() {
        try (TestingCluster cluster = new TestingCluster(folder, 3, Map.of())) {
            cluster.begin("n1");
            TestingWeb web = new TestingWeb(cluster.node("n1").httpAddress().orElseThrow());
            String instance = "{'service':'cards','host':'10.0.0.1','port':80,'persistent':true}";
            await().untilAsserted(() -> assertThat(web.put("/v1/instances/cards-1", instance)
                            .response()
                            .body())
                    .contains("only 1 of 3 nodes", "cluster.lost-nodes"));
            assertThat(folder.resolve("n1/voters")).doesNotExist();

            cluster.start("n2");
            awaitDurableChange(cluster);
        }
    }

    @Test
    void theOperatorCanDeclareItsPeersLost() {
        try (TestingCluster cluster = new TestingCluster(folder, 3, Map.of("cluster.lost-nodes", "n2,n3"))) {
            cluster.start("n1");
            awaitDurableChange(cluster);
            assertThat(folder.resolve("n1/voters")).hasContent("1 n1");
        }
    }
}
