// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.reasoning.TestFacts;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Comparisons that fail on the kinds of their values, and variables that their author forgot to bind. */
class SilentMismatchTest {

    private static final List<String> DESCRIPTIONS = List.of(
            ":acme a :card ; :fee 1 ; :days 1 ; :until '2030-01-01'^^xsd:date ; :region :eu .",
            ":giro a :card ; :fee 'true' ; :days 2 ; :until '2030-01-01T00:00:00Z'^^xsd:dateTime .",
            ":post a :mail ; :fee 'free' ; :days 3 .");

    private static final FactGraph SHOP = TestFacts.graphOf(DESCRIPTIONS);

    private static Budget budget() {
        return new Budget(100_000, () -> 0, Duration.ofSeconds(1), () -> new InvalidArgument("query", "too slow"));
    }

    private static SparqlSelector selector(String rest) {
        return SparqlSelector.parse(RandomComparisons.PREFIXES + "SELECT " + rest);
    }

    private static Providers select(String pattern) {
        return TestFacts.select(
                SHOP, "{ ?provider :fee ?fee ; :days ?days . " + pattern + " } ORDER BY ?days isLiteral(?fee)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            FILTER (?fee < 5)                                           ; acme           ; #giro', the condition ?fee < 5 compares a string with a number
            FILTER (?days > 2 && 5 > ?fee)                              ;                ; #post', the condition 5 > ?fee compares a number with a string
            FILTER (?fee = true)                                        ;                ; #giro', the condition ?fee = true
            ?provider :until ?u FILTER (?u = '2030-01-01')              ;                ; #acme', the condition ?u = "2030-01-01" compares an xsd:date with a string
            ?provider :until ?u FILTER (?u = '2030-01-01' || ?days = '7') ;                ; #acme'
            FILTER (?fee IN (1, true))                                  ; acme           ; #giro'
            FILTER (?fee != true)                                       ; acme post      ; #giro'
            FILTER (?fee NOT IN (1, true))                              ; post           ; #giro'
            FILTER (IF(?fee < 5, true, false))                          ; acme           ; #giro'
            BIND (?fee < 5 AS ?cheap) FILTER (?cheap)                   ; acme           ; #giro'
            OPTIONAL { ?provider :until ?u FILTER (?u > 0) }            ; acme giro post ; #acme', the condition ?u > 0 compares an xsd:date with a number
            FILTER NOT EXISTS { ?provider :fee ?f FILTER (?f > 0) }     ;                ; #giro', the condition ?f > 0
            """)
    void mismatchOfKindsGetsOneDiagnostic(String pattern, String expected, String warning) {
        Providers found = select(pattern);

        assertThat(String.join(" ", TestFacts.names(found))).isEqualTo(expected == null ? "" : expected);
        assertThat(found.diagnostics()).singleElement().asString().contains(warning);
    }

    @Test
    void providerIsNotBlamedForTheValueOfAnother() {
        assertThat(select("FILTER (?days = 1) FILTER NOT EXISTS { :giro :fee ?f FILTER (?f < ?fee) }")
                        .diagnostics())
                .singleElement()
                .asString()
                .startsWith("in a row for 'https://shop.example/ns#acme', the condition ?f < ?fee compares");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FILTER (xsd:decimal(?fee) < 5)",
                "FILTER (?days < '5' && ?days != '1')",
                "?provider :until ?u FILTER (?u < '2031-01-01'^^xsd:date)",
                "?provider :until ?u FILTER (xsd:dateTime(?u) < '2031-01-01T00:00:00Z'^^xsd:dateTime)",
                "FILTER (isNumeric(?fee) && ?fee < 5)",
                "FILTER (?fee < 5) FILTER isNumeric(?fee)",
                "FILTER (?fee < 5 && DATATYPE(?fee) = xsd:integer)",
                "FILTER (!isNumeric(?fee) || ?fee < 5)",
                "FILTER (?fee < 5 || isLiteral(?fee))",
                "FILTER (COALESCE(?fee < 5, false))",
                "FILTER (?fee < 5) ?provider :region :eu",
                "FILTER (?fee IN (2, '2', 'free'))",
                "FILTER (?fee != 'free')",
                "FILTER (?fee = 1)",
                "OPTIONAL { ?provider :region ?r ; :days ?d } FILTER (?d < 5 && ?r = :eu)"
            })
    void guardedOrHarmlessComparisonGetsNone(String pattern) {
        assertThat(select(pattern).diagnostics()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"?now <= STR(?until)", "?until > 0 && ?now = ?now"})
    void storedRowsGiveTheSameDiagnosticWithoutTheBoundValue(String condition) {
        FactGraph graph = TestFacts.graphOf(DESCRIPTIONS);
        SparqlSelector selector = selector("?provider { ?provider :until ?until FILTER (" + condition + ") }")
                .with("now", Instant.parse("2029-07-07T00:00:00Z"));
        Providers full = graph.select(selector, budget());
        for (int i = 0; i < 16; i++) {
            graph.select(selector, budget(), Set.of(), () -> graph.store(selector, budget(), 1L << 30));
        }

        assertThat(full.diagnostics())
                .singleElement()
                .asString()
                .contains("#acme'", "xsd:date")
                .doesNotContain("2029");
        assertThat(graph.filterStoredRows(selector, budget(), Set.of())).contains(full);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ?provider { ?provider :region ?region }                                          | true
            ?provider { ?provider a :card FILTER NOT EXISTS { ?provider :region ?region } }  | true
            ?provider { ?provider :region/a* ?region }                                       | true
            ?provider { ?provider :region [] }                                               | false
            ?provider { ?provider a :card FILTER NOT EXISTS { ?provider :region ?any } }     | false
            ?provider { ?provider :region ?_ }                                               | false
            ?provider { ?provider ?property :eu }                                            | false
            ?provider ?region { ?provider :region ?region }                                  | false
            * { ?provider :region ?region }                                                  | false
            ?provider { ?provider :region ?region } ORDER BY ?region                         | false
            ?provider { ?provider :region ?region } GROUP BY ?provider ?region               | false
            ?provider { ?provider :region ?region VALUES ?region { :eu } }                   | false
            ?provider { SELECT DISTINCT ?provider ?region { ?provider :region ?region } }    | false
            """)
    void variableThatOccursOnceNeedsAValue(String query, boolean isRefused) {
        SparqlSelector selector = selector(query);

        assertThat(selector.isComplete()).isEqualTo(!isRefused);
        if (isRefused) {
            assertThatThrownBy(selector::requireComplete).hasMessageContainingAll("?region", "bind a value", "[]");
            assertThat(selector.withTurtle("region", ":eu").isComplete()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ?provider :region ?value                                         | 'secret' | is a string, so it matches no fact of :region; bind an IRI instead
            ?provider a :card OPTIONAL { ?provider :region ?value }          | 'secret' | is a string, so it matches no fact of :region; bind an IRI instead
            ?provider :days ?value                                           | '1'      | is a string, so it matches no fact of :days; bind a number instead
            ?provider :fee ?value                                            | true     | is a boolean, so it matches no fact of :fee; bind a number or a string instead
            ?provider :days ?value                                           | :eu      | is an IRI, so it matches no fact of :days; bind a number instead
            ?provider :fee ?value                                            | 'secret' |
            ?provider :days ?value                                           | 7.5      |
            { ?provider :region ?value } UNION { ?provider :days ?value }    | 1        |
            """)
    void patternValueOfAnotherKindGetsADiagnosticAlsoFromStoredRows(String pattern, String value, String warning) {
        FactGraph graph = TestFacts.graphOf(DESCRIPTIONS);
        SparqlSelector selector = selector("?provider { " + pattern + " }").withTurtle("value", value);
        List<String> expected = warning == null ? List.of() : List.of("the value of ?value " + warning);

        for (int i = 0; i < 16; i++) {
            assertThat(graph.select(selector, budget(), Set.of(), () -> graph.store(selector, budget(), 1L << 30))
                            .diagnostics())
                    .isEqualTo(expected);
        }
        graph.filterStoredRows(selector, budget(), Set.of())
                .ifPresent(stored -> assertThat(stored.diagnostics()).isEqualTo(expected));
    }

    @Test
    void randIsRefused() {
        assertThatThrownBy(() -> selector("?provider { ?provider a :card } ORDER BY RAND()"))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContainingAll("RAND() is not supported", "remove LIMIT");
    }

    @Test
    void uuidGetsADiagnostic() {
        assertThat(SHOP.select(selector("?provider { ?provider a :card } ORDER BY STRUUID()"), budget())
                        .diagnostics())
                .singleElement()
                .asString()
                .contains("not made for each call");
    }
}
