// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/** A taxonomy over services that were registered before it, through HTTP and DNS. */
final class ConceptNamesTest {

    private static final String SHOP = """
            ontology: https://shop.example/ns
            prefix: shop
            concepts:
              payment: {label: Takes money, synonyms: billing}
              card-payment: {is-a: payment, services: [stripe, adyen]}
              wallet-payment: {is-a: payment, tags: [wallet]}
              shipping: {services: [parcels]}
              refund:
            """;

    @TempDir
    private static Path folder;

    private static Node node;
    private static TestingWeb web;
    private static String operator;

    /** Anonymous reads are off unless a test needs them, because they would let every token read everything. */
    private static Map<String, String> moreSettings = Map.of();

    @BeforeAll
    static void start() throws IOException {
        Path data = Files.createTempDirectory(folder, "node");
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(data).put(first.token());
        operator = first.text().reveal();
        Map<String, String> settings = new HashMap<>(Map.of(
                "lease.default", "1h",
                "access.mode", "tokens"));
        settings.putAll(moreSettings);
        node = TestNodes.start(data, settings);
        web = new TestingWeb(node.httpAddress().orElseThrow());
        await().until(() -> send("GET", "/v1/tokens", "", operator).status() == 200);
        register("both", "stripe", 1, "'wallet'");
        register("tagged", "paypal", 2, "'wallet'");
        register("namesake", "monitor", 3, "'stripe'");
        register("parcels", "parcels", 4, "");
        String body = "{'service':'db','host':'10.0.0.1','port':7,'persistent':true}";
        assertThat(send("PUT", "/v1/instances/db", body, operator).status()).isEqualTo(200);
        assertThat(put("https://shop.example/ns", SHOP, "&dryRun")
                        .json()
                        .at("/effect/tagsGaining")
                        .asInt())
                .isEqualTo(3);
        assertThat(put("https://shop.example/ns", SHOP, "").json().path("warnings"))
                .isEmpty();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void restart(Map<String, String> settings) throws IOException {
        stop();
        moreSettings = settings;
        start();
    }

    private static HttpRequest.Builder request(String path, String token) {
        return web.request(path).header("authorization", "Bearer " + token);
    }

    private static Answer send(String method, String path, String body, String token) {
        return web.send(
                request(path, token).header("content-type", "application/json").method(method, TestingWeb.body(body)));
    }

    private static Answer get(String path) {
        return web.send(request(path, operator));
    }

    private static void register(String id, String service, int port, String tags) {
        String body = "{'service':'%s','host':'10.0.0.1','port':%d,'tags':[%s]}".formatted(service, port, tags);
        assertThat(send("PUT", "/v1/instances/" + id, body, operator).status()).isEqualTo(200);
    }

    private static Answer put(String iri, String yaml, String parameters) {
        return web.send(request("/v1/ontologies/" + TestingWeb.encoded(iri) + parameters.replace('&', '?'), operator)
                .header("content-type", "application/yaml")
                .PUT(HttpRequest.BodyPublishers.ofString(yaml)));
    }

    private static void remove(String iri) {
        send("DELETE", "/v1/ontologies/" + TestingWeb.encoded(iri) + "?force", "", operator);
    }

    private static Set<String> ids(Answer answer) {
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        return Set.copyOf(answer.json().path("matches").findValuesAsString("id"));
    }

    private static String tokenLimitedTo(String limits) {
        return send("POST", "/v1/tokens", "{'scopes':['read','register'],'limits':" + limits + "}", operator)
                .json()
                .path("token")
                .asString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"payment", "shop:payment", "billing"})
    void queryFindsServicesAndTagsButNoTagThatIsSpelledLikeAService(String concept) {
        assertThat(ids(get("/v1/matches?concept=" + concept))).containsExactlyInAnyOrder("both", "tagged");
    }

