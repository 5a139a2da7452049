// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.node.TestingWeb.Answer;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node refuses to convert a description if callers would miss the provider for lack of one of its axioms. */
final class LeftOutAxiomsTest {

    private static final String PREFIXES = """
            PREFIX : <urn:shop:>
            PREFIX rdfs: <http://www.w3.org/2000/01/rdf-schema#>
            PREFIX owl: <http://www.w3.org/2002/07/owl#>
            PREFIX skos: <http://www.w3.org/2004/02/skos/core#>
            """;
    private static final String ONTOLOGY = """
            :visa rdfs:subClassOf :card . :card skos:broader :payment . :payment owl:equivalentClass :billing .
            :eur a :currency . :fee rdfs:subPropertyOf :price . :accepts owl:inverseOf :acceptedBy .
            :visa rdfs:subClassOf <https://schema.org/Service> .
            """;

    private static TestingWeb web;

    @BeforeAll
    static void start() {
        web = new TestingWeb(TestNodes.start(Map.of("http.listen", "127.0.0.1:0"))
                .httpAddress()
                .orElseThrow());
        Answer stored = web.send(web.request("/v1/ontologies/urn:shop")
                .header("content-type", "text/turtle")
                .PUT(TestingWeb.body(PREFIXES + ONTOLOGY)));
        assertThat(stored.status()).isBetween(200, 201);
    }

    private static Answer convert(String turtle) {
        return web.send(web.request("/v1/tags?provider=:acme")
                .header("content-type", "text/turtle")
                .POST(TestingWeb.body(PREFIXES + turtle)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            :acme a :mine . :mine rdfs:subClassOf :payment .                        | subClassOf> <urn:shop:payment>
            :acme a :mine . :mine rdfs:subClassOf :unknown .                        | subClassOf> <urn:shop:unknown>
            :acme a :mine . :payment skos:narrower :mine .                          | narrower> <urn:shop:mine>
            :acme a :mine . :payment owl:equivalentClass :mine .                    | equivalentClass> <urn:shop:mine>
            :acme a :visa . :card rdfs:subClassOf :secure .                         | subClassOf> <urn:shop:secure>
            :acme a :card . :card owl:sameAs :visa .                                | sameAs> <urn:shop:visa>
            :acme a :mine . :payment owl:unionOf (:mine :other) .                   | unionOf> <urn:shop:mine>
            :acme a :mine . :mine rdfs:subClassOf [ owl:intersectionOf (:card) ] .  | intersectionOf> <urn:shop:card>
            :acme a :visa ; :offers [ a :mine ] . :mine rdfs:subClassOf :visa .     | subClassOf> <urn:shop:visa>
            :acme a :visa ; :cost 1 . :cost rdfs:subPropertyOf :fee .               | subPropertyOf> <urn:shop:fee>
            :acme a :visa ; :takes :eur . :takenBy owl:inverseOf :takes .           | inverseOf> <urn:shop:takes>
            :acme a :visa ; :peer :giro . :peer a owl:SymmetricProperty .           | SymmetricProperty>
            :acme a <#mine> . <#mine> rdfs:subClassOf :payment .                    | absolute IRI
            :acme a :mine, [ rdfs:subClassOf :payment ] .                           | absolute IRI
            """)
    void axiomThatWouldAddAMatchIsRefused(String turtle, String shown) {
        Answer answer = convert(turtle);

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().get("detail").asString())
                .contains(shown, "upload it in an ontology")
                .doesNotContain(".invalid");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // The ontology says the same.
                ":acme a :visa . :visa rdfs:subClassOf :card, :billing .",
                ":acme a :visa . :visa rdfs:subClassOf <http://schema.org/Service> .",
                ":acme a :payment . :billing owl:sameAs :payment .",
                ":acme a :visa . :payment owl:unionOf (:visa :other) .",
                ":acme a :visa ; :fee 1 . :fee rdfs:subPropertyOf :price .",
                ":acme a :visa ; :accepts :eur . :acceptedBy owl:inverseOf :accepts . :eur skos:broader :currency .",
                // Matching ignores these.
                ":acme a :mine . <> a owl:Ontology ; owl:imports <urn:shop> . :mine a owl:Class ; rdfs:label \"Mine\" .",
                ":acme a :mine ; :cost 1 . :cost a owl:DatatypeProperty ; rdfs:domain :payment ; rdfs:range :number .",
                ":acme a :mine . :mine rdfs:subClassOf owl:Thing, skos:Concept, :mine ; owl:disjointWith :card .",
                ":acme a :mine . :mine rdfs:subClassOf [ a owl:Restriction ; owl:onProperty :fee ; owl:hasValue :eur ] .",
                ":acme a :mine . :mine rdfs:subClassOf [ owl:unionOf (:card :other) ] ; skos:closeMatch :card .",
                ":acme a :mine . owl:Thing rdfs:subClassOf :payment .",
                // These are about values.
                ":acme a :visa ; :owner :corp . :corp a :company ; owl:sameAs <http://www.wikidata.org/entity/Q1> .",
                ":acme a :visa ; :accepts :eur . :eur owl:sameAs <http://dbpedia.org/resource/Euro> .",
                ":acme a :visa ; :region :de . :de skos:broader :eu .",
                // These add no match to the description's tags.
                ":acme a :mine, :card . :mine rdfs:subClassOf :payment .",
                ":acme a :mine . :other rdfs:subClassOf :payment ; rdfs:label \"Other\" .",
                ":acme a :visa ; owl:sameAs <https://acme.example/> ; :offers [ :by :acme ] .",
                ":acme a :visa ; :contact <#me> . <#me> owl:sameAs <https://acme.example/me> ."
            })
    void otherAxiomsAreOnlyLeftOut(String turtle) {
        Answer answer = convert(turtle);

        assertThat(answer.status()).as(answer.json().toString()).isEqualTo(200);
        assertThat(answer.json().get("warnings").toString()).contains("axioms are left out");
    }
}
