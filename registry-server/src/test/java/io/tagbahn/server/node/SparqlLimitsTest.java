// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCluster.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.query.QueryExecution;
import org.apache.jena.query.ResultSetFormatter;
import org.apache.jena.sparql.expr.NodeValue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The SPARQL queries that a node refuses or stops. */
@Tag("extended")
class SparqlLimitsTest extends SparqlFixture {

    private static ServerSocket canary;
    private static final AtomicInteger CALLS_TO_CANARY = new AtomicInteger();

    @BeforeAll
    static void startCanary() throws IOException {
        canary = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread listening = new Thread(
                () -> {
                    while (!canary.isClosed()) {
                        try {
                            canary.accept().close();
                            CALLS_TO_CANARY.incrementAndGet();
                        } catch (IOException e) {
                            return; // closed at the end of the tests
                        }
                    }
                },
                "canary");
        listening.setDaemon(true);
        listening.start();
    }

    @AfterAll
    static void stopCanary() throws IOException {
        canary.close();
    }

    private static void assertRefused(HttpResponse<String> answer, String reason) {
        assertThat(answer.statusCode()).as(answer.body()).isIn(400, 503);
        assertThat(answer.body()).containsIgnoringCase(reason);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "SELECT * { SERVICE <CANARY> { ?s ?p ?o } }|SERVICE",
                "SELECT * { SERVICE SILENT <CANARY> { ?s ?p ?o } }|SERVICE",
                "SELECT * { ?s ?p ?o FILTER EXISTS { SERVICE <CANARY> { ?a ?b ?c } } }|SERVICE",
                "SELECT * { { SELECT * { OPTIONAL { SERVICE <CANARY> { ?s ?p ?o } } } } }|SERVICE",
                "SELECT * FROM <CANARY> { ?s ?p ?o }|remote graphs are not fetched",
                "SELECT * FROM NAMED <CANARY> { GRAPH ?g { ?s ?p ?o } }|remote graphs are not fetched",
                "SELECT * FROM <FILE> { ?s ?p ?o }|remote graphs are not fetched",
                "ASK { FILTER (<java:io.tagbahn.server.node.SparqlLimitsTest$Loaded>(1)) }|not supported",
                "SELECT (<java:io.tagbahn.server.node.SparqlLimitsTest$Loaded>(?o) AS ?x) { ?s ?p ?o }|not supported",
                "SELECT * { ?s ?p ?o } ORDER BY <java:io.tagbahn.server.node.SparqlLimitsTest$Loaded>(?o)|not supported",
                "SELECT (SUM(<java:io.tagbahn.server.node.SparqlLimitsTest$Loaded>(?o)) AS ?x) { ?s ?p ?o }|not supported",
                "SELECT ?x { ?s ?p ?o } GROUP BY (<java:io.tagbahn.server.node.SparqlLimitsTest$Loaded>(?o) AS ?x)|not supported",
                "SELECT * { ?s ?p ?o FILTER NOT EXISTS { FILTER (<java:x.Y>(?o)) } }|not supported",
                "SELECT (<http://jena.apache.org/ARQ/js#eval>(?s) AS ?x) { ?s ?p ?o }|not supported",
                "SELECT (<http://jena.apache.org/ARQ/function#systemProperty>(\"x\") AS ?x) {}|not supported",
                "SELECT (<http://jena.apache.org/ARQ/function/aggregate#stdev>(?o) AS ?x) { ?s ?p ?o }|supported",
                "INSERT DATA { <urn:a> <urn:b> <urn:c> }|read-only",
                "LOAD <CANARY>|read-only",
                "LOAD <FILE>|read-only",
                "SELECT (CALL(<java:x.Y>, 1) AS ?x) {}|line 1, column",
                "SELECT * { LATERAL { ?s ?p ?o } }|line 1, column",
                "JSON { \"a\": ?s } WHERE { ?s ?p ?o }|line 1, column",
                "SELECT * { ?t tb:satisfies ?what }|must be bound",
                "SELECT * { ?t tb:satisfies \"_:b\" }|blank",
            })
    void externalAccessIsRejectedAndMakesNoRequest(String query, String reason) throws IOException {
        Path file = Files.writeString(folder.resolve("private.nt"), "<urn:s> <urn:p> <urn:o> .");
        String url = "http://127.0.0.1:" + canary.getLocalPort() + "/x";
        assertRefused(
                get(query.replace("CANARY", url).replace("FILE", file.toUri().toString())), reason);
        assertThat(CALLS_TO_CANARY).hasValue(0);
        assertThat(LOADED).hasValue(0);
    }

    /** The node runs in this JVM. Jena's cache would keep 10,000 values of any length. */
    @Test
    void valuesOfAQueryDoNotOutliveIt() {
        assertThat(get("ASK { FILTER (STRLEN('a value') > 0) }").statusCode()).isEqualTo(200);

        var term = NodeFactory.createLiteralString("a value");
        assertThat(NodeValue.makeNode(term)).isNotSameAs(NodeValue.makeNode(term));
    }

    private static final AtomicInteger LOADED = new AtomicInteger();

    /** A function that a query would load if class loading were allowed. */
    public static final class Loaded extends org.apache.jena.sparql.function.FunctionBase1 {
        static {
            LOADED.incrementAndGet();
        }

        @Override
        public org.apache.jena.sparql.expr.NodeValue exec(org.apache.jena.sparql.expr.NodeValue value) {
            return value;
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * { ?x <java:io.tagbahn.server.node.SparqlLimitsTest$Loaded> ?y }",
                "PREFIX list: <http://jena.apache.org/ARQ/list#> SELECT * { ?x list:member ?y }",
                "PREFIX apf: <http://jena.apache.org/ARQ/property#> SELECT * { ?x apf:splitIRI (?a ?b) }",
            })
    void propertyFunctionsAreTreatedAsPlainProperties(String query) {
        try (QueryExecution execution = execution(query)) {
            assertThat(ResultSetFormatter.consume(execution.execSelect())).isZero();
        }
        assertThat(LOADED).hasValue(0);
    }

    @Test
    void updatesAreRefusedInEveryForm() {
        assertRefused(
                send(
                        HttpRequest.newBuilder(at("/v1/sparql")).POST(HttpRequest.BodyPublishers.ofString("CLEAR ALL")),
                        "content-type",
                        "application/sparql-update"),
                "SPARQL is read-only");
        assertRefused(
                send(
                        HttpRequest.newBuilder(at("/v1/sparql"))
                                .POST(HttpRequest.BodyPublishers.ofString("update=CLEAR+ALL")),
                        "content-type",
                        "application/x-www-form-urlencoded"),
                "SPARQL is read-only");
    }

    private static String doubled(int times) {
        StringBuilder query = new StringBuilder("SELECT ?v").append(times).append(" { BIND (\"0123456789\" AS ?v0)");
        for (int i = 0; i < times; i++) {
            query.append(" BIND (CONCAT(?v")
                    .append(i)
                    .append(", ?v")
                    .append(i)
                    .append(") AS ?v")
                    .append(i + 1)
                    .append(')');
        }
        return query.append(" }").toString();
    }

    private static String multiplied(int times) {
        return doubled(times).replace("CONCAT(", "(").replace(", ?v", " * ?v").replace("\"0123456789\"", "1234567890");
    }

    @Test
    void valuesDoNotGrowWithoutBounds() {
        assertRefused(post(doubled(40)), "65536 characters");
        assertRefused(post(multiplied(40)), "65536 characters");
        assertRefused(
                post(PREFIXES + "SELECT (REPLACE(?long, \"a\", ?long) AS ?x) { BIND (\"" + "a".repeat(5_000)
                        + "\" AS ?long) }"),
                "65536");
        assertRefused(
                post(PREFIXES + "SELECT (GROUP_CONCAT(?long) AS ?x) { BIND (\"" + "a".repeat(30_000)
                        + "\" AS ?long) ?s ?p ?o . ?s ?q ?r }"),
                "characters in total");
        assertRefused(
                post(PREFIXES + "SELECT ?x { ?i tb:id ?id FILTER EXISTS { BIND (REPLACE(\"" + "a".repeat(5_000)
                        + "\", \"a\", \"" + "b".repeat(5_000) + "\") AS ?x) FILTER (STRLEN(?x) > 5) } }"),
                "65536");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ASK { FILTER (REGEX(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"^(a+)+\\\\1b$\")) }",
                "ASK { FILTER EXISTS { FILTER (REGEX(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"^(a|a|aa)+\\\\1b$\")) } }",
                "SELECT (REPLACE(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"(a|aa)+\\\\1b\", \"\") AS ?x) {}",
                "SELECT (COUNT(*) AS ?n) { ?a ?b ?c . ?d ?e ?f . ?g ?h ?i . FILTER (?a != ?d && ?d != ?g) }",
                "SELECT (COUNT(*) AS ?n) { ?a (!tb:nothing|^!tb:nothing)* ?b . ?c (!tb:nothing|^!tb:nothing)* ?d }",
                "ASK { ?a ?b ?c . ?d ?e ?f . ?g ?h ?i . FILTER (STR(?a) = STR(?d) && STR(?d) = STR(?g) && STR(?a) != STR(?g)) }",
                "SELECT ?s { ?s tb:id ?o } ORDER BY REGEX(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"^(a|a|aa)+\\\\1b$\")",
                "SELECT ?x { ?s tb:id ?o } GROUP BY (REGEX(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"^(a|a|aa)+\\\\1b$\") AS ?x)",
                "SELECT (MAX(REGEX(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"^(a|a|aa)+\\\\1b$\")) AS ?x) { ?s tb:id ?o }",
                "SELECT (COUNT(?s) AS ?x) { ?s tb:id ?o } HAVING (REGEX(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"^(a|a|aa)+\\\\1b$\"))",
            })
    void endlessQueriesTimeOut(String query) {
        // On a busy machine, the deadline can pass while the node reads the registry, before the query has started.
        AtomicReference<HttpResponse<String>> ended = new AtomicReference<>();
        eventually(() -> {
            HttpResponse<String> answer = get(query, "tagbahn-deadline-millis", "700");
            ended.set(answer);
            return answer.statusCode() != 429
                    && !answer.body().contains("not-ready")
                    && !answer.body().contains("TRY_ELSEWHERE");
        });
        assertRefused(requireNonNull(ended.get()), "took longer than");
        assertThat(ask("ASK { ?i tb:id \"c\" }")).isTrue();
    }

    @Test
    void regexRepetitionsThatConsumeNoInputAreRejected() {
        assertThat(ask("ASK { FILTER (REGEX(\"a\", \"(?:(?:){99999}){99999}\")) }"))
                .isFalse();
        assertThat(
                        ask(
                                "ASK { FILTER (REGEX(\"abc\", \"B\", \"i\") && REPLACE(\"abc\", \"(b)\", \"<$1>\") = \"a<b>c\") }"))
                .isTrue();
    }

    @Test
    void replacementIsRefusedWhileItGrows() {
        // Full expansion would reach the missing group, which is only an expression error.
        assertRefused(
                post("SELECT (REPLACE('" + "a".repeat(30_000) + "', '.+', '$0$0$0$9') AS ?x) {}"), "65536 characters");
        assertThat(column("SELECT (REPLACE('abcbd', '(b)(x)?', '$10$2\\\\$') AS ?x) {}"))
                .containsExactly("ab0$cb0$d");
    }

    @Test
    void functionValuesCountTowardsTheMemoryLimit() {
        String rows = "VALUES ?t { '" + "a".repeat(50_000) + "' } VALUES ?n { " + "1 ".repeat(700) + "} ";
        String made = "STRAFTER(?t, SUBSTR('a', ?n))";
        for (String query : List.of(
                "SELECT ?n { " + rows + "BIND (UCASE(?t) AS ?x) } ORDER BY ?n",
                "SELECT (COUNT(*) AS ?c) { " + rows + "} GROUP BY (" + made + ")",
                "SELECT (COUNT(DISTINCT " + made + ") AS ?c) { " + rows + "}",
                "SELECT ?n { " + rows + "FILTER (isBlank(BNODE(" + made + "))) }",
                "SELECT ?n { " + rows + "} ORDER BY CONCAT(" + "STR(?t),".repeat(700) + "'') LIMIT 1")) {
            assertRefused(post(query), "characters in total");
        }
        assertThat(post("SELECT (COUNT(*) AS ?c) { " + rows + "FILTER (!CONTAINS(LCASE(STR(?t)), STR(?n))) }")
                        .body())
                .contains("700");
    }

    @Test
    void memoryForSortingAndDistinctIsBounded() {
        String crossed = "{ ?a tb:id ?b . ?c tb:id ?d . ?e tb:id ?f }";
        for (String query : List.of(
                "SELECT ?a " + crossed + " ORDER BY ?f",
                "SELECT (COUNT(*) AS ?n) { { SELECT DISTINCT * " + crossed + " } }",
                "SELECT (COUNT(DISTINCT *) AS ?n) " + crossed,
                "SELECT ?n { { SELECT ?a ?c ?e (COUNT(*) AS ?n) " + crossed + " GROUP BY ?a ?c ?e } }",
                "SELECT (COUNT(*) AS ?n) { " + crossed + " MINUS " + crossed + " }")) {
            assertThat(get(query).body()).as(query).contains("in memory");
        }
        // A query that retains little may scan many rows.
        assertThat(column("SELECT (COUNT(*) AS ?n) { ?a tb:id ?b . ?c tb:id ?d . ?e tb:zone ?f . ?g tb:zone ?h ."
                        + " ?i tb:state ?j }"))
                .containsExactly("53868");
        assertThat(column("SELECT ?n { { SELECT ?j (COUNT(*) AS ?n) { ?a tb:id ?b . ?c tb:id ?d . ?e tb:zone ?f ."
                        + " ?g tb:zone ?h . ?i tb:state ?j } GROUP BY ?j } }"))
                .containsExactly("53868");
    }

    @Test
    void oversizedResultsAreRejectedWithAHint() {
        assertRefused(get("SELECT * { ?a tb:id ?b . ?c tb:id ?d . ?e tb:state ?f }"), "LIMIT");
        assertRefused(
                get("CONSTRUCT { ?a ?d ?c } { ?a tb:id ?b . ?c tb:id ?f . ?e tb:state ?d . ?e tb:id ?z }"), "LIMIT");
        assertThat(get("SELECT * { ?a tb:id ?b . ?c tb:id ?d . ?e tb:state ?f } LIMIT 4999")
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void deepNestingIsRejected() {
        int depth = 15_000;
        for (String query : List.of(
                "ASK { FILTER (" + "(".repeat(depth) + "1" + ")".repeat(depth) + ") }",
                "ASK " + "{".repeat(depth) + "}".repeat(depth),
                "ASK { ?s " + "(".repeat(depth) + "<urn:p>" + ")*".repeat(depth) + " ?o }",
                "ASK { FILTER (" + "1 = 1 || ".repeat(depth / 2) + "1 = 2) }",
                "ASK { {}" + " UNION {}".repeat(depth / 3) + " }")) {
            HttpResponse<String> answer = post(query);
            assertThat(answer.statusCode())
                    .as(query.substring(0, 40) + answer.body())
                    .isIn(200, 400);
        }
        assertThat(ask("ASK { ?i tb:id \"c\" }")).isTrue();
    }

    /** Jena's optimizer would expand such a path into one pattern for each repetition. */
    @Test
    void pathsWithARepetitionCountAreRefused() {
        assertRefused(post("ASK { ?s <urn:p>{3} ?o }"), "line 1, column");
        assertRefused(post("ASK { ?s <urn:p>{1,3} ?o }"), "line 1, column");
    }

    @Test
    void syntaxErrorsGiveLineAndColumn() {
        assertRefused(get("SELECT * { ?s ?p }"), "line 1, column");
        assertRefused(get("SELECT * { ?s unknown:x ?o }"), "unknown:x");
        assertRefused(send(HttpRequest.newBuilder(at("/v1/sparql"))), "missing");
        assertRefused(send(HttpRequest.newBuilder(uri("query=ASK%7B%7D&query=ASK%7B%7D"))), "got 2 values");
    }
}
