// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingWeb.encoded;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.thrift.Locality;
import io.tagbahn.thrift.RegisterQuery;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xml.sax.InputSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Ordinary mistakes and awkward text, sent to the HTTP API and the SPARQL endpoint. */
@Tag("extended")
final class HttpInputTest {

    @TempDir
    private static Path folder;

    private static Node node;
    private static TestingWeb web;

    @BeforeAll
    static void start() {
        node = TestNodes.start(folder, Map.of("sparql.copy-age", "0s"));
        web = new TestingWeb(node.httpAddress().orElseThrow());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Answer register(String id, String service, String more) {
        return web.put("/v1/instances/" + id, "{'service':'" + service + "','port':80," + more + "}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'host':'h','leaseMillis':30|lease|requested 30 ms",
                "'host':'h','leaseMillis':9000000000000|lease|longest",
                "'host':'h','tags':['schema:Book schema:genre schema:Horror']|schema:Book schema:genre schema:Horror|plain name",
                "'host':'h','tags':['shop:b a shop:Book']|shop:b a shop:Book|plain name",
                "'host':'h','tags':['schema:Book']|schema:Book|full IRI"
            })
    void doubtfulRegistrationIsAcceptedWithAWarning(String fields, String subject, String message) {
        JsonNode warnings = register("doubtful", "doubtful", fields).json().get("warnings");

        assertThat(warnings).hasSize(1);
        assertThat(warnings.at("/0/tag").asString()).isEqualTo(subject);
        assertThat(warnings.at("/0/message").asString()).contains(message);
    }

    @Test
    void ordinaryRegistrationHasNoWarning() {
        String fields = "'host':'127.0.0.1','leaseMillis':60000,'tags':['env:prod','books and films','note: new']";

        assertThat(register("ordinary", "ordinary", fields).json().get("warnings"))
                .isEmpty();
    }

    @Test
    void emptyPlaceIsAbsentOverHttpAndThrift() {
        register("placed-1", "placed", "'host':'h','locality':{'node':'','zone':'','region':'eu'}");
        try (TestingCaller caller = new TestingCaller(node.address())) {
            caller.register(new RegisterQuery(
                    TestingCaller.instance("placed-2", "placed", "h", 80)
                            .setLocality(new Locality().setNode("").setZone("").setRegion("eu")),
                    List.of()));
        }

        JsonNode found = web.get("/v1/services/placed/instances?zone=&node=&status=&near=zone=")
                .json();

        assertThat(found.findValues("locality"))
                .hasSize(2)
                .allMatch(each -> each.toString().equals("{\"region\":\"eu\"}"));
    }

    @ParameterizedTest
    @CsvSource({
        "http://a,without a scheme",
        "a:8080,include a port",
        "[::1]:80,include a port",
        "10.0.0.1/24,prefix length"
    })
    void hostErrorNamesThePartToRemove(String host, String advice) {
        JsonNode problem = register("hosted", "hosted", "'host':'" + host + "'").json();

        assertThat(problem.get("field").asString()).isEqualTo("host");
        assertThat(problem.get("detail").asString()).contains(advice);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/v1/services/|try /v1/services",
                "/v1/services/books|try /v1/services/books/instances",
                "/services|try /v1/services",
                "/registry/v1/Status|try /v1/status",
                "/v1/instance/a|try /v1/instances/a",
                "/health|try /health/live or /health/ready",
                "/healthz|try /health/live or /health/ready",
                "/v1/metrics|try /metrics",
                "/ui|try /ui/",
                "/v1/instances/a/b/lease|/v1/instances/-/lease?id={id}",
                "/v1/ontologies/https:/shop.example/ns|/v1/ontologies/-?iri={iri}",
                "/v1/kv/a|see /v1/openapi.json for all paths"
            })
    void unknownPathNamesTheNearestOne(String path, String advice) {
        Answer answer = web.get(path);

        assertThat(answer.problem()).isEqualTo("no-such-path");
        assertThat(answer.json().get("detail").asString()).endsWith(advice);
    }

    @Test
    void wrongContentTypeNamesTheHeaderToSend() {
        Answer answer = web.send(web.request("/v1/instances")
                .header("content-type", "application/x-www-form-urlencoded")
                .POST(TestingWeb.body("{}")));

        assertThat(answer.status()).isEqualTo(415);
        assertThat(answer.json().get("detail").asString()).contains("'Content-Type: application/json'");
    }

