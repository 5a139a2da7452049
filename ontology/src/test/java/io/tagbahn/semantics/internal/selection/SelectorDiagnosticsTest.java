// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static io.tagbahn.semantics.internal.reasoning.TestFacts.names;
import static io.tagbahn.semantics.internal.reasoning.TestFacts.select;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Diagnostics;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.internal.reasoning.TestFacts;
import io.tagbahn.semantics.internal.reasoning.TestOntologies;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.jena.query.ARQ;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Queries that run, but probably do not select what their author meant. */
class SelectorDiagnosticsTest {

    private static final FactGraph SHOP = TestFacts.graphOf(List.of(
            ":acme a :payment ; :fee 0.25 ; :days 1 ; :partner :giro ; :offers [ :fee 1 ] ; :since '2030-01-01'^^xsd:date .",
            ":giro a :payment ; :fee 1 ; :days 0.0 ; :partner :typo ; :since '2029-01-01'^^xsd:date .",
            ":typo a :payment ; :fee '9,00' ; :since 'May' ."));

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            { ?provider a :payment ; :fee ?fee } ORDER BY ?fee     | #typo', the sort key ?fee is a string, where others have a number
            { ?provider a :payment ; :since ?s } ORDER BY (1) ?s   | #typo', the sort key ?s is a string, where others have a date
            { ?provider :days ?d } ORDER BY (1 / ?d)               | #giro', the sort key ( 1 / ?d ) is an error
            { ?provider :days ?d BIND (1 / ?d AS ?e) } ORDER BY ?e | #giro', the sort key ?e is an error
            """)
    void callersAreWarned(String query, String warning) {
        assertThat(Diagnostics.from(select(SHOP, query).diagnostics()).termWarnings())
                .singleElement()
                .asString()
                .contains(warning);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            { ?provider a :payment ; :fee ?fee FILTER isNumeric(?fee) } ORDER BY ?fee  | acme giro
            { ?provider a :payment OPTIONAL { ?provider :days ?d } } ORDER BY DESC(?d) | acme giro typo
            { ?provider :partner/^prov:specializationOf/:fee 1 }                       | acme
            { ?provider :partner/:fee 1 }                                              | acme
            { ?provider :partner [] ; :offers/:fee [] }                                | acme
            """)
    void correctQueryHasNoDiagnostic(String query, String expected) {
        Providers providers = select(SHOP, query);

        assertThat(providers.diagnostics()).isEmpty();
        assertThat(String.join(" ", names(providers))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ?provider a :payment                                       | acme      | #billing>, because the reasoner ignores owl:equivalentClass
            ?provider a :finance                                       | acme      | #billing>, because the reasoner ignores owl:equivalentClass
            ?provider a :billing                                       | giro      | #payment>, because the reasoner ignores owl:equivalentClass
            { ?provider a :payment } UNION { ?provider a :billing }    | acme giro |
            ?provider a :invoice                                       | giro      |
            ?provider a :post                                          | dove      |
            """)
    void equivalenceThatAUsersRulesIgnoreCausesAWarning(String pattern, String expected, @Nullable String warning) {
        List<Ontology> shop = List.of(TestOntologies.turtle("""
                @prefix : <https://shop.example/ns#> .
                :payment rdfs:subClassOf :finance ; owl:equivalentClass :charging .
                :billing owl:equivalentClass :charging .
                :invoice rdfs:subClassOf :billing .
                :post owl:equivalentClass :mail, :letters .
                :fee owl:equivalentProperty :price .
                """));
        List<String> descriptions =
                List.of(":acme a :payment ; :fee 1 .", ":giro a :invoice ; :price 2 .", ":dove a :post, :mail .");

        Reasoning rules = Reasoning.rules("shop.rules", "@include <RDFS> .".getBytes(StandardCharsets.UTF_8));

        Providers providers = select(TestFacts.graphOf(rules, shop, descriptions), "{" + pattern + "}");

        assertThat(String.join(" ", names(providers))).isEqualTo(expected);
        assertThat(providers.diagnostics())
                .hasSize(warning == null ? 0 : 1)
                .allSatisfy(text -> assertThat(text).contains(warning));
        assertThat(select(TestFacts.graphOf(Reasoning.owl(), shop, descriptions), "{" + pattern + "}")
                        .diagnostics())
                .isEmpty();
    }

    @Test
    void narrowerValueMatchesOnlyThroughAPath() {
        String broader = "<http://www.w3.org/2004/02/skos/core#broader>";
        FactGraph graph = TestFacts.graphOf(
                Reasoning.rdfs(),
                List.of(TestOntologies.turtle("@prefix : <https://shop.example/ns#> . :de-AT " + broader + " :de .")),
                List.of(":acme a :payment ; :language :de .", ":giro a :payment ; :language :de-AT ."));

        assertThat(names(select(graph, "{ ?provider :language :de }"))).containsExactly("acme");
        assertThat(names(select(graph, "{ ?provider :language/" + broader + "* :de }")))
                .containsExactly("acme", "giro");
    }

    @Test
    void applicationsStrictModeDoesNotTurnOneRowsErrorIntoAFailure() {
        ARQ.setStrictMode();
        try {
            assertThat(names(select(SHOP, "{ ?provider :days ?d FILTER (1 / (?d * 1.0) > 0) }")))
                    .containsExactly("acme");
        } finally {
            ARQ.setNormalMode();
        }
    }
}
