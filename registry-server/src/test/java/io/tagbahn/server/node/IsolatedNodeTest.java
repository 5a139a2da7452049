// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.thrift.DegradedReason;
import io.tagbahn.thrift.TagDiscoveryQuery;
import io.tagbahn.thrift.TagDiscoveryResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What each interface of a running node answers while that node hears from no majority. {@code SplitSimulationTest} has the splits. */
@Tag("extended")
final class IsolatedNodeTest {

    private static final Duration PATIENCE = Duration.ofSeconds(40);
    private static final String CARDS = "/v1/services/cards/instances";

    private static TestingWeb start(GossipingNodes nodes, String id, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(TestingConsul.SETTINGS);
        settings.put("compat.eureka", "true");
        settings.putAll(more);
        return new TestingWeb(nodes.start(id, settings).httpAddress().orElseThrow());
    }

    private static String mark(TestingWeb web) {
        return web.get(CARDS).json().path("degradedReason").asString();
    }

    @Test
    void survivorOfTwoMarksItsResultsUntilTheOtherIsDeclaredLost(@TempDir Path folder) {
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            TestingWeb web = start(nodes, "a", Map.of());
            start(nodes, "b", Map.of("cluster.seeds", nodes.address("a")));
            nodes.awaitAgreement();
            await().untilAsserted(() ->
                    assertThat(folder.resolve("a/voters")).content().contains("a", "b"));
            String cards =
                    "{'service': 'cards', 'host': '10.0.0.1', 'port': 80, 'tags': ['urn:x:card'], 'leaseMillis': 600000}";
            await().untilAsserted(() ->
                    assertThat(web.put("/v1/instances/cards-1", cards).status()).isEqualTo(200));
            await().until(() -> mark(web).isEmpty());

            nodes.kill("b");

            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(web.get("/metrics").response().body())
                                    .contains("tagbahn_degraded{cause=\"no_majority\"} 1"));
            checkHttp(web);
            try (TestingCaller caller = nodes.caller("a")) {
                for (String tag : List.of("urn:x:card", "urn:x:wallet")) {
                    TagDiscoveryResult found = caller.tagDiscoverResult(new TagDiscoveryQuery(List.of(tag)));
                    assertThat(found.getDegradedReason()).isEqualTo(DegradedReason.INCOMPLETE);
                    assertThat(found.getPeers()).hasSize(tag.endsWith("card") ? 1 : 0);
                }
            }

            start(nodes, "c", Map.of("cluster.seeds", nodes.address("a"), "cluster.lost-nodes", "b"));

            await().atMost(PATIENCE).until(() -> mark(web).isEmpty());
            assertThat(web.get("/eureka/apps").response().headers().map()).doesNotContainKey("tagbahn-degraded");
            assertThat(web.get("/v1/sd").response().headers().map()).doesNotContainKey("tagbahn-degraded");
        }
    }

    private static void checkHttp(TestingWeb web) {
        assertThat(web.get("/health/ready").status()).isEqualTo(200);
        assertThat(mark(web)).isEqualTo("INCOMPLETE");
        assertThat(web.get(CARDS).response().body()).contains("cards-1");
        assertThat(web.get("/v1/services/wallet/instances").response().body()).contains("cluster.lost-nodes");
        for (String path : List.of(
                "/v1/catalog/services",
                "/v1/health/service/cards",
                "/eureka/apps",
                "/v1/sd",
                "/v1/sd?service=cards",
                "/v1/sd?tag=urn:x:card",
                "/v1/sd?concept=urn:x:card")) {
            TestingWeb.Answer listing = web.get(path);
            assertThat(listing.response().body()).as(path).containsIgnoringCase("cards");
            assertThat(listing.header("tagbahn-degraded-reason")).as(path).isEqualTo("INCOMPLETE");
        }
        for (String filter : List.of("service=wallet", "tag=urn:x:wallet", "concept=urn:x:wallet", "status=draining")) {
            TestingWeb.Answer none = web.get("/v1/sd?" + filter);
            assertThat(none.response().body()).as(filter).isEqualToIgnoringWhitespace("[]");
            assertThat(none.header("tagbahn-degraded-reason")).as(filter).isEqualTo("INCOMPLETE");
        }
        assertThat(web.get("/eureka/apps/WALLET").status()).isEqualTo(503);
        TestingWeb.Answer empty = web.get("/v1/health/service/wallet");
        assertThat(empty.status()).isEqualTo(200);
        assertThat(empty.header("X-Consul-KnownLeader")).isEqualTo("false");
    }
}
