// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.TestingWeb.Answer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Listings, and the APIs of Consul and Eureka, in several namespaces. Tests that write have namespaces of their own. */
@Tag("extended")
final class NamespaceListingsTest {

    private static final String PORTS_QUERY =
            "query=" + TestingWeb.encoded("SELECT ?port WHERE { ?instance <https://tagbahn.io/ns#port> ?port }");

    @TempDir
    private static Path folder;

    private static Node node;
    private static TestingWeb web;
    private static TestingConsul consul;

    /** The namespaces default and shop hold equal ids and names at other ports. The empty preview falls back to shop. */
    @BeforeAll
    static void start() throws Exception {
        Map<String, String> settings = new HashMap<>(TestingConsul.SETTINGS);
        settings.putAll(Map.of(
                "compat.eureka", "true",
                "lease.default", "1h"));
        node = TestNodes.start(folder, settings);
        consul = TestingConsul.of(node);
        web = consul.web();
        await().until(() -> consul.get("status/leader").status() == 200);
        succeed(web.send(web.request("/v1/ontologies/urn:shop")
                .header("content-type", "application/yaml")
                .PUT(TestingWeb.body("ontology: urn:shop\nconcepts: {payment: {services: cards}}"))));
        define("shop", "");
        define("preview", "'shop'");
        register("default", "a", 7001, "up");
        register("shop", "a", 7101, "up");
        register("shop", "b", 7102, "up");
        register("shop", "c", 7103, "draining");
        succeed(consul.get("catalog/services?consistent"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Answer succeed(Answer answer) {
        assertThat(answer.status()).as(answer.response().body()).isBetween(200, 204);
        return answer;
    }

    private static void define(String namespace, String fallback) {
        succeed(web.put("/v1/namespaces/" + namespace, "{'fallback':[" + fallback + "]}"));
    }

    private static void register(String namespace, String id, int port, String status) {
        succeed(web.put(
                "/v1/instances/" + id + "?ns=" + namespace,
                "{'service':'cards','host':'10.0.0.1','port':%d,'tags':['eu'],'status':'%s'}".formatted(port, status)));
    }

    private static Answer get(String path) {
        return web.send(web.request(path).header("accept", "application/json, */*"));
    }

    private static Answer eureka(String method, String path, String body) {
        return web.send(
                web.request(path).header("content-type", "application/json").method(method, TestingWeb.body(body)));
    }

    /** Returns the known ports that a response names. */
    private static String ports(Answer answer) {
        return String.join(
                " ",
                List.of("7001", "7101", "7102", "7103").stream()
                        .filter(port -> answer.response().body().matches("(?s).*[\":]" + port + "[\",}].*"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /v1/instances?ns=%s                                 | 7001 | 7101 7102 7103 | ''
            /v1/instances/a?ns=%s                               | 7001 | 7101           | ''
            /v1/services/cards/instances?status=draining&ns=%s  | ''   | 7103           | ''
            /v1/lookups?tag=eu&status=draining&ns=%s            | ''   | 7103           | ''
            /v1/sd?ns=%s                                        | 7001 | 7101 7102      | ''
            /v1/sd?service=cards&ns=%s                          | 7001 | 7101 7102      | ''
            /v1/sd?concept=payment&ns=%s                        | 7001 | 7101 7102      | ''
            /v1/health/state/any?ns=%s                          | 7001 | 7101 7102 7103 | ''
            /v1/catalog/node/10-0-0-1?ns=%s                     | 7001 | 7101 7102 7103 | ''
            /v1/catalog/service/cards?ns=%s                     | 7001 | 7101 7102 7103 | 7101 7102 7103
            /v1/health/service/payment?passing&ns=%s            | 7001 | 7101 7102      | 7101 7102
            /v1/health/service/cards?fallback=false&ns=%s       | 7001 | 7101 7102 7103 | ''
            /ns/%s/eureka/apps                                  | 7001 | 7101 7102 7103 | ''
            /ns/%s/eureka/v2/apps/delta/                        | 7001 | 7101 7102 7103 | ''
            /ns/%s/eureka/instances/a                           | 7001 | 7101           | ''
            /ns/%s/eureka/apps/CARDS/a                          | 7001 | 7101           | ''
            /ns/%s/eureka/apps/CARDS                            | 7001 | 7101 7102 7103 | 7101 7102 7103
            /ns/%s/eureka/vips/payment                          | 7001 | 7101 7102 7103 | 7101 7102 7103
            /ns/%s/eureka/vips/cards?fallback=false             | 7001 | 7101 7102 7103 | ''
            """)
    void eachNamespaceShowsItsOwnAndOnlyLookupsFallBack(
            String path, String inDefault, String inShop, String inPreview) {
        assertThat(ports(get(path.formatted("default")))).isEqualTo(inDefault);
        assertThat(ports(get(path.formatted("shop")))).isEqualTo(inShop);
        assertThat(ports(get(path.formatted("preview")))).isEqualTo(inPreview);
        assertThat(get(path.formatted("shop")).response().body()).doesNotContain("\\u0001");

        Answer unknown = get(path.formatted("shopp"));
        assertThat(unknown.status()).isEqualTo(404);
        assertThat(unknown.response().body()).contains("did you mean 'shop'?");
    }

    @Test
    void filtersDecideWhetherALookupFallsBack() {
        define("partial", "'shop'");
        succeed(web.put(
                "/v1/instances/a?ns=partial", "{'service':'cards','host':'10.0.0.1','port':7001,'tags':['us']}"));
        succeed(web.put("/v1/instances/b?ns=partial", "{'service':'mail','host':'10.0.0.1','port':25,'tags':['eu']}"));
        succeed(consul.get("catalog/services?consistent"));

        for (String lookup :
                List.of("/v1/services/cards/instances?ns=partial", "/v1/health/service/cards?passing&ns=partial")) {
            assertThat(ports(get(lookup + "&tag=us"))).as(lookup).isEqualTo("7001");
            assertThat(ports(get(lookup + "&tag=eu"))).as(lookup).isEqualTo("7101 7102");
            assertThat(ports(succeed(get(lookup + "&tag=asia")))).as(lookup).isEmpty();
        }
    }

    @Test
    void sparqlSeesOneNamespace() {
        assertThat(ports(get("/v1/sparql?" + PORTS_QUERY))).isEqualTo("7001");
        assertThat(ports(get("/v1/sparql?ns=shop&" + PORTS_QUERY))).isEqualTo("7101 7102 7103");
        assertThat(ports(succeed(get("/v1/sparql?ns=preview&" + PORTS_QUERY)))).isEmpty();
        assertThat(ports(form("/v1/sparql", "ns=shop&" + PORTS_QUERY))).isEqualTo("7101 7102 7103");
        assertThat(form("/v1/sparql?ns=default", "ns=shop&" + PORTS_QUERY).status())
                .isEqualTo(400);
    }

    private static Answer form(String path, String fields) {
        return web.send(web.request(path)
                .header("content-type", "application/x-www-form-urlencoded")
                .POST(TestingWeb.body(fields)));
    }

    @ParameterizedTest
    @CsvSource({"default, 1", "shop, 2", "preview, 0"})
    void countsCoverOneNamespace(String namespace, int up) {
        assertThat(succeed(get("/v1/summary?ns=" + namespace)).json().path("services").findValues("up").stream()
                        .mapToInt(JsonNode::asInt)
                        .sum())
                .isEqualTo(up);
        assertThat(succeed(get("/v1/concepts?counts=true&ns=" + namespace))
                        .json()
                        .findValuesAsString("instances"))
                .containsExactly(String.valueOf(up));
    }

    @Test
    void cursorsHoldNoStoreKeys() {
        List<String> ids = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page = succeed(get("/v1/instances?ns=shop&limit=1&cursor=" + cursor))
                    .json();
            ids.addAll(page.findValuesAsString("id"));
            cursor = page.path("nextCursor").asString();
            assertThat(Base64.getUrlDecoder().decode(cursor.replace("1.", ""))).doesNotContain(1);
        } while (!cursor.isEmpty());
        assertThat(ids).containsExactlyInAnyOrder("a", "b", "c");

        String key = Base64.getUrlEncoder().encodeToString("0 \u0001shop\u0001a".getBytes(StandardCharsets.UTF_8));
        assertThat(get("/v1/instances?cursor=1." + key).status()).isEqualTo(400);
        assertThat(get("/v1/instances/%01shop%01a").status()).isEqualTo(400);
    }

    @Test
    void responsesNameANamespaceOtherThanDefault() {
        assertThat(consul.json("health/service/cards").findValues("Namespace")).isEmpty();
        assertThat(consul.json("health/service/cards?ns=preview")
                        .at("/0/Service/Namespace")
                        .asString())
                .isEqualTo("shop");
        assertThat(consul.json("catalog/service/cards?ns=Shop&filter=Namespace==shop")
                        .findValuesAsString("Namespace"))
                .containsExactly("shop", "shop", "shop");
        assertThat(get("/v1/sd?ns=shop").json().findValuesAsString("__meta_tagbahn_namespace"))
                .containsExactly("shop", "shop");
    }

    @Test
    void consulAgentHasServicesAndChecksInEachNamespace() {
        define("red", "");
        define("blue", "");
        consul.put("agent/service/register?ns=red", "{'Name':'web','Port':1,'Check':{'TTL':'1h'}}");
        consul.put("agent/service/register?ns=red", "{'Name':'web','Port':2,'Check':{'TTL':'1h'},'Namespace':'blue'}");
        succeed(web.send(consul.request("agent/check/pass/service:web")
                .header("x-consul-namespace", "blue")
                .PUT(TestingWeb.body(""))));
        consul.put("agent/check/register", "{'Name':'more','ServiceID':'web','TTL':'1h','Namespace':'red'}");

        assertThat(consul.json("agent/checks?ns=red").findValuesAsString("Status"))
                .containsExactly("critical", "critical");
        assertThat(consul.json("agent/checks?ns=blue").findValuesAsString("Status"))
                .containsExactly("passing");
        assertThat(consul.json("agent/services")).isEmpty();
        assertThat(consul.tryPut(
                                "agent/service/register?ns=red",
                                "{'Name':'web','Check':{'TTL':'1h','Namespace':'blue'}}")
                        .status())
                .isEqualTo(400);

        consul.put("catalog/deregister", "{'Node':'10-0-0-1','Namespace':'red'}");
        assertThat(consul.json("agent/services?ns=red")).isEmpty();
        assertThat(consul.json("agent/service/web?ns=blue").path("Port").asInt())
                .isEqualTo(2);
    }

    @Test
    void blockingQueryMovesToTheFallbackAndBack() {
        define("branch", "");
        define("trunk", "");
        register("trunk", "a", 7101, "up");
        succeed(consul.get("catalog/services?consistent"));

        assertThat(portsAfter(() -> define("branch", "'trunk'"))).isEqualTo("7101");
        assertThat(portsAfter(() -> register("trunk", "b", 7102, "up"))).isEqualTo("7101 7102");
        assertThat(portsAfter(() -> register("branch", "a", 7001, "up"))).isEqualTo("7001");
        assertThat(portsAfter(() -> register("branch", "a", 7001, "draining"))).isEqualTo("7101 7102");
    }

    private static String portsAfter(Runnable change) {
        String path = "health/service/cards?ns=branch";
        CompletableFuture<Answer> blocked = consul.later(path + "&index=" + consul.index(path));
        await().until(() -> consul.waiting() == 1);
        change.run();
        await().until(blocked::isDone);
        return ports(blocked.join());
    }

    @Test
    void eurekaWritesStayInTheNamespaceOfThePath() {
        define("east", "");
        define("west", "");
        for (String namespace : List.of("east", "west")) {
            succeed(eureka(
                    "POST",
                    "/ns/" + namespace + "/eureka/apps/ORDERS",
                    TestingEureka.instance("ORDERS", "o1", ",'port':{'$':80}")));
        }
        succeed(eureka("PUT", "/ns/west/eureka/apps/ORDERS/o1/metadata?ns=east&fallback=maybe", ""));
        succeed(eureka("DELETE", "/ns/east/eureka/apps/ORDERS/o1", ""));

        assertThat(eureka("PUT", "/ns/east/eureka/apps/ORDERS/o1", "").status()).isEqualTo(404);
        succeed(eureka("PUT", "/ns/west/eureka/apps/ORDERS/o1", ""));
        assertThat(get("/ns/west/eureka/apps/ORDERS/o1")
                        .json()
                        .at("/instance/metadata/ns")
                        .asString())
                .isEqualTo("east");
        assertThat(get("/ns/east/eureka/apps/delta").json().findValuesAsString("actionType"))
                .containsExactly("DELETED");
        assertThat(get("/ns/west/eureka/apps/delta").json().findValuesAsString("actionType"))
                .containsExactly("MODIFIED");
        assertThat(get("/ns/west/eureka/apps?ns=east").status()).isEqualTo(400);
        assertThat(eureka("PUT", "/ns/east/eureka/apps/ORDERS/o1", "")
                        .response()
                        .body())
                .isEmpty();
        assertThat(eureka("PUT", "/ns/nowhere/eureka/apps/ORDERS/o1", "")
                        .response()
                        .body())
                .contains("'nowhere' does not exist");
    }
}
