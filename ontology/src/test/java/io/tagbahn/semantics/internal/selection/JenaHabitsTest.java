// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.reasoning.TestFacts;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.sparql.CheckedQuery;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Selectors run the functions and idioms that a user of Jena expects. */
class JenaHabitsTest {

    private static final String PREFIXES = """
            PREFIX : <https://shop.example/ns#> PREFIX xsd: <http://www.w3.org/2001/XMLSchema#>
            PREFIX list: <http://jena.apache.org/ARQ/list#> PREFIX afn: <http://jena.apache.org/ARQ/function#>
            PREFIX fn: <http://www.w3.org/2005/xpath-functions#> PREFIX math: <http://www.w3.org/2005/xpath-functions/math#>
            """;

    private static final List<String> DESCRIPTIONS = List.of(
            ":acme a :card ; :fee 1 ; :bans (:IR :KP) ; :opens '08:00:00' ; :size 2 ; :until '2030-01-01T00:00:00Z'^^xsd:dateTime .",
            ":giro a :card ; :fee 4 ; :bans (:SY) ; :opens '11:00:00' ; :size 999999999 ; :until '2031-01-01T00:00:00Z'^^xsd:dateTime .");

    private static final FactGraph SHOP = TestFacts.graphOf(DESCRIPTIONS);

    private static Budget budget() {
        return new Budget(100_000, () -> 0, Duration.ofSeconds(1), () -> new InvalidArgument("query", "too slow"));
    }

    private static SparqlSelector selector(String pattern) {
        return SparqlSelector.parse(
                PREFIXES + "SELECT ?provider { ?provider :fee ?fee . " + pattern + " } ORDER BY ?fee");
    }

    private static List<String> select(SparqlSelector selector) {
        return TestFacts.names(SHOP.select(selector.requireComplete(), budget()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "?provider :bans ?list . ?list list:member :KP",
                "?provider :bans/list:member ?c FILTER (?c = :KP)",
                "FILTER NOT EXISTS { ?provider :bans [ list:member :SY ] }",
                "?provider :opens ?t FILTER (xsd:time(?t) < '09:00:00'^^xsd:time)",
                "FILTER (xsd:short(?fee) = 1 && xsd:dayTimeDuration('PT1H') < 'P1D'^^xsd:dayTimeDuration)",
                "FILTER (afn:localname(?provider) = 'acme')",
                "FILTER (afn:min('1.5', ?fee) = 1 && math:pow('2', 2) = 4 && fn:abs('-1') = ?fee)",
                "FILTER (afn:max(?fee, 2) = 2 && math:sqrt(?fee) < 2)",
                "FILTER (afn:strjoin('-', 'a', STR(?fee)) = 'a-1' && afn:sprintf('%03d', ?fee) = '001')",
                "FILTER (fn:matches(fn:upper-case(STR(?provider)), 'ACME') && fn:replace('ab', 'b', 'c') = 'ac')",
                "FILTER (fn:contains(STR(?provider), 'acme') && fn:round(?fee / 3, 1) = 0.3)"
            })
    void functionOfJenaRuns(String pattern) {
        assertThat(select(selector(pattern))).containsExactly("acme");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "math:pow(7, ?size) > 0",
                "math:exp10(?size) > 0",
                "fn:round(?fee / 3, ?size) > 0",
                "fn:round-half-to-even(?fee / 3, ?size) > 0",
                "STRLEN(afn:sprintf(CONCAT('%', STR(?size), 'd'), 1)) > 0"
            })
    void hugeResultIsAnErrorOfItsRow(String condition) {
        assertThat(select(selector("?provider :size ?size FILTER (" + condition + ")")))
                .containsExactly("acme");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FILTER afn:wait(1)                         | is not supported
            FILTER afn:print(1)                        | is not supported
            FILTER fn:apply(afn:wait, 1)               | is not supported
            FILTER afn:localname(1, 2)                 | has wrong arguments
            FILTER fn:matches(1)                       | has wrong arguments
            FILTER fn:replace(1, 2)                    | has wrong arguments
            FILTER fn:upper-case()                     | has wrong arguments
            MINUS { ?provider :bans/list:length 2 }    | only list:member is
            """)
    void otherFunctionIsRefused(String pattern, String reason) {
        assertThatThrownBy(() -> selector(pattern))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContaining(reason);
    }

    @Test
    void endpointOfANodeHasNoFunctionsOfJena() {
        assertThatThrownBy(() -> CheckedQuery.parse(PREFIXES + "ASK { FILTER (afn:pi() > 3) }"))
                .hasMessageContaining("is not supported");
    }

    @ParameterizedTest
    @ValueSource(strings = {"!BOUND(?max) || ?fee <= ?max", "?fee <= COALESCE(?max, 100)"})
    void testedVariableNeedsNoValue(String condition) {
        SparqlSelector selector = selector("FILTER (" + condition + ")");

        assertThat(select(selector)).containsExactly("acme", "giro");
        assertThat(select(selector.with("max", 2))).containsExactly("acme");
    }

    @Test
    void defaultOfCoalesceStillNeedsAValue() {
        assertThatThrownBy(() -> select(selector("FILTER (?fee <= COALESCE(?max, ?budget))")))
                .hasMessageContaining("?budget has no value");
    }

    @Test
    void storedRowsAnswerForAnyTime() {
        FactGraph graph = TestFacts.graphOf(DESCRIPTIONS);
        SparqlSelector valid = selector("?provider :until ?until FILTER (?until > NOW())");
        for (int i = 0; i < 16; i++) {
            Instant time = Instant.ofEpochSecond(i);
            SparqlSelector early = valid.at(() -> time);
            assertThat(graph.select(early, budget(), Set.of(), () -> graph.store(early, budget(), 1L << 30))
                            .iris())
                    .hasSize(2);
        }

        SparqlSelector late = valid.at(() -> Instant.parse("2030-06-01T00:00:00Z"));
        assertThat(graph.filterStoredRows(late, budget(), Set.of()).map(TestFacts::names))
                .contains(List.of("giro"));
        assertThat(valid.values()).isEmpty();
        assertThatThrownBy(() -> valid.with("NOW()", 1)).hasMessageContaining("no such variable");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FILTER NOT EXISTS { ?provider :until ?until FILTER (?until < NOW()) }",
                "{ SELECT ?provider { ?provider :until ?u } GROUP BY ?provider HAVING (MAX(YEAR(?u) - YEAR(NOW())) > 0) }",
                "{ SELECT ?provider { ?provider :until ?u } ORDER BY (?u < NOW()) LIMIT 1 }"
            })
    void timeReachesEveryPartOfAQuery(String pattern) {
        assertThat(select(selector(pattern).at(() -> Instant.parse("2030-06-01T00:00:00Z"))))
                .containsExactly("giro");
    }
}
