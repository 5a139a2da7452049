// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.reasoning.TestFacts;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Filters, aggregates, subqueries, {@code ORDER BY} and stored rows put values in the same order. */
class OneOrderTest {

    private static Budget budget() {
        return new Budget(100_000, () -> 0, Duration.ofSeconds(1), () -> new InvalidArgument("query", "too slow"));
    }

    /** The providers are named a, b, c and so on. */
    private static FactGraph graphOf(String values) {
        String[] each = values.split(" +", -1);
        return TestFacts.graphOf(IntStream.range(0, each.length)
                .mapToObj(i -> ":%c a :card ; :x %s ; :position %d .".formatted('a' + i, each[i], i))
                .toList());
    }

    private static String names(FactGraph graph, String where) {
        return String.join(" ", TestFacts.names(TestFacts.select(graph, where)));
    }

    private static Providers selectFromStoredRows(FactGraph graph, SparqlSelector selector) {
        for (int i = 0; i < 16; i++) {
            graph.select(selector, budget(), Set.of(), () -> graph.store(selector, budget(), 1L << 30));
        }
        return graph.filterStoredRows(selector, budget(), Set.of()).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            '9.50'                                | <  | '20.00'                                | true
            '100.00'                              | <= | '20.00'                                | false
            '9.50'                                | <  | 20                                     | true
            '20.0'                                | >= | '20.00'                                | true
            '20.0'                                | =  | 20                                     | true
            '01067'                               | =  | '1067'                                 | false
            '01067'                               | != | '1067'                                 | true
            '1,000.00'                            | <  | '20.00'                                | error
            ''                                    | <  | '20.00'                                | error
            'NaN'^^xsd:double                     | >  | 1                                      | error
            'apple'                               | <  | 'pear'                                 | true
            '0.1'^^xsd:float                      | <= | 0.1                                    | true
            '1.10.0'                              | >  | '1.9'                                  | true
            '2.0.0'                               | <= | '2'                                    | true
            '2.0.0-rc1'                           | <  | 'v2.0.0'                               | true
            '1.299.00'                            | <= | '20.00'                                | error
            '1.2.3'                               | <  | 5                                      | error
            '2030-01-01'^^xsd:date                | <  | '2030-01-01T23:59:59.9Z'^^xsd:dateTime | false
            '2030-01-01'^^xsd:date                | <  | '2030-01-02T00:00:00Z'^^xsd:dateTime   | true
            '2030-01-01'^^xsd:date                | <= | '2030-01-01T00:00:00Z'^^xsd:dateTime   | true
            '2030-01-01'^^xsd:date                | >  | '2029-12-31T23:59:59Z'^^xsd:dateTime   | true
            '2030-01-01T12:00:00'^^xsd:dateTime   | =  | '2030-01-01'^^xsd:date                 | true
            '2030-01-01+02:00'^^xsd:date          | <  | '2030-01-01T22:00:00Z'^^xsd:dateTime   | true
            '2030-01-01T12:00:00'^^xsd:dateTime   | >  | '2030-01-01T11:59:59Z'^^xsd:dateTime   | true
            '2030-01-01+02:00'^^xsd:date          | >= | '2030-01-01'^^xsd:date                 | true
            '2030-01-02+02:00'^^xsd:date          | =  | '2030-01-01'^^xsd:date                 | false
            '08:00:00+10:00'^^xsd:time            | <  | '12:00:00+10:00'^^xsd:time             | true
            '12:00:00'^^xsd:time                  | >  | '2030'^^xsd:gYear                      | error
            'P1M'^^xsd:duration                   | >  | 'P30D'^^xsd:duration                   | error
            """)
    void comparisonHasOneResultEverywhere(String stated, String operator, String value, String result) {
        FactGraph graph = graphOf(stated);
        String test = "?x " + operator + " ?value";
        SparqlSelector selector = SparqlSelector.parse(
                        RandomComparisons.PREFIXES + "SELECT ?provider { ?provider :x ?x FILTER (" + test + ") }")
                .withTurtle("value", value);
        String computed = "COALESCE(STR(" + test + "), 'error')";

        Providers found = graph.select(selector, budget());

        assertThat(found.iris()).hasSize(result.equals("true") ? 1 : 0);
        assertThat(found.diagnostics()).hasSize(result.equals("error") ? 1 : 0);
        assertThat(selectFromStoredRows(graph, selector)).isEqualTo(found);
        assertThat(List.of(
                        "{ ?provider :x ?x BIND (%s AS ?result) FILTER (?result = '%s') }",
                        "{ ?provider :x ?x } GROUP BY ?provider HAVING (SAMPLE(%s) = '%s')"))
                .allSatisfy(where -> assertThat(
                                TestFacts.select(graph, where.formatted(computed, result), Map.of("value", value))
                                        .iris())
                        .hasSize(1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            ?x * 2 = 19                 ; a
            ?x + '0.5' = 10             ; a
            ?x < '9' + '1'              ; a
            ROUND(-?x) = -100           ; b
            isNumeric(?x)               ; a b
            ?x IN (9.5, '100')          ; a
            ?x NOT IN (9.5, '100')      ; b c
            ?x = '9.50' || ?x = 'free'  ; a c
            STRLEN(?x) = 4              ; a c
            """)
    void quotedNumberIsANumberInArithmeticAndTextInStringFunctions(String condition, String expected) {
        assertThat(names(graphOf("'9.50' '100.00' 'free'"), "{ ?provider :x ?x FILTER (" + condition + ") }"))
                .isEqualTo(expected);
    }

