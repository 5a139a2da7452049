// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.thrift.PutOntologyQuery;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Queries over several terms, and filters, on three nodes that each own a third of the tags. */
@Tag("extended")
final class QueryTest {

    private static final String SHOP = "https://shop.example/ns";
    private static final String TAXONOMY = """
            ontology: https://shop.example/ns
            prefix: shop
            concepts:
              payment: {}
              card: {is-a: payment, services: [stripe, adyen]}
              wallet: {is-a: payment, tags: [purse]}
              invoice: {is-a: payment}
              mail: {}
              sms: {is-a: mail}
              fax: {is-a: mail}
            """;

    @TempDir
    private static Path folder;

    private static TestingCluster cluster;
    private static TestingWeb web;

    @BeforeAll
    static void start() {
        cluster = new TestingCluster(folder.resolve("shared"), 1, Map.of("lease.default", "1h"));
        cluster.startAndSettle("n1", "n2", "n3");
        web = new TestingWeb(cluster.node("n1").httpAddress().orElseThrow());
        ByteBuffer taxonomy = ByteBuffer.wrap(TAXONOMY.getBytes(StandardCharsets.UTF_8));
        cluster.at("n2").putOntology(new PutOntologyQuery(SHOP, taxonomy, "application/yaml"));
        register("a", "stripe", "prod", "eu", "pci");
        register("b", "adyen", "prod", "uk");
        register("c", "adyen", "staging", "eu", "pci");
        register("d", "paypal", "prod", "purse", "eu", "deprecated");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void register(String id, String service, String env, String... tags) {
        cluster.at("n3")
                .register(TestingCaller.instance(id, service, "10.0.0.1", 80).setMetadata(Map.of("env", env)), tags);
    }

    private static TestingWeb.Answer send(String path, String body) {
        HttpRequest.Builder request = web.request(path);
        return web.send(
                body.isEmpty()
                        ? request
                        : request.header("content-type", "application/json").POST(TestingWeb.body(body)));
    }

    private static JsonNode json(String path, String body) {
        TestingWeb.Answer answer = send(path, body);
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        return answer.json();
    }

    private static List<String> ids(String path, String body) {
        return json(path, body).findValuesAsString("id");
    }

    @Seeds(count = 4)
    void resultsAgreeWithASlowOracle(long seed) {
        QueryOracle oracle = new QueryOracle(seed);
        cluster.at("n1").putOntology(QueryOracle.ONTOLOGY, oracle.turtle());
        for (QueryOracle.Registered each : oracle.instances) {
            io.tagbahn.thrift.Instance instance = TestingCaller.instance(each.id(), each.service(), "10.0.0.1", 80)
                    .setLocality(new io.tagbahn.thrift.Locality().setZone(each.zone()));
            cluster.at("n2").register(instance, each.tags().toArray(String[]::new));
        }
        int substituted = 0;
        for (int i = 0; i < 80; i++) {
            InstanceQuery query = oracle.anyQuery();
            QueryResult result = cluster.at("n" + (1 + i % 3)).query(query);
            List<String> expected = oracle.evaluate(query);

            assertThat(result.instances())
                    .as("%s, substitutes %s, %s, %s", query, query.substitutes(), query.mode(), query.rank())
                    .extracting(each -> each.instance().id().value() + " " + each.preferred() + " " + each.substitute()
                            + " " + each.score())
                    .isEqualTo(expected.subList(0, Math.min(query.limit(), expected.size())));
            assertThat(result.total()).isEqualTo(expected.size());
            assertThat(result.diagnostics())
                    .as("the explanation of %s finds no match that the query missed", query)
                    .noneMatch(sentence -> sentence.contains("after the lookup"));
            assertThat(result.instances().stream().flatMap(each -> each.matches().stream()))
                    .allSatisfy(match -> assertThat(match.explanation()).hasSize(match.distance()));
            assertThat(result.instances())
                    .allSatisfy(each -> assertThat(each.matches().stream()
                                    .mapToDouble(match -> match.share().orElse(0))
                                    .sum())
                            .isCloseTo(each.score().orElse(0), within(0.001)));
            substituted += result.instances().stream().anyMatch(RankedInstance::substitute) ? 1 : 0;
        }
        assertThat(substituted).isPositive();
    }

    @Test
    void everyNodeExplainsAnInstanceThatOnlyOneOfThemStores() {
        cluster.at("n3")
                .register(TestingCaller.instance("pager-1", "pager", "10.0.0.1", 80)
                        .setStatus(io.tagbahn.thrift.InstanceStatus.DRAINING));
        InstanceQuery query = InstanceQuery.builder().all("pager").explain(true).build();

        for (String node : List.of("n1", "n2", "n3")) {
            await().untilAsserted(() -> assertThat(cluster.at(node).query(query).diagnostics())
                    .contains("'pager' would match, but its instance 'pager-1' reports that it is draining"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/v1/matches?concept=walet, wallet",
        "/v1/watch?concept=walet, wallet",
        "/v1/sd?concept=walet, wallet",
        "/v1/concepts?parent=walet, wallet",
        "/v1/query?all=invoyce, invoice"
    })
    void suggestionsForAMisspelledConceptComeFromTheMatchingThreads(String path, String meant) {
        double before = matcherTasks();

        assertThat(send(path, "").response().body()).contains("did you mean '" + meant + "'?");
        assertThat(matcherTasks()).isGreaterThan(before);
    }

    private static double matcherTasks() {
        return web.get("/metrics")
                .response()
                .body()
                .lines()
                .filter(line -> line.startsWith("tagbahn_inference_questions_total"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    @Test
    void resultIsRankedAndExplained() {
        JsonNode result = json(
                "/v1/query",
                "{'all':['payment'],'any':['eu','uk'],'not':['deprecated'],'prefer':['uk'],'where':{'metadata.env':'prod'}}");

        assertThat(result.findValuesAsString("id")).containsExactly("b", "a");
        assertThat(result.path("degraded").asBoolean(true)).isFalse();
        assertThat(result.at("/instances/1/matches").toString().replace('"', '\''))
                .isEqualTo("[{'term':'payment','tag':'stripe','degree':'SPECIALISES','distance':2},"
                        + "{'term':'eu','tag':'eu','degree':'EXACT','distance':0}]");
        assertThat(ids("/v1/query?all=shop:card&tag=pci&metadata.env=staging", ""))
                .containsExactly("c");
    }

    @Test
    void relevanceCountsNearAndRareTermsForMore() {
        JsonNode result = json("/v1/query", "{'any':['card','uk'],'mode':'ANY','rank':'relevance'}");

        // Three instances are one step from card, and one has uk, so the weights are as 1 to 1 + ln 3.
        assertThat(result.findValuesAsString("id")).containsExactly("b", "a", "c");
        assertThat(result.findValuesAsString("score")).containsExactly("0.9355", "0.2582", "0.2582");
        assertThat(result.at("/instances/0").findValuesAsString("share")).containsExactly("0.2582", "0.6773");
        assertThat(json("/v1/query?any=card&any=uk&mode=any&rank=relevance", ""))
                .isEqualTo(result);
        assertThat(json("/v1/query?any=card", "").findValues("score")).isEmpty();
    }

    @Test
    void watchFollowsBroaderTagsAndScores() {
        cluster.at("n1")
                .putOntology("urn:w", "<urn:w:low> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <urn:w:high> .");
        String next = "/v1/watch?any=urn:w:low&prefer=w-fast&mode=cover&rank=relevance&token=";
        String empty = json(next, "").path("token").asString();

        CompletableFuture<JsonNode> waiting = CompletableFuture.supplyAsync(() -> json(next + empty, ""));
        register("w1", "w", "prod", "urn:w:high");
        assertThat(waiting.join().findValuesAsString("score")).containsExactly("0.4");

        register("w2", "w", "prod", "w-fast");
        register("w3", "w", "prod", "w-fast");
        JsonNode rarer = json(next + waiting.join().path("token").asString(), "");
        assertThat(rarer.findValuesAsString("score")).containsExactly("0.5029");
    }

    @Test
    void substitutesComeWithTheirAxiomsAndRespectNotAndWhere() {
        String query = "/v1/query?all=invoice&not=deprecated&metadata.env=staging";
        assertThat(ids(query, "")).isEmpty();

        JsonNode result = json(query + "&substitutes", "");

        assertThat(result.findValuesAsString("id")).containsExactly("c");
        assertThat(result.at("/instances/0/substitute").asBoolean()).isTrue();
        assertThat(result.at("/instances/0/matches/0/ancestor").asString()).isEqualTo(SHOP + "#payment");
        assertThat(result.at("/instances/0/matches/0/explanation").toString())
                .containsSubsequence("#invoice", "#payment", "#card", "adyen");
        assertThat(ids("/v1/query?all=invoice&not=payment&substitutes", "")).isEmpty();
    }

    @Test
    void filtersApplyBeforeTheLimitOfAConceptQuery() {
        assertThat(ids("/v1/matches?concept=payment&tag=eu&tag=pci&metadata.env=prod&limit=1", ""))
                .containsExactly("a");
        assertThat(json("/v1/matches?concept=payment&service=paypal&explain", "")
                        .at("/matches/0/explanation"))
                .hasSize(2);
        assertThat(ids("/v1/watch?tag=adyen&metadata.env=staging", "")).containsExactly("c");
        assertThat(json("/v1/sd?concept=payment&tag=eu&metadata.env=prod", "").findValuesAsString("__meta_tagbahn_id"))
                .containsExactlyInAnyOrder("a", "d");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "/v1/watch?all=sms&tag=on&not=off&metadata.env=prod&substitutes |",
                "/v1/watch?concept=mail&tag=on&metadata.env=prod |",
                "/v1/watch? | {'any':['mail'],'not':['off'],'where':{'metadata.env':'prod'}}"
            })
    void watchFollowsEveryTermAndIgnoresOtherInstances(String path, @Nullable String json) {
        String body = Objects.requireNonNullElse(json, "");
        String next = (path + "&token=").replace("?&", "?");
        register("m", "mailer", "prod", SHOP + "#fax", "off");
        String empty = json(next, body).path("token").asString();
        register("other", "mailer", "staging", SHOP + "#fax", "on");
        assertThat(json(next + empty + "&waitMillis=0", body).path("changed").asBoolean(true))
                .isFalse();

        CompletableFuture<List<String>> waiting = CompletableFuture.supplyAsync(() -> ids(next + empty, body));
        register("m", "mailer", "prod", SHOP + "#fax", "on");

        assertThat(waiting.join()).containsExactly("m");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "{'not':['a']} | all: a query needs at least one term",
                "{'all':['a'],'limit':100001} | limit: must be between 1 and 100000",
                "{'all':['a'],'prefer':['b','']} | prefer[1]:",
                "{'all':['a'],'where':{'env':'prod'}} | metadata.KEY",
                "{'all':['a'],'mode':'wide'} | mode: must be one of specialise, cover, any",
                "{'all':['a'],'rank':'score'} | rank: must be one of default, relevance",
                "{'all':'a'} | all: must be an array",
                "{'all':['a'],'without':['b']} | without: unknown field"
            })
    void badQueryNamesTheField(String body, String message) {
        TestingWeb.Answer answer = send("/v1/query", body);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().path("field").asString() + ": "
                        + answer.json().path("detail").asString())
                .contains(message);
    }

    @Test
    void plainTagAlsoFindsTheTagsThatAnOntologyPlacesUnderIt() {
        cluster.at("n1").putOntology("urn:places", """
                <urn:tagbahn:tag:eu> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <urn:tagbahn:tag:europe> .
                <urn:tagbahn:tag:uk> <http://www.w3.org/2002/07/owl#sameAs> <urn:tagbahn:tag:britain> .
                """);
        assertThat(ids("/v1/query?all=card&not=europe", "")).containsExactly("b");
        assertThat(ids("/v1/query?all=britain", "")).containsExactly("b");
    }

    @Tag("slow")
    @Test
    void termMayExceedAMessageOnlyOnTheNodeThatJoins() {
        try (TestingCluster pair = new TestingCluster(folder.resolve("small"), 1, Map.of("rpc.frame-bytes", "64KiB"))) {
            pair.startAndSettle("n1", "n2");
            String concept = "urn:x:wide";
            String owner = pair.at("n1").owners(concept).get(0);
            for (int i = 0; i < 12; i++) {
                pair.at("n1")
                        .register(
                                TestingCaller.instance("i" + i, "s", "10.0.0.1", 80)
                                        .setMetadata(Map.of("k", "v".repeat(8_000))),
                                concept);
            }
            InstanceQuery.Builder query = InstanceQuery.builder().all(concept);

            assertThatThrownBy(() -> pair.at(owner).query(query.build())).hasMessageStartingWith("limit: ");
            assertThat(pair.at(owner).query(query.limit(1).build()).total()).isEqualTo(12);
            assertThatThrownBy(() -> pair.at(owner.equals("n1") ? "n2" : "n1").query(query.build()))
                    .hasMessageStartingWith("all[0]: urn:x:wide matches too much");
        }
    }

    @Test
    void numberOfTermsIsLimited() {
        String most = "/v1/query?all=card" + "&prefer=pci".repeat(InstanceQuery.TERMS_MAX - 1);
        assertThat(ids(most, "")).containsExactly("a", "c", "b");
        assertThat(send(most + "&not=x", "").response().body()).contains("at most 32 terms");
    }

    private static String conceptOwnedBy(TestingCaller caller, String node) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "urn:x:c" + i)
                .filter(concept -> caller.owners(concept).equals(List.of(node)))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void incompleteNotTermFailsTheQuery() {
        try (TestingCluster pair = new TestingCluster(folder.resolve("pair"), 1, Map.of())) {
            pair.startAndSettle("n1", "n2");
            TestingCaller caller = pair.at("n1");
            String near = IncompleteResultsTest.nameOwnedBy(caller, "n1");
            String far = IncompleteResultsTest.nameOwnedBy(caller, "n2");
            caller.register(TestingCaller.instance("i", near, "10.0.0.1", 80), far);
            String child = conceptOwnedBy(caller, "n1");
            caller.putOntology(
                    "urn:x",
                    "<" + child + "> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <" + conceptOwnedBy(caller, "n2")
                            + "> .");
            pair.silence("n2");
            TestingWeb partial = new TestingWeb(pair.node("n1").httpAddress().orElseThrow());
            String query = "/v1/query?all=" + near;

            assertThat(partial.get(query + "&not=" + far).problem()).isEqualTo("not-ready");
            assertThat(partial.get(query + "&not=" + far + "&zone=none").problem())
                    .isEqualTo("not-ready");
            assertThat(partial.get("/v1/query?substitutes&all=" + child).problem())
                    .isEqualTo("not-ready");
            assertThat(partial.get(query + "&all=" + far).problem()).isEqualTo("not-ready");
            assertThat(partial.get(query + "&prefer=" + far)
                            .json()
                            .path("degradedReason")
                            .asString())
                    .isEqualTo("INCOMPLETE");
        }
    }
}
