// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of the ontologies that reach different nodes at the same time. */
final class RacingUploadsTest {

    private TestingCluster cluster;
    private List<TestingWeb> nodes;

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster = new TestingCluster(folder, 3, Map.of());
        cluster.startAndSettle("n1", "n2", "n3");
        nodes = cluster.ids().stream()
                .map(id -> new TestingWeb(cluster.node(id).httpAddress().orElseThrow()))
                .toList();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static String path(String name) {
        return "/v1/ontologies/" + TestingWeb.encoded("https://" + name + ".example/ns");
    }

    private static HttpRequest.Builder put(TestingWeb node, String name, String parameters, String concepts) {
        return node.request(path(name) + parameters)
                .header("content-type", "application/yaml")
                .PUT(HttpRequest.BodyPublishers.ofString(
                        "ontology: https://" + name + ".example/ns\nconcepts:\n  " + concepts));
    }

    private void upload(String name, String concepts) {
        TestingWeb node = nodes.get(0);
        await().pollInSameThread()
                .until(
                        () -> node.send(put(node, name, "", concepts)),
                        answer -> answer.status() == 200
                                && !answer.response().body().contains("in effect"));
    }

    /** Sends two requests to different nodes at once, and returns their statuses. */
    private List<Integer> race(
            int round, Function<TestingWeb, HttpRequest.Builder> one, Function<TestingWeb, HttpRequest.Builder> other) {
        TestingWeb first = nodes.get(round % 3);
        TestingWeb second = nodes.get((round + 1) % 3);
        return Stream.of(one.apply(first), other.apply(second))
                .map(request -> first.client().sendAsync(request.build(), HttpResponse.BodyHandlers.discarding()))
                .toList()
                .stream()
                .map(response -> response.join().statusCode())
                .toList();
    }

    @Tag("slow")
    @Test
    void onlyOneOfTwoConditionalChangesSucceeds() {
        raceInRounds(6);
    }

    @Test
    @Tag("slow")
    void neverDoBothSucceedInManyRounds() {
        raceInRounds(200);
    }

    private void raceInRounds(int rounds) {
        String payment = "'https://shop.example/ns#payment'";
        upload("shop", "payment:");
        assertThat(nodes.get(0)
                        .put(
                                "/v1/instances/cards-1",
                                "{'service':'cards','host':'10.0.0.1','port':1,'leaseMillis':3600000}")
                        .status())
                .isIn(200, 201);
        await().until(() -> nodes.get(0).get("/v1/query?all=payment").status() == 200);
        int safeWinners = 0;
        int matchWinners = 0;
        for (int round = 0; round < rounds; round++) {
            // Either taxonomy alone keeps the service under 'payment'.
            upload("left", "left: {is-a: " + payment + ", services: cards}");
            upload("right", "right: {is-a: " + payment + ", services: cards}");
            List<Integer> ifSafe = race(
                    round,
                    node -> put(node, "left", "?ifSafe", "left: {services: cards}"),
                    node -> put(node, "right", "?ifSafe", "right: {services: cards}"));
            assertThat(ifSafe).as("round %d", round).isSubsetOf(200, 409, 503).isNotEqualTo(List.of(200, 200));
            safeWinners += ifSafe.contains(200) ? 1 : 0;

            String tag = await().until(() -> nodes.get(0).get(path("shop")), answer -> answer.status() == 200)
                    .header("etag");
            String label = "payment: {label: round " + round;
            List<Integer> ifMatch = race(
                    round,
                    node -> put(node, "shop", "", label + " a}").header("if-match", tag),
                    node -> put(node, "shop", "", label + " b}").header("if-match", tag));
            assertThat(ifMatch).as("round %d", round).isSubsetOf(200, 412, 503).isNotEqualTo(List.of(200, 200));
            matchWinners += ifMatch.contains(200) ? 1 : 0;
        }
        assertThat(List.of(safeWinners, matchWinners)).allMatch(winners -> winners > rounds / 2);
    }

    @Test
    void ofTwoPlainUploadsThatTogetherStrandACallerOneIsRefused() {
        String payment = "'https://shop.example/ns#payment'";
        upload("shop", "payment:");
        for (String service : List.of("cards", "wallets")) {
            String body = "{'service':'" + service + "','host':'10.0.0.1','port':1,'leaseMillis':3600000}";
            assertThat(nodes.get(0).put("/v1/instances/" + service, body).status())
                    .isIn(200, 201);
        }
        for (int round = 0; round < 6; round++) {
            if (round == 3) {
                cluster.kill("n3");
                nodes = List.of(nodes.get(0), nodes.get(1), nodes.get(0));
            }
            upload("left", "left: {is-a: " + payment + ", services: cards}");
            upload("right", "right: {is-a: " + payment + ", services: wallets}");
            await().until(() -> nodes.get(0).get("/v1/query?all=payment").status() == 200);

            List<Integer> statuses = race(
                    round,
                    node -> put(node, "left", "", "left: {services: cards}"),
                    node -> put(node, "right", "", "right: {services: wallets}"));

            assertThat(statuses).as("round %d", round).containsExactlyInAnyOrder(200, 409);
        }
    }

    @Test
    void harmlessUploadsAtTheSameTimeBothSucceed() {
        upload("shop", "payment:");
        for (int round = 0; round < 3; round++) {
            String concepts = "concept-" + round + ":";
            assertThat(race(round, node -> put(node, "left", "", concepts), node -> put(node, "right", "", concepts)))
                    .containsExactly(200, 200);
        }
    }

    @Test
    void conditionalChangeNeedsAMajorityAndAPlainOneDoesNot() {
        TestingWeb node = nodes.get(0);
        upload("shop", "payment:");
        cluster.kill("n3");
        await().until(() ->
                node.send(put(node, "shop", "", "two:").header("if-match", "*")).status() == 200);
        cluster.kill("n2");

        TestingWeb.Answer refused = node.send(put(node, "shop", "", "one:").header("if-match", "*"));

        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.response().body()).contains("majority");
        assertThat(node.get(path("shop") + "?format=yaml").response().body()).contains("two:");
        upload("shop", "one:");
    }
}
