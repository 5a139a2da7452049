// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.thrift.InstanceStatus;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.apache.jena.query.QueryExecution;
import org.apache.jena.rdf.model.Model;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** SPARQL queries from a stock HTTP client to one node of a three-node cluster. */
class SparqlTest extends SparqlFixture {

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
    void selectorIsToldThatDescriptionsAreNotAsserted() {
        var response = post(PREFIXES + "SELECT ?provider { ?provider :temUmGenero ?genre } ORDER BY ?genre LIMIT 1");

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("descriptions are not asserted", "tagbahn discover --sparql FILE");
    }

    @Test
    void reportMayNameAVariableProviderAndFindNothing() {
        assertThat(column("SELECT ?provider { ?tag tb:subject ?provider ; tb:object :Nothing }"))
                .isEmpty();
        assertThat(column("SELECT ?provider { GRAPH ?ontology { ?provider a :Nothing } }"))
                .isEmpty();
        assertThat(column("SELECT ?provider FROM <" + OBRAS + "> { ?provider a :Nothing }"))
                .isEmpty();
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
    void rdfXmlHasEveryIriThatATagMayBe() {
        HttpResponse<String> answer =
                get("CONSTRUCT { <urn:shop> tb:tag <HTTP://e.org:80/> } {}", "accept", "application/rdf+xml");
        assertThat(answer.body()).contains("\"urn:shop\"", "\"HTTP://e.org:80/\"");
    }

    @Test
    void invalidLanguageTagLeavesItsVariableUnbound() {
        HttpResponse<String> answer = get(
                "SELECT (STRLANG('a', ?tag) AS ?x) { VALUES ?tag { 'en GB' 'de' } }",
                "accept",
                "text/tab-separated-values");
        assertThat(answer.body().lines()).containsExactly("?x", "", "\"a\"@de");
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
}
