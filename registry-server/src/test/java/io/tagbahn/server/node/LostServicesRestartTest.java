// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Lost and retired services stay so while nodes restart. */
class LostServicesRestartTest {

    @TempDir
    private Path folder;

    private static TestingWeb.Answer send(
            TestingCluster cluster, String node, String method, String path, String body) {
        TestingWeb web = new TestingWeb(cluster.node(node).httpAddress().orElseThrow());
        return web.send(web.request("/v1/" + path)
                .header("content-type", "application/json")
                .method(method, TestingWeb.body(body)));
    }

    private static List<String> lost(TestingCluster cluster, String node) {
        List<String> names = new ArrayList<>();
        for (JsonNode service : send(cluster, node, "GET", "summary", "").json().path("services")) {
            if (service.has("lost")) {
                names.add(service.get("name").asString());
            }
        }
        return names;
    }

    private static void loseTwoServicesAndRetireOne(TestingCluster cluster) {
        for (String service : List.of("cards", "mail")) {
            String body = "{'service':'" + service + "','host':'127.0.0.1','port':80,'leaseMillis':1000}";
            assertThat(send(cluster, "n1", "PUT", "instances/" + service + "-1", body)
                            .status())
                    .isLessThan(300);
        }
        await().untilAsserted(() -> assertThat(lost(cluster, "n1")).containsExactly("cards", "mail"));
        assertThat(send(cluster, "n1", "DELETE", "instances/mail-1", "").status())
                .isEqualTo(404);
        assertThat(lost(cluster, "n1")).containsExactly("cards");
    }

    @Tag("slow")
    @Test
    void serviceStaysRetiredWhileTheNodeThatRetiredItIsDown() {
        try (TestingCluster cluster = new TestingCluster(folder, 3, Map.of())) {
            cluster.startAndSettle("n1", "n2", "n3");
            loseTwoServicesAndRetireOne(cluster);

            cluster.kill("n1");

            await().untilAsserted(() -> assertThat(lost(cluster, "n2")).containsExactly("cards"));
        }
    }

    @Tag("slow")
    @Test
    void singleNodeRemembersThem() {
        // The checkpoint may still have the leases, which then wait two default leases for a heartbeat.
        try (TestingCluster cluster = new TestingCluster(folder, 3, Map.of("lease.default", "1s"))) {
            cluster.startAndSettle("n1");
            loseTwoServicesAndRetireOne(cluster);

            cluster.kill("n1");
            cluster.startAndSettle("n1");

            await().untilAsserted(() -> assertThat(lost(cluster, "n1")).containsExactly("cards"));
        }
    }
}
