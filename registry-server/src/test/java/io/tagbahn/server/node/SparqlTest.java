// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static io.tagbahn.server.node.TestingCluster.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.thrift.Instance;
import io.tagbahn.thrift.InstanceStatus;
import io.tagbahn.thrift.Locality;
import io.tagbahn.thrift.OntologyInfo;
import io.tagbahn.thrift.RegisterQuery;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.jena.query.QueryExecution;
import org.apache.jena.query.ResultSet;
import org.apache.jena.query.ResultSetFormatter;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.sparql.exec.http.QueryExecutionHTTP;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** SPARQL queries from a stock HTTP client to one node of a three-node cluster. */
@Tag("new-jdk")
class SparqlTest {

    private static final String OBRAS = "http://example.org/obras";
    private static final String EX = OBRAS + "#";
    private static final String PREFIXES = "PREFIX tb: <https://tagbahn.io/ns#> PREFIX : <" + EX + "> "
            + "PREFIX rdfs: <http://www.w3.org/2000/01/rdf-schema#> ";

    @TempDir
    private static Path folder;

    private static TestingCluster cluster = new TestingCluster(Path.of(""), 1, Map.of());
    private static ServerSocket canary;
    private static final AtomicInteger CALLS_TO_CANARY = new AtomicInteger();
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    @BeforeAll
    static void start() throws IOException {
        cluster = new TestingCluster(
                folder,
                1,
                Map.of(
                        "http.listen",
                        "127.0.0.1:0",
                        "sparql.copy-age",
                        "0s",
                        "sparql.rows",
                        "5000",
                        "sparql.rows-held",
                        "20000",
                        // On a busy machine, queries that should hit the memory limit must not time out first.
                        "sparql.time",
                        "1m"));
        cluster.start("n1", "n2", "n3");
        cluster.at("n1").putOntology(OBRAS, caseStudy());
        register(instance("a", "art", "172.17.0.10", 80), "<http://www.w3.org/2002/07/owl#Thing> a <" + EX + "Obra>");
        register(
                instance("b", "books", "172.17.0.11", 80)
                        .setMetadata(Map.of("version", "2.1", "team", "shelf"))
                        .setNamedPorts(Map.of("admin", 9000))
                        .setLocality(new Locality().setZone("z1").setRegion("r1")),
                "<" + EX + "Obra> a <" + EX + "Livro>",
                statement("Livro", "temUmGenero", "Terror"));
        register(
                instance("c", "films", "172.17.0.12", 80).setLocality(new Locality().setZone("z2")),
                statement("Filme", "temUmGenero", "Terror"));
        register(instance("d", "paintings", "172.17.0.13", 80), "<" + EX + "Obra> a <" + EX + "Pintura>");
        for (int i = 0; i < 60; i++) {
            register(instance("x" + i, "many", "10.0.0." + i, 80), "http://example.org/t#" + i);
        }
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

    /** Uses a lease longer than any test, because the tests send no heartbeats. */
    private static void register(Instance instance, String... tags) {
        cluster.at("n1").register(new RegisterQuery(instance, List.of(tags)).setLeaseMillis(3_600_000));
    }

    @AfterAll
    static void stop() throws IOException {
        canary.close();
        cluster.close();
    }

    private static String statement(String s, String p, String o) {
        return "<" + EX + s + "> <" + EX + p + "> <" + EX + o + ">";
    }

    private static String caseStudy() throws IOException {
        try (InputStream in = OntologyInfo.class.getResourceAsStream("/io/tagbahn/casestudy/obras.ttl")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static QueryExecution execution(String query) {
        return QueryExecutionHTTP.create()
                .endpoint(at("/v1/sparql").toString())
                .httpClient(CLIENT)
                .queryString(PREFIXES + query)
                .build();
    }

    /** The values of the first variable, as strings. */
    private static List<String> column(String query) {
        try (QueryExecution execution = execution(query)) {
            List<String> values = new ArrayList<>();
            ResultSet rows = execution.execSelect();
            String variable = rows.getResultVars().get(0);
            rows.forEachRemaining(row -> values.add(
                    row.get(variable).isLiteral()
                            ? row.getLiteral(variable).getLexicalForm()
                            : row.get(variable).toString()));
            return values;
        }
    }

    private static boolean ask(String query) {
        try (QueryExecution execution = execution(query)) {
            return execution.execAsk();
        }
    }

    @Test
    void caseDoesNotDependOnTheLocale() {
        Locale usual = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("tr"));
        try {
            assertThat(
                            ask(
                                    "ASK { VALUES ?t { 'TITLE' } FILTER (LCASE(?t) = 'title' && UCASE('title'@en) = 'TITLE'@en) }"))
                    .isTrue();
        } finally {
            Locale.setDefault(usual);
        }
    }

    private static HttpResponse<String> get(String query, String... headers) {
        return send(
                HttpRequest.newBuilder(uri("query=" + URLEncoder.encode(PREFIXES + query, StandardCharsets.UTF_8))),
                headers);
    }

    private static URI at(String path) {
        return URI.create("http://127.0.0.1:"
                + cluster.node("n2").httpAddress().orElseThrow().getPort() + path);
    }

    private static URI uri(String parameters) {
        return at("/v1/sparql?" + parameters);
    }

    private static HttpResponse<String> post(String query) {
        return send(
                HttpRequest.newBuilder(at("/v1/sparql")).POST(HttpRequest.BodyPublishers.ofString(query)),
                "content-type",
                "application/sparql-query; charset=utf-8");
    }

    private static HttpResponse<String> send(HttpRequest.Builder request, String... headers) {
        try {
            HttpRequest.Builder all = headers.length == 0 ? request : request.headers(headers);
            return CLIENT.send(all.timeout(Duration.ofSeconds(90)).build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    // ------------------------------------------------------------ results

    @Test
    void caseStudyMatchesTheRegistrysOwnResult() {
        assertThat(column("SELECT ?host { ?i tb:tag ?tag ; tb:host ?host . ?tag tb:satisfies \""
                        + statement("Obra", "temUmGenero", "Terror") + "\" } ORDER BY ?host"))
                .containsExactly("172.17.0.11", "172.17.0.12");
        assertThat(column("SELECT ?s { ?tag tb:satisfies \"" + EX + "Obra\" ; tb:spelling ?s }"))
                .hasSize(3)
                .allMatch(tag -> tag.contains("22-rdf-syntax-ns#type"));
    }

    @Test
    void caseStudyIsAnsweredTermByTermAsWell() {
        assertThat(column("SELECT ?host { ?i tb:tag ?tag ; tb:host ?host ."
                        + " ?tag tb:subject/tb:answersFor :Obra ; tb:predicate/tb:answersFor :temUmGenero ;"
                        + " tb:object/tb:answersFor :Terror } ORDER BY ?host"))
                .containsExactly("172.17.0.11", "172.17.0.12");
        assertThat(ask("ASK { :Livro tb:answersFor :Obra . FILTER NOT EXISTS { :Obra tb:answersFor :Livro } }"))
                .isTrue();
    }

    @Test
    void tagsAreDescribedAndNeverAsserted() {
        assertThat(ask("ASK { ?t tb:subject :Filme ; tb:predicate :temUmGenero ; tb:object :Terror }"))
                .isTrue();
        assertThat(ask("ASK { { :Filme :temUmGenero :Terror } UNION { :Obra a :Livro } }"))
                .isFalse();
    }

    @Test
    void instancesExposeAllRegisteredData() {
        assertThat(
                        column(
                                "SELECT ?id { ?i tb:id ?id ; tb:service/tb:name \"books\" ; tb:serviceName \"books\" ;"
                                        + " tb:host \"172.17.0.11\" ; tb:port 80 ; tb:zone \"z1\" ; tb:region \"r1\" ; tb:weight 100 ;"
                                        + " tb:status tb:Up ; tb:metadata [ tb:key \"version\" ; tb:value \"2.1\" ] ;"
                                        + " tb:namedPort [ tb:name \"admin\" ; tb:port 9000 ] ; tb:generation ?g ;"
                                        + " tb:leaseSeconds ?lease ; tb:leaseEnds ?ends . FILTER (?g > 0 && ?lease > 1 && ?ends > NOW()) }"))
                .containsExactly("b");
        assertThat(column("SELECT (COUNT(*) AS ?n) { ?i a tb:Instance }")).containsExactly("64");
        assertThat(column("SELECT ?n { { SELECT ?s (COUNT(?i) AS ?n) { ?i tb:service ?s } GROUP BY ?s }"
                        + " ?s tb:name \"many\" }"))
                .containsExactly("60");
    }

    @Test
    void statusOverrideIsExposedWithItsReason() {
        cluster.at("n3").setStatus("d", InstanceStatus.DRAINING, "new disk");
        assertThat(column("SELECT ?why { ?i tb:id \"d\" ; tb:status tb:Draining ; tb:ownStatus tb:Up ;"
                        + " tb:operatorStatus tb:Draining ; tb:operatorReason ?why }"))
                .containsExactly("new disk");
        cluster.at("n3").setStatus("d", InstanceStatus.UP, "");
        assertThat(ask("ASK { ?i tb:id \"d\" ; tb:operatorStatus ?said }")).isFalse();
    }

    @Test
    void membersAndTheRegistryAreDescribed() {
        assertThat(column("SELECT ?id { ?m a tb:Member ; tb:id ?id ; tb:state tb:Alive ; tb:share ?share ."
                        + " FILTER (?share > 0) } ORDER BY ?id"))
                .containsExactly("n1", "n2", "n3");
        assertThat(ask("ASK { <urn:tagbahn:registry> tb:readAt ?at ; tb:degraded false ; tb:ontologyVersion ?v }"))
                .isTrue();
    }

    @Test
    void ontologiesAreGraphsOfTheirOwn() {
        assertThat(column("SELECT ?c { GRAPH <" + OBRAS + "> { ?c rdfs:subClassOf+ :Obra } } ORDER BY ?c"))
                .containsExactly(EX + "Filme", EX + "Livro", EX + "Pintura");
        assertThat(column("SELECT ?g { ?g a tb:Ontology . GRAPH ?g { :Livro rdfs:subClassOf :Obra } }"))
                .containsExactly(OBRAS);
        assertThat(column("SELECT ?l FROM <" + OBRAS + "> { :Livro rdfs:label ?l . FILTER (LANG(?l) = \"en\") }"))
                .containsExactly("Book");
        assertThat(get("SELECT * { ?s ?p ?o } LIMIT 1").body()).doesNotContain("subClassOf");
        String both = "&default-graph-uri=urn:x-arq:DefaultGraph&default-graph-uri="
                + URLEncoder.encode(OBRAS, StandardCharsets.UTF_8);
        assertThat(send(HttpRequest.newBuilder(uri("query="
                                + URLEncoder.encode(
                                        PREFIXES + "ASK { ?t tb:subject ?s . ?s rdfs:subClassOf :Obra }",
                                        StandardCharsets.UTF_8)
                                + both)))
                        .body())
                .contains("true");
    }

    @Test
    void vocabularyDefinesEveryPredicateAndClassInUse() throws Exception {
        Model vocabulary = org.apache.jena.rdf.model.ModelFactory.createDefaultModel();
        String text = send(HttpRequest.newBuilder(at("/v1/vocabulary"))).body();
        vocabulary.read(new java.io.StringReader(text), null, "TURTLE");
        List<String> used = column("SELECT DISTINCT ?t { { ?s ?t ?o } UNION { ?s a ?t }"
                + " UNION { VALUES ?p { tb:status tb:ownStatus tb:state } ?s ?p ?t } }");
        assertThat(used).hasSizeGreaterThan(30);
        for (String term : used) {
            assertThat(term.endsWith("#type")
                            || vocabulary.getResource(term).listProperties().hasNext())
                    .as(term)
                    .isTrue();
        }
        assertThat(text).isEqualTo(java.nio.file.Files.readString(Path.of("../docs/vocabulary.ttl")));
    }

    // ------------------------------------------------------------ formats

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "*/*|application/sparql-results+json|\"c\"",
                "application/sparql-results+xml|application/sparql-results+xml|<literal>c</literal>",
                "text/csv|text/csv; charset=utf-8|id",
                "text/tab-separated-values|text/tab-separated-values; charset=utf-8|?id",
                "text/html, application/xml;q=0.9, */*;q=0.1|application/sparql-results+xml|<literal>c</literal>",
                "text/csv;q=0.2, application/json;q=0.9|application/sparql-results+json|\"c\"",
            })
    void tablesUseTheRequestedFormat(String accept, String type, String content) {
        HttpResponse<String> answer = get("SELECT ?id { ?i tb:id ?id ; tb:host \"172.17.0.12\" }", "accept", accept);
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.headers().firstValue("content-type")).contains(type);
        assertThat(answer.body()).contains(content);
        assertThat(answer.headers().firstValueAsLong("tagbahn-age-millis").orElse(-1))
                .isBetween(0L, 5_000L);
    }

    @ParameterizedTest
    @CsvSource({
        "*/*, text/turtle; charset=utf-8",
        "application/n-triples, application/n-triples",
        "application/rdf+xml, application/rdf+xml"
    })
    void graphsUseTheRequestedFormat(String accept, String type) {
        HttpResponse<String> answer = get("CONSTRUCT { ?i :at ?h } { ?i tb:host ?h ; tb:id \"c\" }", "accept", accept);
        assertThat(answer.headers().firstValue("content-type")).contains(type);
        assertThat(answer.body()).contains("172.17.0.12").contains("at");
    }

    @Test
    void constructAndDescribeAreReadByTheStockClient() {
        try (QueryExecution execution = execution("DESCRIBE ?i { ?i tb:id \"c\" }")) {
            Model model = execution.execDescribe();
            assertThat(model.size()).isGreaterThan(12);
        }
        try (QueryExecution execution = execution("CONSTRUCT WHERE { ?i tb:zone ?z }")) {
            assertThat(execution.execConstruct().size()).isEqualTo(2);
        }
    }

    @Test
    void unsupportedFormatIsRejected() {
        assertThat(get("ASK {}", "accept", "image/png").statusCode()).isEqualTo(406);
        assertThat(get("ASK {}", "accept", "text/turtle").statusCode()).isEqualTo(406);
        assertThat(get("ASK {}", "accept", "*/*;q=0").statusCode()).isEqualTo(406);
    }

    @Test
    void queriesMayBePostedAsFormsOrDirectly() {
        String query = "ASK { ?i <https://tagbahn.io/ns#id> \"c\" }";
        assertThat(post(query).body()).contains("true");
        assertThat(send(
                                HttpRequest.newBuilder(at("/v1/sparql"))
                                        .POST(HttpRequest.BodyPublishers.ofString(
                                                "query=" + URLEncoder.encode(query, StandardCharsets.UTF_8))),
                                "content-type",
                                "application/x-www-form-urlencoded")
                        .body())
                .contains("true");
        assertThat(send(
                                HttpRequest.newBuilder(at("/v1/sparql"))
                                        .POST(HttpRequest.BodyPublishers.ofString(query)),
                                "content-type",
                                "text/plain")
                        .statusCode())
                .isEqualTo(415);
        assertThat(send(HttpRequest.newBuilder(at("/v1/sparql")).DELETE()).statusCode())
                .isEqualTo(405);
    }

    // ------------------------------------------------------------ rejected queries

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
                "ASK { FILTER (<java:io.tagbahn.server.node.SparqlTest$Loaded>(1)) }|not supported",
                "SELECT (<java:io.tagbahn.server.node.SparqlTest$Loaded>(?o) AS ?x) { ?s ?p ?o }|not supported",
                "SELECT * { ?s ?p ?o } ORDER BY <java:io.tagbahn.server.node.SparqlTest$Loaded>(?o)|not supported",
                "SELECT (SUM(<java:io.tagbahn.server.node.SparqlTest$Loaded>(?o)) AS ?x) { ?s ?p ?o }|not supported",
                "SELECT ?x { ?s ?p ?o } GROUP BY (<java:io.tagbahn.server.node.SparqlTest$Loaded>(?o) AS ?x)|not supported",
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
                "SELECT * { ?x <java:io.tagbahn.server.node.SparqlTest$Loaded> ?y }",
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

    @Tag("slow")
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

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ASK { FILTER (REGEX(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"^(a+)+\\\\1b$\")) }",
                "ASK { FILTER EXISTS { FILTER (REGEX(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"^(a|a|aa)+\\\\1b$\")) } }",
                "SELECT (REPLACE(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"(a|aa)+\\\\1b\", \"\") AS ?x) {}",
                "SELECT (COUNT(*) AS ?n) { ?a ?b ?c . ?d ?e ?f . ?g ?h ?i . FILTER (?a != ?d && ?d != ?g) }",
                "SELECT (COUNT(*) AS ?n) { ?a (!tb:nothing|^!tb:nothing)* ?b . ?c (!tb:nothing|^!tb:nothing)* ?d }",
                "ASK { ?a ?b ?c . ?d ?e ?f . ?g ?h ?i . FILTER (?a = ?d && ?d = ?g && ?a != ?g) }",
                "SELECT ?s { ?s tb:id ?o } ORDER BY REGEX(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"^(a|a|aa)+\\\\1b$\")",
                "SELECT ?x { ?s tb:id ?o } GROUP BY (REGEX(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"^(a|a|aa)+\\\\1b$\") AS ?x)",
                "SELECT (MAX(REGEX(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"^(a|a|aa)+\\\\1b$\")) AS ?x) { ?s tb:id ?o }",
                "SELECT (COUNT(?s) AS ?x) { ?s tb:id ?o } HAVING (REGEX(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\", \"^(a|a|aa)+\\\\1b$\"))",
            })
    void endlessQueriesTimeOut(String query) {
        // On a busy machine, reading the registry may take longer than this.
        AtomicReference<HttpResponse<String>> ended = new AtomicReference<>();
        eventually(() -> {
            HttpResponse<String> answer = get(query, "tagbahn-deadline-millis", "700");
            ended.set(answer);
            return answer.statusCode() != 429 && !answer.body().contains("not-ready");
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

    @Tag("slow")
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
    @Tag("slow")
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
