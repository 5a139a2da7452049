// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What nodes say after all of them have stopped, over HTTP and with real disks. */
@Tag("extended")
class RestartTest {
    private static final String DB = "{'service': 'db', 'host': '127.0.0.1', 'port': 5432, 'persistent': true}";

    @TempDir
    private Path folder;

    private static TestingWeb web(Node node) {
        return new TestingWeb(node.httpAddress().orElseThrow());
    }

    private static String status(TestingWeb web, String id) {
        return web.get("/v1/instances/" + id).json().path("status").asString();
    }

    @Test
    void resultsOfConsulChecksSurviveACrashOfTheOnlyNode() {
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            TestingConsul consul = TestingConsul.of(nodes.start("a", TestingConsul.SETTINGS));
            for (String id : List.of("passed", "warned", "failed", "silent")) {
                consul.register("{'ID': '" + id + "', 'Name': 'cart', 'Port': 80, 'Check': {'TTL': '1h'}}");
            }
            consul.put("agent/check/pass/service:passed", "");
            consul.put("agent/check/warn/service:warned", "");
            consul.put("agent/check/pass/service:failed", "");
            consul.put("agent/check/fail/service:failed?note=out+of+memory", "");
            nodes.kill("a");

            TestingConsul restarted = TestingConsul.of(nodes.start("a", TestingConsul.SETTINGS));

            eventually(() -> restarted.get("health/service/cart").status() == 200);
            assertThat(restarted.json("health/service/cart?passing").findValues("Service"))
                    .extracting(service -> service.path("ID").asString())
                    .containsExactly("passed");
            assertThat(restarted.json("health/state/critical").findValuesAsString("Output"))
                    .hasSize(2)
                    .contains("out of memory");
            try (TestingCaller caller = nodes.caller("a")) {
                assertThat(caller.discover("cart"))
                        .as("a warning does not hide an instance")
                        .hasSize(2);
            }
        }
    }

    @Tag("slow")
    @Test
    void verdictOfAPersistentInstanceSurvivesARestartOfTheOnlyNode() throws IOException {
        int closedPort = FreePorts.next();
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            TestingWeb web = web(nodes.start("a"));
            web.put(
                    "/v1/instances/down",
                    DB.replace("5432", closedPort + ", 'check': {'kind': 'TCP', 'intervalMillis': 500, 'down': 3}"));
            eventually(() -> status(web, "down").equals("OUT_OF_SERVICE"));
            nodes.leave("a");

            assertThat(status(web(nodes.start("a")), "down")).isEqualTo("OUT_OF_SERVICE");
        }
    }

    @Test
    void oneOfThreeNodesIsNoMajorityUntilTheOthersAreDeclaredLost() {
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            TestingWeb first = web(nodes.start("a"));
            nodes.start("b", nodes.address("a"));
            nodes.start("c", nodes.address("a"));
            nodes.awaitAgreement();
            eventually(() -> first.put("/v1/instances/kept", DB)
                            .json()
                            .path("copiesMade")
                            .asInt()
                    == 3);
            eventually(() -> first.put("/v1/instances/deleted", DB)
                            .json()
                            .path("copiesMade")
                            .asInt()
                    == 3);
            nodes.kill("c");
            eventually(() -> first.delete("/v1/instances/deleted").status() == 204);
            eventually(() -> first.put("/v1/instances/missed", DB).status() == 200);
            nodes.kill("a");
            nodes.kill("b");

            // A new node as its seed spares it the wait for the others. It must not count as one of them.
            nodes.start("new");
            TestingWeb stale = web(nodes.start("c", nodes.address("new")));
            nodes.awaitAgreement();

            TestingWeb.Answer refused = stale.put("/v1/instances/added", DB);
            assertThat(refused.status()).isEqualTo(503);
            eventually(
                    () -> stale.put("/v1/instances/added", DB).response().body().contains("cluster.lost-nodes=a,b"));
            assertThat(List.of(
                            stale.delete("/v1/instances/kept"),
                            stale.delete("/v1/instances/missed"),
                            stale.put("/v1/instances/kept/status", "{'status': 'draining'}"),
                            stale.get("/v1/instances/deleted"),
                            stale.get("/v1/instances/missed")))
                    .extracting(TestingWeb.Answer::status)
                    .containsOnly(503);
            assertThat(stale.get("/v1/instances").json().path("degradedReason").asString())
                    .isEqualTo("INCOMPLETE");
            eventually(() -> stale.put("/v1/instances/leased", DB.replace("true", "false"))
                            .status()
                    == 200);
            assertThat(stale.delete("/v1/instances/leased").status()).isEqualTo(204);

            nodes.kill("c");
            Map<String, String> settings = Map.of("cluster.seeds", nodes.address("new"), "cluster.lost-nodes", "a,b");
            TestingWeb survivor = web(nodes.start("c", settings));

            eventually(() -> survivor.put("/v1/instances/added", DB)
                            .json()
                            .path("copiesWanted")
                            .asInt()
                    == 2);
            eventually(() -> survivor.get("/v1/instances/missed").status() == 404);
            assertThat(status(survivor, "kept")).isEqualTo("UP");
        }
    }
}