    /** Returns each concept's name and count. */
    private static List<String> concepts(String parameters, String token) {
        Answer answer = send("GET", "/v1/concepts?" + parameters, "", token);
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        List<String> found = new ArrayList<>();
        answer.json()
                .path("concepts")
                .forEach(each -> found.add(each.path("name").asString() + " "
                        + each.path("instances").asString("?")));
        return found;
    }

    @Test
    void tokenThatMayOnlyRegisterResolvesANameButCannotSearch() {
        String token = send("POST", "/v1/tokens", "{'scopes':['register']}", operator)
                .json()
                .path("token")
                .asString();

        assertThat(concepts("concept=payment&counts=false", token)).containsExactly("payment ?");
        for (String query : List.of("concept=payment", "search=pay&counts=false")) {
            assertThat(web.send(request("/v1/concepts?" + query, token)).status())
                    .as(query)
                    .isEqualTo(403);
        }
    }

    @Test
    void conceptsAreSearchedAndBrowsedWithDistinctInstanceCounts() {
        assertThat(concepts("search=PAY", operator)).containsExactly("payment 2", "wallet-payment 2", "card-payment 1");
        assertThat(concepts("search=money", operator)).containsExactly("payment 2");
        assertThat(concepts("search=bill&counts=false", operator)).containsExactly("payment ?");
        assertThat(concepts("search=shop:ref", operator)).containsExactly("refund 0");
        assertThat(concepts("roots", operator)).containsExactly("payment 2", "shipping 1", "refund 0");
        assertThat(concepts("roots&offered&limit=1", operator)).containsExactly("payment 2");
        assertThat(concepts("parent=shop:payment", operator)).containsExactly("wallet-payment 2", "card-payment 1");
        assertThat(get("/v1/concepts?concept=card-payment")
                        .json()
                        .at("/concepts/0/parents/0")
                        .asString())
                .isEqualTo("https://shop.example/ns#payment");
        for (String bad : List.of("parent=nope", "limit=10001", "search=" + "x".repeat(256))) {
            assertThat(get("/v1/concepts?" + bad).status()).as(bad).isEqualTo(400);
        }
    }

    @Test
    void countsOmitWhatATagPrefixCannotFind() {
        String prefix = tokenLimitedTo("{'tagPrefixes':['https://shop.example/ns#']}");
        assertThat(ids(send("GET", "/v1/matches?concept=payment", "", prefix))).isEmpty();
        assertThat(concepts("concept=payment", prefix)).containsExactly("payment ?");
    }

    @Test
    void substitutesStayWithinATokensLimits() {
        put("urn:gift", "concepts: {voucher: {is-a: 'shop:payment'}}", "");
        try {
            String query = "/v1/query?all=voucher&substitutes";
            assertThat(get(query).json().findValuesAsString("id")).containsExactly("both", "tagged");
            Answer limited = send("GET", query, "", tokenLimitedTo("{'concepts':['urn:gift#voucher']}"));
            assertThat(limited.json().path("total").asInt(-1)).isZero();
        } finally {
            remove("urn:gift");
        }
    }

    @ParameterizedTest
    @CsvSource({"card-payment, both", "shop:payment, both tagged", "shipping, parcels"})
    void sparqlFindsTagsAndServicesByConceptName(String concept, String ids) {
        assertThat(sparql("?x tb:satisfies '" + concept + "' . ?i tb:tag|tb:service ?x"))
                .containsExactly(ids.split(" "));
    }

    @Test
    void sparqlGivesAPersistentInstanceNoLease() {
        assertThat(sparql("?i a tb:Instance FILTER NOT EXISTS { ?i tb:leaseEnds|tb:leaseSeconds ?any }"))
                .containsExactly("db");
    }

    /** Returns the ids of the instances that a graph pattern binds to {@code ?i}. */
    private static List<String> sparql(String pattern) {
        Answer answer = get("/v1/sparql?query="
                + TestingWeb.encoded("PREFIX tb: <https://tagbahn.io/ns#> SELECT DISTINCT ?id { " + pattern
                        + " . ?i tb:id ?id } ORDER BY ?id"));
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        return answer.json().findValuesAsString("value");
    }

