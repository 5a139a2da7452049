// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.impact;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.internal.closure.Derivation;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.ReportedPatterns;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The node's safe changes count the same statements for a host as a selector does. */
final class StatedFactsTest {

    private static final String NS = "https://shop.example/ns#";

    private static List<String> statements(String text) {
        return Stream.of(text.split("; ", -1))
                .map(statement -> statement
                        .replaceAll("(?<![\\w?])\\w+", "<" + NS + "$0>")
                        .replace(NS + "a>", "http://www.w3.org/1999/02/22-rdf-syntax-ns#type>")
                        .replace("?provider", ReportedPatterns.PROVIDER))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            acme status good                                     | ?provider status good                  | true
            audit a auditor; audit rates acme; acme status good  | ?provider status good                  | true
            acme a card; acme status good                        | ?provider status good                  | false
            offer status good                                    | ?provider offers ?1; ?1 status good    | true
            audit rates offer; offer rating good                 | ?provider offers ?1; ?1 rating good    | true
            acme a card; offer rating good                       | ?provider offers ?1; ?1 rating good    | false
            giro a card; giro offers offer; offer rating good    | ?provider offers ?1; ?1 rating good    | false
            giro a card; offer soldBy giro; offer status good    | ?provider offers ?1; ?1 status good    | false
            """)
    void onlyVersionsAndCopiesAreHidden(String ofOtherHost, String patterns, boolean counts) {
        List<String> acme = statements("acme a card; acme offers offer; offer status new");
        StatedFacts facts = new StatedFacts(
                TermClosure.withDerived(List.of(), OntologyScope.EVERYTHING, Derivation.NONE),
                Set.of(NS + "offers", NS + "status", NS + "rating"),
                () -> {});
        facts.addTags("acme", acme);
        facts.addTags("other", statements(ofOtherHost));

        assertThat(facts.viewOf(acme)
                        .matches("<" + NS + "acme>", statements(patterns))
                        .orElseThrow())
                .hasSize(counts ? 1 : 0);
    }
}
