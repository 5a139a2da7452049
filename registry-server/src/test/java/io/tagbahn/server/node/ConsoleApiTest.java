// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingWeb.encoded;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.node.TestingWeb.Answer;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the console needs from the HTTP API: preconditions on instances, and the conversion of spellings. */
final class ConsoleApiTest {

    private static final String SHOP = "https://shop.example/ns#";
    private static final String CARDS = "{'service':'cards','host':'localhost','port':80,'tags':['eu']}";

    @TempDir
    private Path folder;

    private Node node;
    private TestingWeb web;

    @BeforeEach
    void start() {
        node = TestNodes.start(folder);
        web = new TestingWeb(node.httpAddress().orElseThrow());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Answer conditional(String method, String path, String header, String value, String json) {
        return web.send(web.request(path)
                .header("content-type", "application/json")
                .header(header, value)
                .method(method, TestingWeb.body(json)));
    }

    private String entityTag() {
        return web.get("/v1/instances/a?actions=true").json().get("revision").toString();
    }

    private static List<String> texts(Answer answer, String field) {
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        List<String> texts = new ArrayList<>();
        answer.json().get(field).forEach(each -> texts.add(each.asString()));
        return texts;
    }

    private static String jsonList(List<String> texts) {
        return texts.stream()
                .map(text -> "'" + text.replace("\"", "\\'") + "'")
                .collect(Collectors.joining(",", "[", "]"));
    }

    private Answer convert(String form, List<String> texts) {
        return web.post("/v1/tags?as=" + form, "{'tags':" + jsonList(texts) + "}");
    }

    private String resolved(String form, String text) {
        return texts(convert(form, List.of(text)), "tags").getFirst();
    }

    /** Loads a taxonomy, and registers a description whose properties it does not know. */
    private List<String> openShop() {
        String taxonomy = "{ontology: 'https://shop.example/ns', prefix: shop, concepts: {payment: {label: Pays}}}";
        Answer stored = web.send(web.request("/v1/ontologies/" + encoded("https://shop.example/ns"))
                .header("content-type", "application/yaml")
                .PUT(TestingWeb.body(taxonomy)));
        assertThat(stored.status()).as(stored.response().body()).isEqualTo(200);
        String turtle = "PREFIX : <" + SHOP + "> :acme a :payment ; :since \"2020-01-01\"^^"
                + "<http://www.w3.org/2001/XMLSchema#date> ; :offers [ a :Offer ; :fee 0.25 ], <#plan> . <#plan> :days 1 .";
        List<String> tags = texts(
                web.send(web.request("/v1/tags")
                        .header("content-type", "text/turtle")
                        .POST(HttpRequest.BodyPublishers.ofString(turtle))),
                "tags");
        Answer granted =
                web.put("/v1/instances/a", "{'service':'s','host':'h','port':1,'tags':" + jsonList(tags) + "}");
        assertThat(granted.status()).isEqualTo(200);
        return tags;
    }

    @Test
    void onlyOneOfSeveralChangesOfARevisionSucceeds() throws Exception {
        web.put("/v1/instances/a", CARDS);
        String shown = entityTag();
        List<Callable<Integer>> changes = IntStream.range(0, 8)
                .<Callable<Integer>>mapToObj(weight -> () -> conditional(
                                "PUT", "/v1/instances/a/weight", "if-match", shown, "{'weight':" + weight + "}")
                        .status())
                .toList();

        List<Integer> statuses = new ArrayList<>();
        try (ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Integer> status : users.invokeAll(changes)) {
                statuses.add(status.get());
            }
        }

        assertThat(statuses).containsOnly(204, 412).containsOnlyOnce(204);
        assertThat(conditional("DELETE", "/v1/instances/a", "if-match", shown, "")
                        .status())
                .isEqualTo(412);
        assertThat(conditional("DELETE", "/v1/instances/a", "if-match", entityTag(), "")
                        .status())
                .isEqualTo(204);
    }

    @Test
    void revisionOutlastsARepeatedRegistration() {
        web.put("/v1/instances/a", CARDS);
        String shown = entityTag();

        web.put("/v1/instances/a", CARDS);
        assertThat(entityTag()).isEqualTo(shown);

        web.put("/v1/instances/a", CARDS.replace("80", "81"));
        assertThat(entityTag()).isNotEqualTo(shown);
    }

    @Test
    void iriNeedsNoBracketsUnlessItLooksLikeAPrefixedName() {
        assertThat(resolved("query", "did:example:1 * mailto:ops@shop.example"))
                .isEqualTo("<did:example:1> * <mailto:ops@shop.example>");
        assertThat(convert("query", List.of("* shpo:fee *")).status()).isEqualTo(400);
    }

    @Test
    void refusedRegistrationNamesTheIdThatTheNodeDerived() {
        assertThat(conditional("POST", "/v1/instances", "if-none-match", "*", CARDS)
                        .status())
                .isEqualTo(201);

        Answer refused =
                conditional("POST", "/v1/instances", "if-none-match", "*", CARDS.replace("localhost", "LocalHost."));

        assertThat(refused.status()).isEqualTo(412);
        assertThat(refused.json().get("instanceId").asString()).isEqualTo("cards/localhost:80");
    }

    @Test
    void everyLabelResolvesToItsTag() {
        List<String> tags = openShop();

        List<String> labels = texts(convert("label", tags), "labels");

        assertThat(labels)
                .contains("acme a payment", "acme since \"2020-01-01\"^^xsd:date", "acme<#plan> days 1")
                .anyMatch(label -> label.matches("_:acme\\.b\\d fee 0\\.25"));
        for (int i = 0; i < tags.size(); i++) {
            if (tags.get(i).startsWith("<")) {
                assertThat(resolved("query", labels.get(i))).isEqualTo(tags.get(i));
            }
        }
    }

    @Test
    void namesResolveForTheirPurpose() {
        openShop();

        assertThat(List.of(":payment", "shop:payment", "<" + SHOP + "payment>"))
                .allSatisfy(text -> assertThat(resolved("tag", text)).isEqualTo(SHOP + "payment"));
        assertThat(List.of("payment", "fee", "orders:v1", "rack row 1"))
                .allSatisfy(text -> assertThat(resolved("tag", text)).isEqualTo(text));
        assertThat(List.of("fee", ":fee", "* shop:fee *"))
                .allSatisfy(text -> assertThat(resolved("query", text)).isEqualTo("* <" + SHOP + "fee> *"));
        assertThat(resolved("tag", ":acme :offers shop:new"))
                .as("a tag must not add to the nodes of a description")
                .isEqualTo("<%sacme> <%soffers> <%snew>".formatted(SHOP, SHOP, SHOP));
    }

    @Test
    void mistakesNameTheirText() {
        openShop();

        Answer misspelt = convert("query", List.of("eu", ":paymnet"));

        assertThat(misspelt.json().get("field").asString()).isEqualTo("tags[1]");
        assertThat(misspelt.json().get("detail").asString()).contains("did you mean 'payment'");
        assertThat(convert("label", Collections.nCopies(1_001, "eu")).status()).isEqualTo(400);
        assertThat(convert("turtle", List.of("eu")).status()).isEqualTo(400);
    }
}
