// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import static io.tagbahn.semantics.internal.reasoning.TestFacts.graphOf;
import static io.tagbahn.semantics.internal.reasoning.TestFacts.names;
import static io.tagbahn.semantics.internal.reasoning.TestFacts.select;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.semantics.internal.selection.FactGraph;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever values one provider states, a selector succeeds and treats the other providers as it did before. */
@Tag("extended")
class OddFactsTest {

    private static final long SEED = Long.getLong("selectors.seed", 1);

    private static final List<String> VALUES = split("""
            0 ; 0.00 ; -1 ; 0.3 ; 2147483648 ; -99999999999999999999999 ; -0.0e0 ; 1.7e308 ; 4.9e-324
            'NaN'^^xsd:double ; '-INF'^^xsd:float ; 'many'^^xsd:integer ; '300'^^xsd:byte ; true ; 'maybe'^^xsd:boolean
            '' ; ' 1 ' ; '1e999999999' ; '(' ; '$9\\\\' ; 'a b--c' ; '\\U0001F600' ; 'Karte'@de ; 'P99999999999999D'
            '2030-01-31T24:00:00'^^xsd:dateTime ; '-0001-01-01T00:00:00+14:00'^^xsd:dateTime ; '2030-02-30'^^xsd:date
            '2147483647-12-31T23:59:59Z'^^xsd:dateTime ; '0000-01-01'^^xsd:date ; '23:59:60'^^xsd:time ; '--02-29'^^xsd:gMonthDay
            'P1M'^^xsd:yearMonthDuration ; 'PT0S'^^xsd:dayTimeDuration ; '-P1Y1D'^^xsd:duration ; 'P2147483647D'^^xsd:duration
            'PT2147483647S'^^xsd:duration ; '[1]'^^<http://w3id.org/awslabs/neptune/SPARQL-CDTs/List> ; '<a'^^rdf:XMLLiteral
            'x'^^:unit ; xsd:duration ; rdf:langString ; <http://w3id.org/awslabs/neptune/SPARQL-CDTs/List> ; []
            """);

    /** Every operator and function of SPARQL 1.1 that takes a value, and every cast that a selector may use. */
    private static final List<String> EXPRESSIONS = Stream.of(
                    split(
                            "?a ; !?a ; +?a ; -?a ; ?a IN (?b, 1) ; ?a NOT IN (?b) ; EXISTS { ?provider :b ?z FILTER (?z < ?a) }"),
                    split("IF(?a, ?b, 1) ; SUBSTR('text', ?a, ?b) ; REGEX('text', ?a, ?b) ; REPLACE(?a, ?b, ?a)"),
                    split("REPLACE('text', 't', ?a, ?b)"),
                    forEach("|| && = != < > <= >= + - * /", "?a %s ?b"),
                    forEach("""
                            STR LANG DATATYPE IRI URI BNODE ABS CEIL FLOOR ROUND STRLEN UCASE LCASE ENCODE_FOR_URI YEAR MONTH DAY
                            HOURS MINUTES SECONDS TIMEZONE TZ MD5 SHA1 SHA256 SHA384 SHA512 isIRI isURI isBlank isLiteral isNumeric
                            xsd:boolean xsd:double xsd:float xsd:decimal xsd:integer xsd:int xsd:long xsd:nonNegativeInteger
                            xsd:positiveInteger xsd:dateTime xsd:date xsd:string""", "%s(?a)"),
                    forEach("""
                            LANGMATCHES CONCAT SUBSTR CONTAINS STRSTARTS STRENDS STRBEFORE STRAFTER COALESCE STRLANG STRDT
                            sameTerm REGEX""", "%s(?a, ?b)"))
            .flatMap(List::stream)
            .toList();

    /** The places of an expression in a query. */
    private static final List<String> QUERIES = Stream.of(
                    split("""
                            { ROWS FILTER (%s) } ; { ROWS } ORDER BY DESC(%s) ; { ROWS } GROUP BY ?provider (%s)
                            { ROWS BIND (%s AS ?v) FILTER (BOUND(?v)) OPTIONAL { ?provider :b ?v } }
                            { ROWS OPTIONAL { ?provider a ?type FILTER (%s) } } ORDER BY ?type
                            { { SELECT * { ROWS } ORDER BY (%s) } } ; { { SELECT * { ROWS } ORDER BY (%s) LIMIT 900 } }
                            """),
                    forEach(
                            "COUNT SUM MIN MAX AVG SAMPLE GROUP_CONCAT",
                            "{ ROWS } GROUP BY ?provider ORDER BY %s(%%s)"))
            .flatMap(List::stream)
            .toList();

    private static final List<String> USUAL = List.of(
            ":usual1 a :payment ; :a 6 ; :b 2 .",
            ":usual2 a :payment ; :a 0.5 ; :b 4 .",
            ":usual3 a :payment ; :a 'text' ; :b 't' .");
    private static final FactGraph ONLY_USUAL = graphOf(USUAL);

    private final Random random = new Random(SEED);
    private final List<String> failures = new ArrayList<>();

    private static List<String> split(String items) {
        return List.of(items.split(" ; |\n"));
    }

    private static List<String> forEach(String names, String format) {
        return Stream.of(names.split("\\s+")).map(format::formatted).toList();
    }