    @Test
    void modeMayBeSpeltWithAZ() {
        register("spelt", "spelt", "'host':'h','tags':['urn:x:Card']");

        assertThat(web.get("/v1/matches?concept=urn:x:Card&mode=specialize")
                        .json()
                        .findValuesAsString("id"))
                .containsExactly("spelt");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/services/till/instances?",
                "/v1/services/till/instances?tag=cash&",
                "/v1/lookups?tag=cash&",
                "/v1/lookups?tag=till&",
                "/v1/sd?service=till&",
                "/v1/sd?tag=cash&",
                "/v1/sd?metadata.shop=1&"
            })
    void statusFilterFindsInstancesThatAreNotUp(String path) {
        String fields = "'host':'h','tags':['cash'],'metadata':{'shop':'1'}";
        register("till-1", "till", fields);
        register("till-2", "till", fields + ",'status':'draining'");
        register("till-3", "till", fields);
        register("other-3", "other", "'host':'h','status':'out-of-service'");
        web.put("/v1/instances/till-3/status", "{'status':'out-of-service'}");
        String id = path.startsWith("/v1/sd") ? "__meta_tagbahn_id" : "id";

        Map.of("", "till-1", "up", "till-1", "draining", "till-2", "out-of-service", "till-3")
                .forEach((status, expected) -> assertThat(
                                web.get(path + "status=" + status).json().findValuesAsString(id))
                        .containsExactly(expected));
    }

    // ------------------------------------------------------------ SPARQL

    private static Answer sparql(String query, String accept) {
        return web.send(web.request("/v1/sparql?query=" + encoded(query)).header("accept", accept));
    }

    /** Returns the result for an instance's only metadata value, which is given as the content of a JSON string. */
    private static String metadataAs(String accept, String value) {
        register("text", "text", "'host':'h','metadata':{'k':'" + value + "'}");
        String form = accept.equals("application/rdf+xml") ? "CONSTRUCT { <urn:x:s> tb:value ?v }" : "SELECT ?v";
        Answer answer = sparql(
                "PREFIX tb: <https://tagbahn.io/ns#> " + form + " { ?i tb:id 'text' ; tb:metadata/tb:value ?v }",
                accept);
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        return answer.response().body();
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/sparql-results+xml", "application/rdf+xml"})
    void xmlIsWellFormedWhateverTheMetadata(String accept) throws Exception {
        String xml = metadataAs(accept, "a\\u0001\\u0000\\uffff<&]]>\\r\\n\\ud83d\\ude00z");

        String text = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(xml)))
                .getDocumentElement()
                .getTextContent();
        assertThat(text.strip()).isEqualTo("a\ufffd\ufffd\ufffd<&]]>\r\n\ud83d\ude00z");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "=1+1|'=1+1|\"'=1+1\"",
                "@SUM(A1)|'@SUM(A1)|\"'@SUM(A1)\"",
                "-2+3|'-2+3|\"'-2+3\"",
                "-2.5|-2.5|\"-2.5\"",
                "a,\\\"b|\"a,\"\"b\"|\"a,\\\"b\"",
                "a\\u001b[2J|a\ufffd[2J|\"a\\uFFFD[2J\""
            })
    void tablesHoldNoFormulaOrControlSequence(String value, String csv, String tsv) {
        assertThat(metadataAs("text/csv", value).lines()).containsExactly("v", csv);
        assertThat(metadataAs("text/tab-separated-values", value).lines()).containsExactly("?v", tsv);
    }

    @Test
    void jsonKeepsTextExactly() throws IOException {
        String json = metadataAs("application/json", "=a\\u0001\\\"\\u2028");

        assertThat(new ObjectMapper()
                        .readTree(json)
                        .at("/results/bindings/0/v/value")
                        .asString())
                .isEqualTo("=a\u0001\"\u2028");
        Answer refused = web.send(
                web.request("/v1/sparql").header("content-type", "a\t\"b").POST(TestingWeb.body("")));
        assertThat(refused.json().get("status").asInt()).isEqualTo(415);
    }

    @Test
    void looseAcceptHeadersAndEmptyFormFieldsAreUnderstood() {
        assertThat(sparql("ASK {}", "text/html, image/gif, *; q=.2, */*; q=.2")
                        .json()
                        .get("boolean")
                        .asBoolean())
                .isTrue();
        assertThat(sparql("ASK {}", "text/csv;q=.9, application/json;q=0.12345").header("content-type"))
                .startsWith("text/csv");
        assertThat(sparql("ASK {}", "*/*;q=.0").status()).isEqualTo(406);
        assertThat(web.get("/v1/sparql?query=ASK%7B%7D&default-graph-uri=&named-graph-uri=&update=")
                        .status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "SELECT * { ?s ?p }|line 1, column 18: unexpected '}'",
                "SELECT * { ?s ?p ?o|the query is incomplete",
                "SELEKT * {}|unknown word",
                "SELECT * { ?s tb:id ?o }|line 1, column 15: the prefix of tb:id is not declared",
                "DROP ALL|read-only",
                "SELECT ?s (COUNT(*) AS ?n) { ?s ?p ?o }|?s",
                "SELECT * { FILTER REGEX('a', '(') }|invalid regular expression",
                "SELECT * { FILTER REGEX('a', 'a', 'z') }|flag",
                "SELECT * { ?s ?p '\\uZZZZ' }|line 1",
                "SELECT * {} LIMIT 99999999999999999999|99999999999999999999",
                "CONSTRUCT { <urn:x:a> <urn:x:1> 1 } {}|ask for text/turtle"
            })
    void queryErrorIsInTheUsersTerms(String query, String advice) {
        Answer answer = sparql(query, "application/rdf+xml, application/json");

        assertThat(answer.status()).as(answer.response().body()).isEqualTo(400);
        assertThat(answer.json().get("detail").asString())
                .contains(advice)
                .doesNotContain("Exception", "java.", "Encountered", "expecting");
    }
}