    /** The least value is first and the greatest is second. Neither is one that cannot be ranked. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            '9.50' '100.00' 20 'free' 'NaN'^^xsd:double
            '1.9' '2.0.1'
            '1.9' '1.10' '1.9.1' 'latest'
            '1.9.0' '2.0.1' '2.0.1-rc1' 2
            '0.25' 0.5 0.3 '1.2.3'
            '9.50' '9.6' '1.299.00' '1.000.000'
            '2030-01-01T23:00:00'^^xsd:dateTime '2030-01-03'^^xsd:date '2030-01-02T01:00:00+01:00'^^xsd:dateTime
            'PT90M'^^xsd:duration 'P1Y'^^xsd:duration 'P30D'^^xsd:duration 'P1M'^^xsd:duration
            """)
    void everyWayToFindTheBestAgrees(String values) {
        FactGraph graph = graphOf(values);

        Map.of("MIN", "a", "MAX", "b").forEach((aggregate, best) -> {
            String order = aggregate.equals("MIN") ? "ORDER BY ?x" : "ORDER BY DESC(?x)";
            assertThat(names(graph, "{ ?provider :x ?x } " + order)).startsWith(best);
            assertThat(names(graph, "{ SELECT ?provider { ?provider :x ?x } " + order + " LIMIT 1 }"))
                    .isEqualTo(best);
            assertThat(names(graph, "{ { SELECT (" + aggregate + "(?y) AS ?x) { [] :x ?y } } ?provider :x ?x }"))
                    .isEqualTo(best);
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            { SELECT ?provider { ?provider a :card OPTIONAL { ?provider :x ?x FILTER isNumeric(?x) } } ORDER BY ?x LIMIT 1 } | a
            { { SELECT (MIN(?y * 2) AS ?least) { [] :x ?y } } ?provider :x ?x FILTER (?x * 2 = ?least) }                     | a
            { { SELECT (AVG(?y) AS ?mean) { [] :x ?y } } ?provider :x ?x FILTER (?x > ?mean) }                               | b
            { ?provider :x ?x } GROUP BY ?provider HAVING (AVG(?x) < 50)                                                     | a
            { ?provider :x ?x } GROUP BY ?provider HAVING (SUM(?x) < 50)                                                     | a
            """)
    void wrongValueExcludesOnlyItsProvider(String where, String expected) {
        assertThat(names(graphOf("'9.50' 100 'free'"), where)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            '0.5' '0.25' '1.2.3'       | true
            '0.50' '0.25' '1.2.3'      | false
            '1.9' '2.0.1'              | false
            '1.9' '1.10' '2.0.1' '2.1.0' | false
            """)
    void oneVersionThatReordersTheOthersGetsAWarning(String values, boolean isWarned) {
        assertThat(TestFacts.select(graphOf(values), "{ ?provider :x ?x } ORDER BY ?x")
                        .diagnostics())
                .hasSize(isWarned ? 1 : 0)
                .allSatisfy(text -> assertThat(text).contains("#c', the sort key ?x has two dots"));
    }

    @ParameterizedTest
    @CsvSource({"1, b a", "2, a c b"})
    void storedRowsRankAsVersionsOnlyIfTheSelectedRowsHaveOne(int last, String expected) {
        SparqlSelector selector = SparqlSelector.parse(RandomComparisons.PREFIXES
                        + "SELECT ?provider { ?provider :x ?x ; :position ?at FILTER (?at <= ?last) } ORDER BY ?x")
                .with("last", last);

        assertThat(TestFacts.names(selectFromStoredRows(graphOf("'1.9' '1.10' '1.9.1'"), selector)))
                .containsExactly(expected.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            ?provider = :a || ?amount <= ?max              ; a c
            :c != ?provider && ?amount > ?max || ?amount = 0 ; a b
            ?provider IN (:a, ?amount) || ?amount <= ?max  ; a c
            ?provider NOT IN (:a, ?amount)                 ; b c
            """)
    void storedRowsOfVersionsStillMatchAnOriginalIri(String condition, String expected) {
        SparqlSelector selector = SparqlSelector.parse(RandomComparisons.PREFIXES
                        + "SELECT ?provider { ?provider <http://www.w3.org/ns/prov#specializationOf> [] ; :x ?max FILTER ("
                        + condition + ") }")
                .with("amount", 50);

        assertThat(TestFacts.names(selectFromStoredRows(graphOf("1 2 100"), selector)))
                .containsExactly(expected.split(" "));
    }

    @Test
    void providerWithManyRowsCannotTurnNumbersIntoVersions() {
        assertThat(names(graphOf("2 1 '9.7.0','9.8.0','9.9.0'"), "{ ?provider :x ?x } ORDER BY ?x"))
                .isEqualTo("b a c");
    }

    @ParameterizedTest
    @CsvSource({"MAX(?x), b", "MIN(?x), b", "MAX(?x * 2), b"})
    void wrongValueFailsItsOwnProvidersExtreme(String aggregate, String expected) {
        String where = "{ ?provider :x ?x } GROUP BY ?provider HAVING (" + aggregate + " < 9)";

        assertThat(names(graphOf("1,'high' 2,'3'"), where)).isEqualTo(expected);
    }

    @Test
    void versionsOfOneProviderHaveAnExtreme() {
        assertThat(names(graphOf("'1.9','2.0.1'"), "{ ?provider :x ?x } GROUP BY ?provider HAVING (MAX(?x) = '2.0.1')"))
                .isEqualTo("a");
    }

    /** The one form of a value must not cost a provider the calls that the stated form would get. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            2.00 2.50 'free'                           | DATATYPE(?x) = xsd:decimal                                          | a b
            2e0 2.5e0 'free'                           | xsd:double != DATATYPE(?x)                                          | c
            '5'^^xsd:int 2.5                           | DATATYPE(?x) IN (xsd:int, xsd:string)                               | a
            2.00 'free'                                | NOT EXISTS { ?provider :x ?y FILTER (DATATYPE(?y) NOT IN (xsd:decimal)) } | a
            'PT2H'^^xsd:dayTimeDuration 2              | DATATYPE(?x) = xsd:dayTimeDuration                                  | a
            2.00 2.50                                  | <http://jena.apache.org/ARQ/function#sprintf>('%.2f', ?x) = '2.00'  | a
            2.00 3                                     | <http://jena.apache.org/ARQ/function#sprintf>('%03d', ?x) = '002'   | a
            '123' '12a'                                | ?x + '-x' = '123-x'                                                 | a
            '2030-01-01T12:00:00'^^xsd:dateTime        | xsd:dateTime('2030-01-02'^^xsd:date) - ?x = 'PT12H'^^xsd:duration   | a
            '2030-01-01T12:00:00'^^xsd:dateTime        | '2030-01-03'^^xsd:date - xsd:date(?x) = 'P2D'^^xsd:duration         | a
            '2030-01-02'^^xsd:date                     | ?x - '2030-01-01T12:00:00Z'^^xsd:dateTime = 'PT12H'^^xsd:duration   | a
            '2030-01-02'^^xsd:date                     | STR(?x - 'P1D'^^xsd:duration) = '2030-01-01'                        | a
            """)
    void oneFormBreaksNoCondition(String values, String condition, String expected) {
        assertThat(names(graphOf(values), "{ ?provider :x ?x FILTER (" + condition + ") }"))
                .isEqualTo(expected);
    }
}
