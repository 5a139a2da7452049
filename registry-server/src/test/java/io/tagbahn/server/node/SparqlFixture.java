// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;

import io.tagbahn.thrift.Instance;
import io.tagbahn.thrift.Locality;
import io.tagbahn.thrift.OntologyInfo;
import io.tagbahn.thrift.RegisterQuery;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.jena.query.QueryExecution;
import org.apache.jena.query.ResultSet;
import org.apache.jena.sparql.exec.http.QueryExecutionHTTP;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes that hold the case study, and a stock SPARQL client for one of them. */
abstract class SparqlFixture {

    static final String OBRAS = "http://example.org/obras";
    static final String EX = OBRAS + "#";
    static final String PREFIXES = "PREFIX tb: <https://tagbahn.io/ns#> PREFIX : <" + EX + "> "
            + "PREFIX rdfs: <http://www.w3.org/2000/01/rdf-schema#> ";

    @TempDir
    static Path folder;

    static TestingCluster cluster = new TestingCluster(Path.of(""), 1, Map.of());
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
    }

    /** Uses a lease longer than any test, because the tests send no heartbeats. */
    private static void register(Instance instance, String... tags) {
        cluster.at("n1").register(new RegisterQuery(instance, List.of(tags)).setLeaseMillis(3_600_000));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static String statement(String s, String p, String o) {
        return "<" + EX + s + "> <" + EX + p + "> <" + EX + o + ">";
    }

    private static String caseStudy() throws IOException {
        try (InputStream in = OntologyInfo.class.getResourceAsStream("/io/tagbahn/casestudy/obras.ttl")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    static QueryExecution execution(String query) {
        return QueryExecutionHTTP.create()
                .endpoint(at("/v1/sparql").toString())
                .httpClient(CLIENT)
                .queryString(PREFIXES + query)
                .build();
    }

    /** The values of the first variable, as strings. */
    static List<String> column(String query) {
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

    static boolean ask(String query) {
        try (QueryExecution execution = execution(query)) {
            return execution.execAsk();
        }
    }

    static HttpResponse<String> get(String query, String... headers) {
        return send(
                HttpRequest.newBuilder(uri("query=" + URLEncoder.encode(PREFIXES + query, StandardCharsets.UTF_8))),
                headers);
    }

    static URI at(String path) {
        return URI.create("http://127.0.0.1:"
                + cluster.node("n2").httpAddress().orElseThrow().getPort() + path);
    }

    static URI uri(String parameters) {
        return at("/v1/sparql?" + parameters);
    }

    static HttpResponse<String> post(String query) {
        return send(
                HttpRequest.newBuilder(at("/v1/sparql")).POST(HttpRequest.BodyPublishers.ofString(query)),
                "content-type",
                "application/sparql-query; charset=utf-8");
    }

    static HttpResponse<String> send(HttpRequest.Builder request, String... headers) {
        try {
            HttpRequest.Builder all = headers.length == 0 ? request : request.headers(headers);
            return CLIENT.send(all.timeout(Duration.ofSeconds(90)).build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