    private static FactGraph withOdd(Stream<String> descriptions) {
        return graphOf(Stream.concat(USUAL.stream(), descriptions).toList());
    }

    private String anyOf(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void check(FactGraph graph, String place, String expression) {
        String query = place.replace("ROWS", expression.contains("?b") ? "?provider :a ?a ; :b ?b" : "?provider :a ?a")
                .formatted(expression);
        List<String> expected = names(select(ONLY_USUAL, query));
        try {
            List<String> found = new ArrayList<>(names(select(graph, query)));
            found.removeIf(name -> name.startsWith("odd"));
            // New blank nodes have no fixed order.
            if (query.contains("BNODE") ? found.size() != expected.size() : !found.equals(expected)) {
                failures.add(query + " selects " + found + " instead of " + expected);
            }
        } catch (RuntimeException | StackOverflowError e) {
            failures.add(query + " throws " + e);
        }
    }

    @Tag("slow")
    @Test
    void everyExpressionSurvivesEveryPairOfValues() {
        String all = String.join(", ", VALUES);
        FactGraph graph = withOdd(Stream.of(":odd a :payment ; :a " + all + " ; :b " + all + " ."));

        EXPRESSIONS.forEach(expression -> check(graph, "{ ROWS } ORDER BY (%s)", expression));
        QUERIES.forEach(place -> check(graph, place, "?a"));

        assertThat(failures).isEmpty();
    }

    @Tag("slow")
    @Test
    void nestedExpressionsSurviveInEveryPartOfAQuery() {
        FactGraph graph = withOdd(IntStream.range(0, 40)
                .mapToObj(i -> ":odd%d a :payment ; :a %s, %s ; :b %s ."
                        .formatted(i, anyOf(VALUES), anyOf(VALUES), anyOf(VALUES))));

        for (int i = 0; i < Integer.getInteger("selectors.queries", 150); i++) {
            String nested = Pattern.compile("\\?[ab]")
                    .matcher(EXPRESSIONS.get(i % EXPRESSIONS.size()))
                    .replaceAll(variable ->
                            random.nextBoolean() ? "$0" : Matcher.quoteReplacement("(" + anyOf(EXPRESSIONS) + ")"));
            check(graph, anyOf(QUERIES), nested);
        }

        assertThat(failures).as("seed %d", SEED).isEmpty();
    }

    @Test
    void divisionByZeroIsAnErrorOfItsRowOnly() {
        FactGraph graph = withOdd(Stream.of(":odd a :payment ; :a 9 ; :b 0.00 ."));

        assertThat(names(select(graph, "{ ?provider :a ?a ; :b ?b } ORDER BY DESC(?a / ?b)")))
                .containsExactly("usual1", "usual2", "odd", "usual3");
        assertThat(names(select(graph, "{ ?provider :a ?a ; :b ?b FILTER (?a / ?b > 1 || ?b = 0) }")))
                .containsExactly("odd", "usual1");
    }

    @Test
    void valueThatIsTooCostlyIsAnErrorOfItsRowOnly() {
        FactGraph graph = withOdd(Stream.of(
                ":odd1 a :payment ; :a '" + "t".repeat(7_000) + "' ; :b '(.*t){30}b' .",
                ":odd2 a :payment ; :a " + "9".repeat(7_000) + " ."));

        split("REPLACE(?a, 't', ?a) ; REGEX(?a, '^((t|e|x))*$') ; REGEX(?a, ?b) ; ?a" + " * ?a".repeat(10))
                .forEach(expression -> check(graph, "{ ROWS } ORDER BY (%s)", expression));

        assertThat(failures).isEmpty();
    }

    @Test
    void subquerySortsValuesThatHaveNoTotalOrder() {
        // ARQ compares dates of one type by value, and those of different types as text.
        String dates = IntStream.range(0, 200)
                .mapToObj(i -> anyOf(split("'-%d'^^xsd:gYear ; '-%d-01'^^xsd:gYearMonth"))
                        .formatted(random.nextInt(1_000, 10_000)))
                .collect(Collectors.joining(", "));

        FactGraph graph = withOdd(Stream.of(":odd a :payment ; :a " + dates + " ."));

        for (int i = 0; i < 25; i++) {
            String shuffled = "{ SELECT * { ROWS BIND (MD5(CONCAT(STR(?a), '" + i + "')) AS ?h) } ORDER BY ?h }";
            check(graph, "{ { SELECT * { " + shuffled + " } ORDER BY %s } }", "?a");
        }

        assertThat(failures).as("seed %d", SEED).isEmpty();
    }

    @Test
    void pathFollowsTheLongestChainThatADescriptionCanHave() {
        String chain = IntStream.range(0, 9_990)
                .mapToObj(i -> "<#%d> :a <#%d> .".formatted(i, i + 1))
                .collect(Collectors.joining("\n"));

        FactGraph graph = withOdd(Stream.of(":odd a :payment ; :a <#0> . " + chain));

        CompletableFuture.runAsync(
                        () -> check(graph, "{ ?provider a :payment ; :a+ %s }", "?a"),
                        task -> new Thread(null, task, "selector", FactGraph.STACK_BYTES).start())
                .join();

        assertThat(failures).isEmpty();
    }
}
