// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Literal;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.reasoning.TestFacts;
import io.tagbahn.semantics.internal.reasoning.TestOntologies;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.jena.rdf.model.Model;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All spellings of a value are one term, wherever they enter a selector. */
class EqualValuesTest {

    private static final List<String> USES = List.of(
            "?provider :size %s",
            "?provider :size ?size VALUES ?size { %s }",
            "VALUES ?size { %s } ?provider :size|:other ?size",
            "{ ?provider :size ?size } { BIND (%s AS ?size) }",
            "?provider :size ?size FILTER sameTerm(?size, %s)",
            "?provider :size [] MINUS { ?provider :size ?size MINUS { VALUES ?size { %s } } }",
            "{ ?provider :size ?size } { SELECT DISTINCT ?size { :standard :limit ?size } }");

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            0.50 5e-1 '.5'^^xsd:float                                                  | 0.51                  | 0.5
            200.1 '200.1'^^xsd:float 2.001E2                                           | 200.100006            | 200.1
            20 20.00 2e1 '020'^^xsd:short                                              | '20'                  | 20
            0 -0.0 -0e0                                                                | false                 | 0
            1e21 1000000000000000000000                                                | 1e20                  | 1000000000000000000000
            true '1'^^xsd:boolean                                                      | 1                     | true
            'de' 'de'^^xsd:language 'de'^^xsd:token                                    | 'de'@de               | de
            '2030-01-01T12:00:00'^^xsd:dateTime '2030-01-01T14:00:00.0+02:00'^^xsd:dateTimeStamp | '2030-01-01'^^xsd:date | 2030-01-01T12:00:00Z
            '2030-01-01'^^xsd:date '2030-01-01Z'^^xsd:date '2030-01-01'^^<http://schema.org/Date> | '2030-01-01+02:00'^^xsd:date | 2030-01-01
            '12:00:00'^^xsd:time '13:00:00.0+01:00'^^xsd:time                          | '12:00:00+01:00'^^xsd:time | 12:00:00Z
            'PT36H'^^xsd:duration 'P1DT720M'^^xsd:dayTimeDuration                      | '-PT36H'^^xsd:duration | P1DT12H
            'x'^^:unit                                                                 | 'x'                   | x
            """)
    void everySpellingMatchesEveryOther(String equal, String different, String shown) {
        List<String> spellings = List.of(equal.split(" "));
        List<String> names =
                IntStream.range(0, spellings.size()).mapToObj(i -> "p" + i).toList();
        FactGraph graph = TestFacts.graphOf(
                Reasoning.rdfs(),
                List.of(TestOntologies.turtle(
                        RandomComparisons.PREFIXES + ":standard :limit " + spellings.getLast() + " .")),
                IntStream.rangeClosed(0, spellings.size())
                        .mapToObj(i -> ":p%d a :card ; :size %s ."
                                .formatted(i, i < spellings.size() ? spellings.get(i) : different))
                        .toList());
        SparqlSelector bound = selector("?provider ?size { ?provider :size ?size }");

        for (String spelling : spellings) {
            assertThat(USES)
                    .allSatisfy(use -> assertThat(
                                    TestFacts.names(TestFacts.select(graph, "{ " + use.formatted(spelling) + " }")))
                            .isEqualTo(names));
            assertThat(TestFacts.names(select(graph, bound.withTurtle("size", spelling))))
                    .isEqualTo(names);
            assertThat(bound.withTurtle("size", spelling).completeRow(Map.of()).get("size"))
                    .isInstanceOfSatisfying(
                            Literal.class, size -> assertThat(size.lexical()).isEqualTo(shown));
        }
        Providers found = select(graph, bound);
        assertThat(IntStream.range(0, spellings.size()))
                .map(i -> found.rowAt(i, bound).get().get("size"))
                .allSatisfy(size -> assertThat(size)
                        .isInstanceOfSatisfying(
                                Literal.class,
                                text -> assertThat(text.lexical()).isEqualTo(shown)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            { ?provider :size ?size } { BIND (0.5 * 4 AS ?size) }
            { ?provider :size 2 ; :half ?half } { :a :half ?x BIND (?x * 0.25 * 4 AS ?half) }
            { ?provider :size ?size } { :a :half ?half BIND (xsd:double(?half) * 4 AS ?size) }
            { ?provider :size ?size } { SELECT (SUM(?part) AS ?size) { VALUES ?part { 0.5 1.5 } } }
            { ?provider :size ?size } { SELECT ?size { :a :half ?half } GROUP BY (?half * 4 AS ?size) }
            ?provider :size ?size ; :half ?half FILTER sameTerm(?half * 4, ?size)
            """)
    void computedValueJoinsAStatedOne(String pattern) {
        FactGraph graph =
                TestFacts.graphOf(List.of(":a a :card ; :size 2 ; :half 0.5 .", ":b a :card ; :size 3 ; :half 0.5 ."));

        assertThat(TestFacts.names(TestFacts.select(graph, "{ " + pattern + " }")))
                .containsExactly("a");
    }

    @Test
    void rulesAndTheInferredModelKeepTheStatedDatatypes() {
        Reasoning halving = RandomDescriptions.reasoning(
                "@prefix : <https://shop.example/ns#> .\n[(?p :size ?size) quotient(?size, 2, ?half) -> (?p :half ?half)]");
        String turtle = ":a a :card ; :size 5e0 .";

        Model model = halving.infer(
                List.of(),
                List.of(Description.read(
                        "a.ttl", (RandomComparisons.PREFIXES + turtle).getBytes(StandardCharsets.UTF_8))));

        assertThat(model.contains(null, null, model.createTypedLiteral(5.0))).isTrue();
        assertThat(TestFacts.names(TestFacts.select(
                        TestFacts.graphOf(halving, List.of(), List.of(turtle)), "{ ?provider :half 2.50 }")))
                .containsExactly("a");
    }

    private static SparqlSelector selector(String rest) {
        return SparqlSelector.parse(RandomComparisons.PREFIXES + "SELECT " + rest);
    }

    private static Providers select(FactGraph graph, SparqlSelector selector) {
        return graph.select(
                selector,
                new Budget(100_000, () -> 0, Duration.ofSeconds(1), () -> new InvalidArgument("query", "too slow")));
    }
}