    @Test
    void badTaxonomyChangesNothing() {
        Answer answer = put("https://shop.example/ns", SHOP + "  gift: {is-a: paymnt}\n", "");

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.response().body()).contains("line 9", "did you mean 'payment'?");
        assertThat(ids(get("/v1/matches?concept=payment"))).hasSize(2);
    }

    @Test
    void dnsAnswersEachUnambiguousShortNameWithEachInstanceOnce() throws IOException {
        restart(Map.of("dns.listen", "127.0.0.1:0", "access.anonymous", "read"));
        try (TestingDns dns = new TestingDns(node.dnsAddress().orElseThrow())) {
            assertThat(dns.udp("_PayMent._tcp.concept.tagbahn.", Type.SRV).answers())
                    .hasSize(2);
            assertThat(dns.udp("refund.concept.tagbahn.", Type.A).code()).isEqualTo(Rcode.NOERROR);

            put("urn:bank", "prefix: bank\nconcepts: {refund: }", "&force");
            assertThat(dns.udp("refund.concept.tagbahn.", Type.A).code()).isEqualTo(Rcode.NXDOMAIN);
            Answer ambiguous = get("/v1/matches?concept=refund");
            assertThat(ambiguous.status()).isEqualTo(400);
            assertThat(ambiguous.response().body()).contains("concept", "bank:refund", "shop:refund");
        } finally {
            restart(Map.of());
        }
    }

    @Test
    void watchByShortNameFollowsRegistrationsAndOntologies() {
        put("urn:mail", "concepts: {mail: {services: smtp}}", "");
        Answer last = get("/v1/watch?concept=mail");
        assertThat(ids(last)).isEmpty();

        register("smtp", "smtp", 5, "");
        register("push", "push", 6, "");
        last = nextMail(last);
        assertThat(ids(last)).containsExactly("smtp");

        put("urn:mail", "ontology: urn:moved\nconcepts: {mail: {services: push}}", "&force");
        last = nextMail(last);
        assertThat(ids(last)).containsExactly("push");

        remove("urn:mail");
        last = nextMail(last);
        assertThat(ids(last)).containsExactly("push");
        assertThat(last.response().body()).contains("the term 'mail' is no longer a concept");
        assertThat(get("/v1/watch?concept=mail").status()).isEqualTo(400);
    }

    private static Answer nextMail(Answer last) {
        Answer next =
                get("/v1/watch?concept=mail&token=" + last.json().path("token").asString());
        assertThat(next.json().path("changed").asBoolean())
                .as(next.response().body())
                .isTrue();
        return next;
    }

    @Test
    void tokenRevealsOnlyItsConceptAndMayNotRegisterTheNamesUnderIt() {
        String cards = tokenLimitedTo("{'concepts':['https://shop.example/ns#card-payment']}");

        assertThat(ids(send("GET", "/v1/matches?concept=card-payment&mode=any", "", cards)))
                .containsExactly("both");
        assertThat(send("GET", "/v1/matches?concept=payment", "", cards).status())
                .isEqualTo(403);
        assertThat(send("GET", "/v1/watch?concept=shop:payment", "", cards).status())
                .isEqualTo(403);
        assertThat(send("PUT", "/v1/instances/x", "{'service':'adyen','host':'10.0.0.9','port':9}", cards)
                        .status())
                .isEqualTo(403);
        assertThat(concepts("search=pay", cards)).containsExactly("payment ?", "card-payment 1", "wallet-payment ?");
        // This limit covers the query as a literal tag, but not what its expansion finds.
        String literal = tokenLimitedTo("{'tagPrefixes':['shop:']}");
        assertThat(ids(send("GET", "/v1/matches?concept=shop:payment", "", literal)))
                .isEmpty();
    }
}
