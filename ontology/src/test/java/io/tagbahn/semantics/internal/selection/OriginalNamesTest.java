// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static io.tagbahn.semantics.internal.reasoning.TestFacts.names;
import static io.tagbahn.semantics.internal.reasoning.TestFacts.select;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.reasoning.TestFacts;
import io.tagbahn.semantics.internal.reasoning.TestOntologies;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.vocabulary.RDF;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A query means what it would mean on the documents as they were written. */
class OriginalNamesTest {

    private static final String NS = "https://shop.example/ns#";
    private static final String SHOP = "@prefix : <" + NS + "> . ";
    private static final Ontology OPERATIONS =
            TestOntologies.turtle(SHOP + ":acme :suspended true . :audit :blocks :acme .");
    private static final List<String> VERSIONS = List.of(
            ":acme a :payment ; :fee 1 ; :version 1 .",
            ":acme a :payment ; :fee 3 ; :version 2 .",
            ":giro a :payment ; :fee 2 ; :version 1 ; :partner :acme .");

    private static Description describe(String turtle) {
        return Description.read("provider.ttl", (SHOP + turtle).getBytes(UTF_8));
    }

    /** Leaves out the terms that only an ontology describes, which select no host here. */
    private static String described(Providers providers) {
        return providers.iris().stream()
                .filter(iri -> iri.contains("~"))
                .map(iri -> iri.replaceAll("^[^#]*#|~.*", ""))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FILTER NOT EXISTS { ?provider :suspended true }                        | giro
            MINUS { ?provider :suspended true }                                    | giro
            OPTIONAL { ?provider :suspended ?flag } FILTER (!BOUND(?flag))         | giro
            FILTER NOT EXISTS { :audit :blocks ?provider }                         | giro
            FILTER (?provider != :acme)                                            | giro
            FILTER (?provider IN (:acme, :giro))                                   | acme giro acme
            VALUES ?provider { :acme }                                             | acme acme
            FILTER STRENDS(STR(?provider), '#acme')                                | acme acme
            FILTER NOT EXISTS { ?provider :suspended false }                       | acme giro acme
            ?provider :partner/:fee 3                                              | giro
            [] :partner ?provider                                                  | acme acme
            FILTER NOT EXISTS { ?provider prov:specializationOf/:suspended true }  | giro
            FILTER NOT EXISTS { ?provider prov:specializationOf?/:suspended true } | giro
            FILTER NOT EXISTS { :audit :blocks/^prov:specializationOf? ?provider } | giro
            ?provider prov:specializationOf :acme                                  | acme acme
            ?provider prov:specializationOf [] FILTER (?provider != :acme)         | giro
                        ?provider prov:specializationOf [] FILTER (?provider NOT IN (:acme))   | giro
            ?provider prov:specializationOf [] VALUES ?provider { :acme }          | acme acme
            ?provider prov:specializationOf [] MINUS { :audit :blocks ?provider }  | giro
            ?provider prov:specializationOf [] . :audit :blocks ?provider          | acme acme
            ?provider :partner/^prov:specializationOf/:fee 1                        | giro
            """)
    void providerKeepsItsName(String pattern, String expected) {
        for (Reasoning reasoning : List.of(Reasoning.rdfs(), Reasoning.owl())) {
            FactGraph graph = TestFacts.graphOf(reasoning, List.of(OPERATIONS), VERSIONS);

            Providers providers = select(graph, "{ ?provider a :payment ; :fee ?fee . " + pattern + " } ORDER BY ?fee");

            assertThat(described(providers)).isEqualTo(expected);
            assertThat(providers.diagnostics()).isEmpty();
        }
    }

    @Test
    void queryAboutVersionsCanCompareThem() {
        Providers newest = select(TestFacts.graphOf(VERSIONS), """
                { ?provider prov:specializationOf ?name ; :version ?own
                  FILTER NOT EXISTS { [] prov:specializationOf ?name ; :version ?other FILTER (?other > ?own) } }""");

        assertThat(newest.iris())
                .containsExactly(
                        describe(VERSIONS.get(1)).provider().value(),
                        describe(VERSIONS.get(2)).provider().value());
    }

    @ParameterizedTest
    @CsvSource({"provider, acme acme", "other, giro"})
    void queryAboutVersionsTakesAnOriginalIriAsAValue(String variable, String expected) {
        FactGraph graph = TestFacts.graphOf(VERSIONS);
        String filter = variable.equals("other") ? "FILTER (?provider != ?other)" : "";

        Providers found =
                select(graph, "{ ?provider prov:specializationOf [] " + filter + " }", Map.of(variable, ":acme"));

        assertThat(described(found)).isEqualTo(expected);
    }

    @Test
    void linkToTheOriginalIriDoesNotLeadToAProvidersOwnClaims() {
        FactGraph graph = TestFacts.graphOf(
                Reasoning.rdfs(),
                List.of(TestOntologies.turtle(SHOP + ":acme :rating 1 . :giro :rating 4 .")),
                List.of(":acme a :payment ; :rating 5 .", ":giro a :payment ; :rating 3 ."));

        assertThat(described(select(graph, "{ ?provider prov:specializationOf/:rating ?r } ORDER BY DESC(?r)")))
                .isEqualTo("giro acme");
    }

    @ParameterizedTest
    @CsvSource({"=, 0", "=, 1", "=, 2", "!=, 0", "!=, 2"})
    void generatedIriStillNamesOneVersion(String operator, int version) {
        String generated = describe(VERSIONS.get(version)).provider().value();

        Providers found = select(
                TestFacts.graphOf(VERSIONS),
                "{ ?provider a :payment FILTER (?provider " + operator + " <" + generated + ">) }");

        assertThat(found.iris())
                .hasSize(operator.equals("=") ? 1 : 2)
                .allMatch(iri -> iri.equals(generated) == operator.equals("="));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(?p :fee ?f) (?p :suspended 'true'^^xsd:boolean)",
                "(?p :fee ?f) (:audit :blocks ?p)",
                "(?p <http://www.w3.org/ns/prov#specializationOf> ?name) (:audit :blocks ?name)"
            })
    void rulesSeeWhatAnOntologySaysAboutEachVersion(String condition) {
        List<Description> providers =
                VERSIONS.stream().map(OriginalNamesTest::describe).toList();
        Model model = Reasoning.rules(
                        "shop.rules", (SHOP + "\n[" + condition + " -> (?p rdf:type :barred)]").getBytes(UTF_8))
                .infer(List.of(OPERATIONS), providers);

        assertThat(providers)
                .map(each -> model.getResource(each.provider().value())
                        .hasProperty(RDF.type, model.getResource(NS + "barred")))
                .containsExactly(true, true, false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ?provider a :payment                                    | acme giro
            ?provider a :finance                                    | acme giro
            ?provider a :billing                                    | acme giro
            ?provider a :invoice                                    | giro
            ?provider a :scheme                                     | dove
            ?provider a :delivery                                   | dove
            ?provider :fee []                                       | acme giro
            ?provider :currency :EUR                                | acme giro
            ?provider :currency :EURO                               | acme giro
            ?provider :currency ?c FILTER (?c != :EURO)             | dove
            ?provider :currency/:zone :EU                           | acme giro
            ?provider :currency/owl:deprecated true                 |
            :group :hasPart ?provider                               | dove
            ?provider <https://schema.org/name> []                  | acme giro
                        ?provider !<https://schema.org/name> 'A'                |
            ?provider a ?t FILTER EXISTS { VALUES ?t { <https://schema.org/Store> } } | dove
            ?provider a <https://schema.org/Thing>                   | dove
            ?provider a ?t FILTER (?t = <https://schema.org/Store>) | dove
            """)
    void defaultReasonerFollowsTheRegistrysHierarchy(String pattern, String expected) {
        Ontology shop = TestOntologies.turtle(SHOP + """
                :payment rdfs:subClassOf :finance ; owl:equivalentClass :charging .
                :billing owl:equivalentClass :charging . :invoice rdfs:subClassOf :billing .
                :post a :scheme ; skos:broader :delivery . :fee owl:equivalentProperty :price . :hasPart owl:inverseOf :partOf .
                :EUR a owl:Class ; :zone :EU . :EURO a owl:Class ; owl:equivalentClass :EUR ; owl:deprecated true .
                <https://schema.org/Store> rdfs:subClassOf <https://schema.org/Thing> .
                """);
        FactGraph graph = TestFacts.graphOf(
                Reasoning.rdfs(),
                List.of(shop),
                List.of(
                        ":acme a :payment ; :fee 1 ; :currency :EUR ; <http://schema.org/name> 'A' .",
                        ":giro a :invoice ; :price 2 ; :currency :EURO ; <https://schema.org/name> 'G' .",
                        ":dove a :post, <http://schema.org/Store> ; :currency :USD ; :partOf :group ."));

        Providers providers = select(
                graph, "{" + pattern.replace("owl:", "<" + Vocabulary.OWL).replace("deprecated", "deprecated>") + "}");

        assertThat(described(providers)).isEqualTo(expected == null ? "" : expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "?from <= '2030-06-01'^^xsd:date",
                "?from <= '2030-06-01'^^<https://schema.org/Date>",
                "xsd:date(STR(?from)) <= '2030-06-01'^^xsd:date"
            })
    void datesOfSchemaOrgCompareAsDates(String filter) {
        FactGraph graph = TestFacts.graphOf(List.of(
                ":acme a :payment ; :from '2030-01-31'^^<http://schema.org/Date> .",
                ":giro a :payment ; :from '2031-01-31'^^<http://schema.org/Date> ."));

        assertThat(names(select(graph, "{ ?provider :from ?from FILTER (" + filter + ") }")))
                .containsExactly("acme");
    }
}
