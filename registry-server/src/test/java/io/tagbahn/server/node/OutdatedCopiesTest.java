// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the HTTP port answers after a revocation and without a majority. {@code FreshnessSimulationTest} has the pauses. */
final class OutdatedCopiesTest {

    private final GossipingNodes nodes;
    private final String operator;
    private String accessMode = "tokens";

    OutdatedCopiesTest(@TempDir Path folder) throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(folder.resolve("a")).put(first.token());
        this.operator = first.text().reveal();
        this.nodes = new GossipingNodes(folder);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private TestingWeb start(String id, String... seeds) {
        Map<String, String> settings = new HashMap<>(TestingConsul.SETTINGS);
        settings.putAll(
                Map.of("access.mode", accessMode, "cluster.plain", "true", "cluster.seeds", String.join(",", seeds)));
        return new TestingWeb(nodes.start(id, settings).httpAddress().orElseThrow());
    }

    /** Starts two voters, so that neither is a majority, and returns the first. */
    private TestingWeb startPair() {
        TestingWeb first = start("a");
        TestingWeb second = start("b", nodes.address("a"));
        for (TestingWeb web : List.of(first, second)) {
            awaitStatus(web, "/v1/instances", 200);
        }
        await().until(() -> Stream.of("a", "b")
                .map(id -> nodes.node(id).cluster().context().quorum())
                .allMatch(quorum -> quorum.isMajority(Set.of("a", "b")) && !quorum.isMajority(Set.of("a"))));
        return first;
    }

    private static HttpRequest.Builder request(TestingWeb web, String path, String token) {
        return web.request(path).header("authorization", "Bearer " + token);
    }

    private TestingWeb.Answer get(TestingWeb web, String path) {
        return web.send(request(web, path, operator));
    }

    private TestingWeb.Answer awaitStatus(TestingWeb web, String path, int status) {
        return await().alias(path).until(() -> get(web, path), answer -> answer.status() == status);
    }

    @Test
    @Timeout(120)
    void revocationEndsAnEventStreamWithoutWaitingForItsPoll() throws IOException, InterruptedException {
        TestingWeb web = start("a");
        awaitStatus(web, "/v1/tokens", 200);
        String reader = web.send(request(web, "/v1/tokens", operator)
                        .header("content-type", "application/json")
                        .POST(TestingWeb.body("{'scopes':['read']}")))
                .json()
                .path("token")
                .asString();
        HttpRequest stream = request(web, "/v1/watch?tag=urn:x:card", reader)
                .header("accept", "text/event-stream")
                .build();
        try (Stream<String> body =
                web.client().send(stream, HttpResponse.BodyHandlers.ofLines()).body()) {
            Iterator<String> lines = body.iterator();
            assertThat(lines.hasNext()).isTrue();
            await().until(() -> get(web, "/metrics").waitingPolls() == 1);

            String revocation = "/v1/tokens/" + reader.split("_", -1)[1];
            assertThat(web.send(request(web, revocation, operator).DELETE()).status())
                    .isEqualTo(200);

            assertThat(get(web, "/metrics").waitingPolls())
                    .as("polls that are still waiting")
                    .isZero();
            assertThat(lines).toIterable().contains("event: problem").anyMatch(line -> line.contains("revoked"));
        }
    }

    @Test
    @Tag("slow")
    void restartedNodeIsNotReadyUntilItCanJudgeTokens() {
        startPair();
        nodes.kill("b");
        nodes.kill("a");

        start("new"); // as a seed, it spares the restarted node the wait for its former peer
        TestingWeb alone = start("a", nodes.address("new"));
        await().until(() -> get(alone, "/v1/tokens").response().body().contains("has not met a majority"));
        await().until(nodes.node("a").cluster()::isReady);
        assertThat(alone.get("/health/ready").status()).isEqualTo(503);
        assertThat(alone.get("/health/live").status()).isEqualTo(200);

        start("b", nodes.address("a"));
        awaitStatus(alone, "/health/ready", 200);
        awaitStatus(alone, "/v1/tokens", 200);
    }

    @Test
    @Tag("slow")
    void restartedNodeWithoutAMajorityServesConsulTheInstancesThatItKnows() {
        accessMode = "open";
        TestingWeb web = startPair();
        await().until(() ->
                web.put("/v1/instances/db-1", "{'service': 'db', 'host': '10.0.0.2', 'port': 1, 'persistent': true}")
                                .status()
                        == 200);
        nodes.kill("b");
        nodes.kill("a");

        TestingWeb alone = start("a");

        await().untilAsserted(() ->
                assertThat(alone.get("/v1/health/service/db").response().body()).contains("db-1"));
        assertThat(alone.get("/v1/health/service/cards").status()).isBetween(500, 503);
        assertThat(alone.get("/v1/catalog/services").status()).isBetween(500, 503);
        assertThat(alone.get("/metrics").response().body()).contains("tagbahn_degraded{cause=\"no_majority\"} 1");
    }

    @Test
    @Tag("slow")
    void withoutAMajorityConsulRefusesConsistentReadsAndStatesTheAgeOfOthers() {
        TestingWeb web = startPair();
        String health = "/v1/health/service/cards";
        TestingWeb.Answer before = awaitStatus(web, health + "?consistent", 200);
        assertThat(before.header("x-consul-knownleader")).isEqualTo("true");

        nodes.kill("b");
        await().until(() -> !nodes.node("a").cluster().context().quorum().isReachable());

        await().untilAsserted(() -> {
            TestingWeb.Answer refused = get(web, health + "?consistent");
            assertThat(refused.status()).isBetween(500, 503);
            assertThat(refused.response().body()).contains("a consistent read needs a majority");
        });
        String blocking = "?wait=10ms&index=" + before.header("x-consul-index");
        for (String query : List.of("", "?stale", blocking)) {
            await().untilAsserted(() -> {
                TestingWeb.Answer stale = get(web, health + query);
                assertThat(stale.status()).isEqualTo(200);
                assertThat(stale.header("x-consul-knownleader")).isEqualTo("false");
                assertThat(Long.parseLong(stale.header("x-consul-lastcontact"))).isPositive();
            });
        }
    }
}
