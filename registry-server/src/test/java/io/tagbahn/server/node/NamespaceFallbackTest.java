// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.AccessShop.succeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.node.AccessShop.Client;
import io.tagbahn.server.node.AccessShop.Reply;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;
import tools.jackson.databind.JsonNode;

/** Fallback on every interface, and how requests name a namespace. */
class NamespaceFallbackTest {

    private static Node node;
    private static TestingWeb web;
    private static TestingCaller thrift;
    private static TestingDns dns;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = TestNodes.start(
                folder,
                Map.of(
                        "dns.listen", "127.0.0.1:0",
                        "compat.consul", "true",
                        "compat.eureka", "true",
                        "lease.default", "1h"));
        web = new TestingWeb(node.httpAddress().orElseThrow());
        thrift = new TestingCaller(node.address());
        dns = new TestingDns(node.dnsAddress().orElseThrow());
        succeed(in("").http(
                        "PUT",
                        "ontologies/" + TestingWeb.encoded("https://shop.example/ns"),
                        "ontology: https://shop.example/ns\nconcepts:\n  payment: {services: [cards, adyen]}\n"));
        define("shared");
        define("empty");
        define("staging", "shared");
        define("preview", "empty", "staging", "shared");
        define("indirect", "preview");
        succeed(in("").register("cards-1", "cards", 7100, ""));
        succeed(in("shared").register("cards-1", "cards", 7101, ""));
        succeed(in("shared").register("adyen-1", "adyen", 7102, ""));
        succeed(in("staging").register("cards-1", "cards", 7103, ""));
    }

    @AfterAll
    static void stop() {
        dns.close();
        thrift.close();
        node.close();
    }

    private static Client in(String namespace) {
        return new Client(web, thrift, dns, "", namespace);
    }

    private static void define(String namespace, String... fallback) {
        String list = String.join(
                ",", Stream.of(fallback).map(name -> "'" + name + "'").toList());
        succeed(in("").http("PUT", "namespaces/" + namespace, "{'fallback':[" + list + "]}"));
    }

    static Stream<AccessReads.Read> readsOfAService() {
        return AccessReads.OF_SERVICE.stream();
    }

    static Stream<AccessReads.Read> readsOfAConcept() {
        return AccessReads.OF_CONCEPT.stream();
    }

    private static boolean isListing(AccessReads.Read read) {
        return read.name().matches("Thrift listInstances|HTTP instances\\?.*|HTTP sd.*|HTTP sparql");
    }

    private static void expect(AccessReads.Read read, String namespace, String name, String port) {
        List<String> expected = isListing(read) || port.isEmpty() ? List.of() : List.of(port);
        await().untilAsserted(() ->
                assertThat(read.send().apply(in(namespace), name).ports()).isEqualTo(expected));
    }

    @ParameterizedTest
    @MethodSource("readsOfAService")
    void firstNamespaceWithAnInstanceAnswersALookupButNotAListing(AccessReads.Read read) {
        expect(read, "preview", "cards", "7103");
        expect(read, "preview", "adyen", "7102");
        expect(read, "indirect", "cards", "");
    }

    @ParameterizedTest
    @MethodSource("readsOfAConcept")
    void resultsOfAConceptAreNotMerged(AccessReads.Read read) {
        expect(read, "preview", "payment", "7103");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "services/cards/instances?",
                "lookups?tag=cards&",
                "matches?concept=payment&",
                "query?all=payment&",
                "watch?tag=cards&"
            })
    void requestCanTurnTheFallbackOff(String path) {
        assertThat(in("preview").http("GET", path + "fallback=true", "").text()).contains("\"namespace\":\"staging\"");
        assertThat(in("preview").http("GET", path + "fallback=false", "").ports())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"services/cards/instances?", "lookups?tag=cards&", "matches?concept=payment&", "watch?tag=cards&"
            })
    void namespaceWithoutASelectedInstanceFallsBack(String path) {
        define("zoned");
        define("unzoned", "zoned");
        succeed(in("unzoned").register("cards-1", "cards", 7110, ""));
        succeed(in("zoned")
                .http(
                        "PUT",
                        "instances/cards-1",
                        "{'service':'cards','host':'127.0.0.1','port':7111,'locality':{'zone':'z'}}"));

        assertThat(in("unzoned").http("GET", path + "zone=z", "").ports()).containsExactly("7111");
    }

    @Test
    void eventStreamKeepsItsNamespaceAndItsChoiceOfFallback() throws IOException, InterruptedException {
        assertThat(firstEvent("watch?tag=cards&ns=preview").ports()).containsExactly("7103");
        assertThat(firstEvent("watch?tag=cards&ns=preview&fallback=false").text())
                .doesNotContain("cards-1");
        assertThat(firstEvent("catalog?ns=shared").text()).contains("adyen");
    }

    private static Reply firstEvent(String path) throws IOException, InterruptedException {
        var request = web.request("/v1/" + path).header("accept", "text/event-stream");
        var response = web.client().send(request.build(), HttpResponse.BodyHandlers.ofLines());
        try (Stream<String> lines = response.body()) {
            return new Reply(
                    response.statusCode(),
                    lines.filter(line -> line.startsWith("data:")).findFirst().orElseThrow());
        }
    }

    @Test
    void serviceFallsBackUnlessOneInstanceHasAllTags() {
        define("tagged");
        define("half-tagged", "tagged");
        succeed(in("tagged").register("cards-1", "cards", 7112, "'eu','v2'"));
        succeed(in("half-tagged").register("cards-1", "cards", 7113, "'eu'"));
        succeed(in("half-tagged").register("cards-2", "cards", 7114, "'v2'"));
        Client client = in("half-tagged");

        assertThat(client.http("GET", "services/cards/instances?tag=eu&tag=v2", "")
                        .ports())
                .containsExactly("7112");
        assertThat(client.http("GET", "services/cards/instances?tag=eu&tag=eu", "")
                        .ports())
                .containsExactly("7113");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tag=cards", "concept=payment", "all=payment"})
    void watchMovesToTheFallbackAndBackAndFollowsTheList(String target) {
        String namespace = "watched-" + target.charAt(0) + target.length();
        define(namespace, "staging");
        Client client = in(namespace);
        JsonNode first = client.send("GET", "watch?" + target, "").json();
        assertThat(first.toString()).contains("7103");

        // The same id and fields, so that only the namespace differs.
        JsonNode own = next(client, target, first, () -> succeed(client.register("cards-1", "cards", 7103, "")));
        assertThat(own.findValuesAsString("namespace")).containsOnly(namespace);
        JsonNode back = next(
                client,
                target,
                own,
                () -> succeed(client.http("PUT", "instances/cards-1/status", "{'status':'draining'}")));
        assertThat(back.findValuesAsString("namespace")).containsOnly("staging");
        JsonNode moved = next(client, target, back, () -> define(namespace, "shared"));
        assertThat(moved.findValuesAsString("namespace")).containsOnly("shared");
    }

    /** Returns the first result that differs from the known one. A poll that missed the change would outlast the test. */
    private static JsonNode next(Client client, String target, JsonNode known, Runnable change) {
        String poll = "watch?" + target + "&waitMillis=60000&token="
                + known.get("token").asString();
        CompletableFuture<JsonNode> changed = CompletableFuture.supplyAsync(
                () -> Stream.generate(() -> client.send("GET", poll, "").json())
                        .filter(result -> result.path("changed").asBoolean(true))
                        .findFirst()
                        .orElseThrow(),
                task -> new Thread(task).start());
        change.run();
        await().until(changed::isDone);
        return changed.join();
    }

    @Test
    void unknownAndMalformedNamespacesAreErrors() {
        Reply unknown = in("stagng").register("cards-9", "cards", 7109, "");
        assertThat(unknown.status()).isEqualTo(404);
        assertThat(unknown.text()).contains("did you mean 'staging'?");
        assertThat(in("Staging").http("GET", "instances", "").text()).contains("did you mean 'staging'?");
        assertThatThrownBy(() -> AccessReads.OF_SERVICE.get(1).send().apply(in("stagng"), "cards"))
                .isInstanceOfSatisfying(
                        InvalidArgument.class,
                        error -> assertThat(error.field()).isEqualTo("context.ns"));
        assertThat(web.get("/v1/instances?ns=").status()).isEqualTo(400);
        assertThat(web.get("/v1/instances?fallback=false").status()).isEqualTo(400);
        assertThat(web.send(web.request("/v1/instances?ns=shared").header("Tagbahn-Namespace", "staging"))
                        .status())
                .isEqualTo(400);
        assertThat(Reply.of(web.send(web.request("/v1/instances").header("Tagbahn-Namespace", "staging")))
                        .ports())
                .containsExactly("7103");
        assertThat(in("").http("GET", "instances/cards-9", "").status()).isEqualTo(404);
    }

    @Test
    void dnsNamesExistOnlyBelowANamespaceThatExists() {
        for (String name : List.of("", "service.", "concept.", "cards.service.", "payment.concept.")) {
            assertThat(dns.udp(name + "STAGING.ns.tagbahn.", Type.A).code())
                    .as(name)
                    .isEqualTo(Rcode.NOERROR);
            assertThat(dns.udp(name + "stagng.ns.tagbahn.", Type.A).code())
                    .as(name)
                    .isEqualTo(Rcode.NXDOMAIN);
        }
        assertThat(dns.udp("cards.service.staging.ns.shared.ns.tagbahn.", Type.A)
                        .code())
                .isEqualTo(Rcode.NXDOMAIN);
        assertThat(dns.udp("cards.service.stagng.ns.consul.", Type.A).code()).isEqualTo(Rcode.NXDOMAIN);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET instances/{key}cards-1",
                "DELETE instances/{key}cards-1",
                "PUT instances/{key}cards-1/lease?generation=1",
                "PUT instances/{key}cards-1/status {'status':'draining'}",
                "PUT instances/{key}cards-1 {'service':'cards','host':'127.0.0.1','port':7120}",
                "POST heartbeats {'leases':[{'instanceId':'\\u0001staging\\u0001cards-1','generation':1}]}",
                "GET services/{key}cards/instances",
                "GET lookups?tag={key}cards",
                "GET watch?tag={key}cards",
                "GET query?all={key}cards",
                "GET instances?tag={key}cards",
                "GET entries?prefix={key}",
                "GET entries?cursor=1.AXN0YWdpbmcB",
                "GET owners?tag={key}cards"
            })
    void storeKeyOfAnotherNamespaceIsRejected(String request) {
        String[] parts = (request.replace("{key}", "%01staging%01") + " ").split(" ", 3);

        Reply reply = in("").http(parts[0], parts[1], parts[2].strip());

        assertThat(reply.status()).as(reply.text()).isEqualTo(400);
        assertThat(in("staging").http("GET", "lookups?tag=cards", "").ports()).containsExactly("7103");
    }
}
