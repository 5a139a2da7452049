// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** An operator's weight on the HTTP interfaces of five nodes, of which only some store each instance. */
@Tag("extended")
final class WeightsTest {

    @TempDir
    private static Path folder;

    private static TestingCluster cluster;
    private static TestingWeb web;

    @BeforeAll
    static void start() {
        cluster = new TestingCluster(
                folder,
                2,
                Map.of(
                        "http.listen",
                        "127.0.0.1:0",
                        "limits.operator-statuses",
                        "6",
                        "compat.consul",
                        "true",
                        "compat.eureka",
                        "true",
                        "compat.eureka-warm-up",
                        "0s"));
        cluster.startAndSettle("a", "b", "c", "d", "e");
        web = web(cluster.node("a"));
        // These APIs refuse reads until the node has listed the cluster's records.
        onEveryNode(node ->
                assertThat(web(node).get("/v1/catalog/services").status()).isEqualTo(200));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TestingWeb web(Node node) {
        return new TestingWeb(node.httpAddress().orElseThrow());
    }

    private void put(String path, String body) {
        TestingWeb.Answer answer = web.put(path, body);
        assertThat(answer.status()).as(answer.response().body()).isBetween(200, 204);
    }

    private static String weightOf(String id) {
        return "/v1/instances/" + TestingWeb.encoded(id) + "/weight";
    }

    private static void onEveryNode(Consumer<Node> check) {
        cluster.ids().forEach(id -> await().untilAsserted(() -> check.accept(cluster.node(id))));
    }

    @Test
    void lookupsFollowTheWeightThroughAFallbackAndTheRegistrationStaysAsItWas() {
        put("/v1/namespaces/preview", "{'fallback':['default']}");
        put(
                "/v1/instances/cards-1",
                "{'service':'cards','host':'10.0.0.1','port':80,'weight':70,'tags':['eu'],'leaseMillis':900000}");
        JsonNode before = web.get("/v1/instances/cards-1").json();

        put(weightOf("cards-1"), "{'weight':0,'reason':'rollback'}");

        for (String path : List.of(
                "services/cards/instances?ns=preview",
                "services/cards/instances?tag=eu",
                "lookups?tag=eu",
                "instances?service=cards")) {
            onEveryNode(node -> assertThat(web(node).get("/v1/" + path).json().findValuesAsString("weight"))
                    .as(path)
                    .containsExactly("0"));
        }
        JsonNode after = web.get("/v1/instances/cards-1").json();
        assertThat(after.get("generation")).isEqualTo(before.get("generation"));
        assertThat(after.at("/weightOverride/ownWeight").asInt()).isEqualTo(70);
        assertThat(after.at("/weightOverride/reason").asString()).isEqualTo("rollback");
        onEveryNode(node -> assertThat(
                        web(node).get("/v1/sd?service=cards").response().body())
                .contains("10.0.0.1:80"));

        assertThat(web.delete(weightOf("cards-1")).status()).isEqualTo(204);
        onEveryNode(
                node -> assertThat(web(node).get("/v1/lookups?tag=eu").json().findValuesAsString("weight"))
                        .containsExactly("70"));
    }

    @Test
    void consulsClientsGetTheOperatorsWeightAndNoPassingInstanceOfWeightZero() {
        TestingConsul consul = TestingConsul.of(cluster.node("b"));
        String registration = "{'Name':'wallet','Port':80,'Weights':{'Passing':3,'Warning':2}}";
        consul.register(registration);
        String id =
                web.get("/v1/services/wallet/instances").json().findValue("id").asString();
        put("/v1/instances/idle", "{'service':'wallet','host':'10.0.0.2','port':80,'weight':0,'leaseMillis':900000}");

        put(weightOf(id), "{'weight':1900}");
        consul.register(registration);
        onEveryNode(node -> assertThat(TestingConsul.of(node)
                        .json("health/service/wallet?passing")
                        .findValuesAsString("Passing"))
                .containsExactly("19"));

        put(weightOf(id), "{'weight':0}");
        onEveryNode(
                node -> assertThat(TestingConsul.of(node).ids("wallet?passing")).isEmpty());
        onEveryNode(node -> assertThat(TestingConsul.of(node).ids("wallet")).contains("wallet"));
    }

    @Test
    void eurekasClientsGetTheWeightsOfTheWholeApplicationAndWeightZeroIsNotUp() {
        TestingEureka eureka = TestingEureka.of(cluster.node("c"));
        eureka.register("ORDERS", "stable", "");
        eureka.register("ORDERS", "canary", "");

        put(weightOf("orders/canary"), "{'weight':5}");
        onEveryNode(node -> assertThat(TestingEureka.of(node).values("apps/ORDERS", "weight"))
                .containsExactlyInAnyOrder("5", "100"));

        put(weightOf("orders/canary"), "{'weight':0}");
        eureka.register("ORDERS", "canary", "");
        onEveryNode(node -> assertThat(TestingEureka.of(node).values("apps/ORDERS/canary", "status"))
                .containsExactly("OUT_OF_SERVICE"));
        assertThat(eureka.status("PUT", "apps/ORDERS/canary")).isEqualTo(200);

        assertThat(web.delete(weightOf("orders/canary")).status()).isEqualTo(204);
        onEveryNode(node -> {
            assertThat(TestingEureka.of(node).values("apps/ORDERS", "status")).containsExactly("UP", "UP");
            assertThat(TestingEureka.of(node).values("apps/ORDERS", "weight")).isEmpty();
        });
    }

    @Test
    void anOperatorsWeightKeepsTheSharesThatEurekasOtherInstancesGaveThemselves() {
        TestingEureka eureka = TestingEureka.of(cluster.node("c"));
        eureka.register("STOCK", "large", ",'metadata':{'weight':'3'}");
        eureka.register("STOCK", "plain", "");
        eureka.register("STOCK", "canary", "");

        for (String weight : List.of("0", "2")) {
            put(weightOf("stock/canary"), "{'weight':" + weight + "}");
            onEveryNode(node -> assertThat(TestingEureka.of(node).values("apps/STOCK", "weight"))
                    .containsExactlyInAnyOrder("300", "100", weight));
        }

        put(weightOf("stock/large"), "{'weight':4}");
        onEveryNode(node -> assertThat(TestingEureka.of(node).values("apps/STOCK", "weight"))
                .containsExactlyInAnyOrder("400", "100", "2"));

        web.delete(weightOf("stock/canary"));
        onEveryNode(node -> assertThat(TestingEureka.of(node).values("apps/STOCK", "weight"))
                .containsExactly("4"));
    }

    @Test
    void eurekasApplicationsThatShareAVipAreListedOnOneScale() {
        TestingEureka eureka = TestingEureka.of(cluster.node("c"));
        eureka.register("POST", "stable", ",'vipAddress':'delivery'");
        eureka.register("POST", "canary", ",'vipAddress':'delivery'");
        put(weightOf("post/canary"), "{'weight':5}");
        eureka.register("BIKES", "bike", ",'vipAddress':'express','metadata':{'weight':'heavy'}");
        eureka.register("VANS", "van", ",'vipAddress':'delivery,express','metadata':{'weight':'1'}");

        await().untilAsserted(() -> {
            assertThat(eureka.values("vips/delivery", "weight")).containsExactlyInAnyOrder("5", "100", "100");
            assertThat(eureka.values("vips/express", "weight")).containsExactly("100", "100");
        });

        eureka.status("DELETE", "apps/VANS/van");
        await().untilAsserted(() ->
                assertThat(eureka.values("vips/express", "weight")).containsExactly("heavy"));
        web.delete(weightOf("post/canary"));
    }

    private void register(String id, String service, String query) {
        put("/v1/instances/" + id + query, registration(service));
    }

    private static String registration(String service) {
        return "{'service':'" + service + "','host':'10.0.0.9','port':80,'leaseMillis':900000}";
    }

    @Test
    void overrideIsListedAndInheritedUntilAnotherServiceTakesItsId() {
        register("slot", "maps", "");
        put(weightOf("slot"), "{'weight':0,'reason':'rollback'}");
        assertThat(web.put("/v1/instances/slot", registration("maps")).json().get("warnings"))
                .isEmpty();
        web.delete("/v1/instances/slot");

        onEveryNode(
                node -> assertThat(web(node)
                                .get("/v1/overrides?service=maps")
                                .json()
                                .toString()
                                .replace('"', '\''))
                        .isEqualTo(
                                "{'overrides':[{'id':'slot','service':'maps','weight':0,'reason':'rollback','registered':false}]}"));
        assertThat(web.put("/v1/instances/slot", registration("maps"))
                        .response()
                        .body())
                .contains("inherits weight 0");
        onEveryNode(node -> assertThat(
                        web(node).get("/v1/overrides?service=maps").json().findValuesAsString("registered"))
                .containsExactly("true"));

        assertThat(web.put("/v1/instances/slot", registration("games")).json().get("warnings"))
                .isEmpty();
        onEveryNode(node -> {
            assertThat(web(node).get("/v1/services/games/instances").json().findValuesAsString("weight"))
                    .containsExactly("100");
            assertThat(web(node).get("/v1/overrides").json().findValuesAsString("id"))
                    .doesNotContain("slot");
        });
    }

    @Tag("slow")
    @Test
    void atTheLimitTheInstanceThatHasBeenGoneTheLongestLosesItsOverride() {
        put("/v1/namespaces/pods", "{}");
        IntStream.range(0, 10).forEach(pod -> register("pod-" + pod, "jobs", "?ns=pods"));
        IntStream.range(0, 6).forEach(pod -> assertThat(drain(pod)).isEqualTo(204));
        assertThat(drain(6)).as("every instance is registered").isEqualTo(400);

        web.delete("/v1/instances/pod-4?ns=pods");
        // Nodes compare absences only as precisely as their messages are fast.
        await().during(Duration.ofSeconds(1)).until(() -> overriddenPods(web).contains("pod-4"));
        List.of(0, 2).forEach(pod -> web.delete("/v1/instances/pod-" + pod + "?ns=pods"));
        assertThat(drain(99)).isEqualTo(404);
        assertThat(drain(6)).isEqualTo(204);
        assertThat(overriddenPods(web)).hasSize(6).doesNotContain("pod-4");

        assertThat(List.of(drain(7), drain(8), drain(9))).containsExactly(204, 204, 400);
        onEveryNode(node -> assertThat(overriddenPods(web(node)))
                .containsExactly("pod-1", "pod-3", "pod-5", "pod-6", "pod-7", "pod-8"));
    }

    @Test
    void podsThatComeAndGoEvictNoOverrideOfAnotherService() {
        put("/v1/namespaces/teams", "{}");
        List.of("db-1", "db-2", "db-3").forEach(id -> overrideAndStop(id, "db", "OUT_OF_SERVICE"));
        overrideAndStop("mail-1", "mail", "DRAINING");

        IntStream.range(0, 6).forEach(pod -> overrideAndStop("pod-" + pod, "jobs", "DRAINING"));

        assertThat(web.get("/v1/overrides?ns=teams").json().findValuesAsString("id"))
                .hasSize(6)
                .contains("db-1", "db-2", "db-3", "mail-1");
    }

    private void overrideAndStop(String id, String service, String status) {
        register(id, service, "?ns=teams");
        put("/v1/instances/" + id + "/status?ns=teams", "{'status':'" + status + "'}");
        web.delete("/v1/instances/" + id + "?ns=teams");
    }

    private static int drain(int pod) {
        return web.put("/v1/instances/pod-" + pod + "/status?ns=pods", "{'status':'DRAINING'}")
                .status();
    }

    private static List<String> overriddenPods(TestingWeb node) {
        return node.get("/v1/overrides?ns=pods").json().findValuesAsString("id");
    }

    @Test
    void invalidRequestsChangeNothing() {
        put("/v1/instances/books-1", "{'service':'books','host':'10.0.0.3','port':80,'leaseMillis':900000}");

        for (String body : List.of(
                "{}", "{'weight':null}", "{'weight':-1}", "{'weight':65536}", "{'weight':0.5}", "{'weights':5}")) {
            TestingWeb.Answer answer = web.put(weightOf("books-1"), body);
            assertThat(answer.status()).as(body).isEqualTo(400);
            assertThat(answer.response().body()).contains("weight");
        }
        assertThat(web.put(weightOf("books-1") + "?dry=true", "{'weight':0}").status())
                .isEqualTo(400);
        assertThat(web.put(weightOf("unknown"), "{'weight':5}").status()).isEqualTo(404);
        assertThat(web.get("/v1/instances/books-1").json().has("weightOverride"))
                .isFalse();
    }
}
