// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.reasoning.TestFacts;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A filter with alternatives keeps each matching row once, and no other row. */
class AlternativesTest {

    private static final FactGraph SHOP = TestFacts.graphOf(List.of(
            ":acme a :card ; :accepts :EUR .",
            ":giro a :card ; :accepts :USD, :CHF .",
            ":post a :invoice ; :days 3 ."));

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            { { ?provider :accepts ?c } UNION { ?provider :days ?d } FILTER (?c IN (:EUR, :GBP)) }                ; acme
            { { ?provider :accepts ?c } UNION { ?provider :days ?d } FILTER (?c = :EUR || ?d > 5) }               ; acme
            { { ?provider :accepts ?c } UNION { ?provider :days ?d } FILTER (?c = :EUR) }                         ; acme
            { ?provider :accepts ?c FILTER (?c = :EUR || ?c != :GBP) } GROUP BY ?provider HAVING (COUNT(*) = 2)   ; giro
            { ?provider :accepts ?c FILTER (?c IN (:EUR, :EUR, :USD, :CHF)) } GROUP BY ?provider HAVING (COUNT(*) = 2) ; giro
            { ?provider :accepts ?c FILTER (?c IN (:USD, :GBP) && (?c = :CHF || isIRI(?c))) }                     ; giro
            { { SELECT ?provider ?c { ?provider :accepts ?c } ORDER BY ?c LIMIT 2 } FILTER (?c IN (:EUR, :USD)) } ; acme
            """)
    void onlyMatchingProvidersAreSelected(String where, String expected) {
        assertThat(TestFacts.names(TestFacts.select(SHOP, where))).containsExactly(expected);
    }

    @Test
    void randomAlternativesKeepTheRowsOfAFilterThatCannotBeRewritten() {
        Random random = new Random(1);
        List<String> patterns = List.of(
                "?provider :a ?x .",
                "?provider :b ?y .",
                "?provider :a|:b ?x .",
                "OPTIONAL { ?provider :b ?y }",
                "OPTIONAL { { ?provider :a ?x } UNION { ?provider :b ?y } }",
                "{ ?provider :a ?x } UNION { ?provider :b ?x }",
                "{ ?provider :a ?x } UNION { ?provider :b ?y }",
                "{ ?provider :a ?x ; :b ?y FILTER (?x != ?y) }");
        List<String> tests = List.of("?x = :c%d", "?y = :c%d", ":c%d = ?x", "sameTerm(?y, :c%d)");
        Supplier<String> pattern = () -> patterns.get(random.nextInt(patterns.size()));
        Supplier<String> test = () -> tests.get(random.nextInt(tests.size())).formatted(random.nextInt(4));
        FactGraph graph = TestFacts.graphOf(IntStream.range(0, 30)
                .mapToObj(i -> ":p%d a :card ; :a :c%d, :c%d ; :%s :c%d ."
                        .formatted(i, i % 4, random.nextInt(4), i % 3 == 0 ? "other" : "b", random.nextInt(4)))
                .toList());
        for (int i = 0; i < 300; i++) {
            String query = "{ ?provider :a [] . " + pattern.get() + pattern.get()
                    + " FILTER (%s) } GROUP BY ?provider ORDER BY COUNT(*)";
            String alternatives =
                    Stream.generate(test).limit(2 + random.nextInt(3)).collect(joining(" || "));

            assertThat(TestFacts.select(graph, query.formatted(alternatives)))
                    .as(query, alternatives)
                    .isEqualTo(TestFacts.select(graph, query.formatted("COALESCE(" + alternatives + ", false)")));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ ?provider :a ?x } UNION { ?provider :b ?x } FILTER (?x IN (:c1, :c2))",
                "?provider :a ?x FILTER (?x IN (:c1, :c2, :c1))",
                "?provider :a ?x ; :b ?y FILTER (?x = :c1 || sameTerm(?y, :c2))",
                "?provider :name ?x FILTER (?x IN ('n1', CONCAT('n', '2')))",
                "?provider :a|:b ?x VALUES ?x { :c1 :c2 }",
                "?provider :a+ ?x FILTER (?x IN (:c1, :c2))",
                "{ SELECT ?provider ?x { ?provider :a ?x } } FILTER (?x IN (:c1, :c2))",
                "VALUES ?y { :c1 :c2 } ?provider :a ?x FILTER (?x = ?y)",
                "VALUES ?x { :c1 :c2 } { SELECT DISTINCT ?provider ?x { ?provider :a ?x } }"
            })
    void alternativesAreLookedUpWithoutAScan(String where) {
        FactGraph graph = TestFacts.graphOf(IntStream.range(0, 300)
                .mapToObj(":p%1$d a :card ; :a :c%1$d ; :b :c%1$d ; :name 'n%1$d' ."::formatted)
                .toList());
        Budget budget =
                new Budget(100_000, () -> 0, Duration.ofSeconds(1), () -> new InvalidArgument("query", "too slow"));

        Providers found = graph.select(
                SparqlSelector.parse(RandomComparisons.PREFIXES + "SELECT ?provider { " + where + " }"), budget);

        assertThat(TestFacts.names(found)).containsExactlyInAnyOrder("p1", "p2");
        assertThat(budget.steps()).isLessThan(100);
    }
}
