// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.semantics.internal.axioms.Vocabulary;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates descriptions, and queries that compare them or calculate with the parameters {@code ?a} and {@code ?b}.
 * Their patterns may have the parameters {@code ?c} and {@code ?d}.
 */
final class RandomComparisons {

    static final String PREFIXES = "PREFIX : <https://shop.example/ns#> PREFIX xsd: <" + Vocabulary.XSD + ">\n";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$[A-Z]+");

    /** Each list has values that compare with each other. Some of them tie. */
    private static final List<List<String>> KINDS = List.of(
            List.of("0", "1", "2", "3", "-1"),
            List.of("1", "1.0", "1e0", "0.5", "2", "2.5e0", "0", "-0e0"),
            List.of("0.1", "1e-1", "'0.1'^^xsd:float", "0.10000000000000000001", "0.09999999999999999999", "1"),
            List.of("'9.00'", "9.0", "'10'", "'2'", "2", "0.25", "'1.2.3'"),
            List.of("'1.9'", "'1.10'", "'1.9.0'", "'1.9.1'", "'2.0.0-rc1'", "2"),
            List.of("'a'", "'b'", "'B'", "''", "'10'"),
            List.of("'a'@en", "'a'@de", "'b'@en", "'a'", "'a'^^xsd:token"),
            List.of("true", "false"),
            List.of(":eur", ":usd", ":unknown"),
            List.of(
                    "'2030-01-01'^^xsd:date",
                    "'2030-01-02'^^xsd:date",
                    "'2031-01-01'^^xsd:date",
                    "'2030-01-01T12:00:00'^^xsd:dateTime"),
            List.of(
                    "'2030-01-01T12:00:00Z'^^xsd:dateTime",
                    "'2030-01-01T13:00:00+01:00'^^xsd:dateTime",
                    "'2030-01-01T20:00:00+12:00'^^xsd:dateTime",
                    "'2030-01-01T15:00:00'^^xsd:dateTime",
                    "'2030-01-01T01:00:00-12:00'^^xsd:dateTime",
                    "'2030-01-01T09:00:00'^^xsd:dateTime"),
            List.of("'P1M'^^xsd:duration", "'P30D'^^xsd:duration", "'P31D'^^xsd:duration", "'PT1H'^^xsd:duration"),
            List.of(
                    "'PT1H'^^xsd:duration",
                    "'PT60M'^^xsd:duration",
                    "'P1D'^^xsd:duration",
                    "'PT24H'^^xsd:duration",
                    "'PT1H'^^xsd:dayTimeDuration"),
            List.of(
                    "'12:00:00Z'^^xsd:time",
                    "'13:00:00+01:00'^^xsd:time",
                    "'12:00:00.0Z'^^xsd:time",
                    "'12:00:00.50Z'^^xsd:time",
                    "'12:00:00.5Z'^^xsd:time"),
            List.of(
                    "'1'^^xsd:int",
                    "'01'^^xsd:integer",
                    "1.00",
                    "'1'^^xsd:boolean",
                    "true",
                    "0e0",
                    "-0e0",
                    "'0'^^xsd:float"),
            List.of("'x'^^:custom", "'y'^^:custom"));

    /** Only a description may have these. */
    private static final List<String> BROKEN = List.of("'x'^^xsd:integer", "'NaN'^^xsd:double", "'INF'^^xsd:double");

    private static final List<String> PATTERNS = List.of(
            "?provider :x ?x ; :y ?y ; :z ?z",
            "?provider :offers [ :x ?x ; :y ?y ] ; :z ?z",
            "?provider :z ?z OPTIONAL { ?provider :x ?x } OPTIONAL { ?provider :y ?y }",
            "?provider a :card OPTIONAL { ?provider :x ?x ; :z ?z FILTER (?x != ?z) } OPTIONAL { ?provider :y ?y }",
            "{ ?provider :x ?x ; :z ?z } UNION { ?provider :offers [ :y ?y ; :x ?z ] }",
            "{ SELECT ?provider (MAX(?any) AS ?x) (COUNT(*) AS ?y) { ?provider :offers/:x ?any } GROUP BY ?provider } ?provider :z ?z",
            "{ SELECT DISTINCT ?provider ?x { ?provider :x ?x ; :y ?z } } ?provider :y ?y OPTIONAL { ?provider :z ?z }",
            "?provider :x ?x ; :z ?z BIND (?x / ?z AS ?y)",
            "{ ?provider :x ?x ; :z ?z FILTER ($COMPARISON) } BIND (?x AS ?y)",
            "?provider :y ?y OPTIONAL { ?provider :x ?x BIND (1 / ?x AS ?z) }",
            "?provider :x ?x ; :z ?z VALUES ?y { 1 'a' UNDEF }",
            "?provider :y ?y ; :z ?z MINUS { ?provider :x 1 } OPTIONAL { ?provider :x ?x }",
            "{ ?owner :x ?x ; :y ?y ; :z ?z BIND (IF(?x = 1, 'text', ?owner) AS ?provider) }",
            "?provider :x ?x ; :y ?y BIND ($CALCULATION AS ?z)",
            "?provider :x ?x ; :z ?z BIND ($CALCULATION AS ?y) ?provider :offers []",
            "?provider :x ?x BIND ($CALCULATION AS ?z) OPTIONAL { ?provider :y ?y } MINUS { ?provider :x 1 }",
            "?provider :y ?y OPTIONAL { ?provider :x ?x } BIND ($CALCULATION AS ?v) BIND (COALESCE(?v, ?y) AS ?z)",
            // These use a parameter in a way that makes the rows depend on it.
            "?provider :x ?x ; :z ?z OPTIONAL { ?provider :y ?y FILTER (?y != ?b) }",
            "?provider :x ?x ; :y ?y, ?b ; :z ?z",
            "?provider :x ?x ; :z ?z BIND (COALESCE(?b, ?x) AS ?y) ?provider :y ?y",
            "{ SELECT ?provider ?x ?y ?z { ?provider :x ?x ; :y ?y ; :z ?z FILTER (?x >= ?b) } }");

    /** It gives {@link #PLACES} an equivalent name, a former name, a deprecated one, and values. */
    static final String ONTOLOGY = PREFIXES + """
            :bayern a owl:Class ; owl:equivalentClass :bavaria .
            :peking a owl:Class ; owl:deprecated true ; owl:equivalentClass :beijing .
            :prussia a owl:Class ; owl:deprecated true .
            :bavaria rdfs:subClassOf :germany ; :x 1, 'a', 'PT1H'^^xsd:duration .
            :beijing :x 1.0, 2, '2030-01-01T12:00:00Z'^^xsd:dateTime .
            """;

    private static final List<String> PLACES =
            List.of(":bavaria", ":bayern", ":beijing", ":peking", ":prussia", ":germany", ":p1", ":part");

    private static final List<String> MATCHES = List.of(
            "",
            "",
            "",
            "?provider :x ?c .",
            "?provider :offers [ :x ?c ] .",
            "?provider :serves ?d .",
            "?provider :serves ?d ; :y ?c .",
            "?provider a ?d .",
            "?d :serves ?place . ?provider :serves ?place .",
            "{ ?provider :x ?c ; :serves ?d } { ?provider :offers [ :x ?c ; :serves ?d ] }",
            "{ ?provider :serves ?d MINUS { ?provider :x 2 } BIND (1 AS ?one) }",
            "?provider :serves [ :x ?c ] .",
            "?provider :serves ?d ; :offers [ :x ?c ] .",
            "?provider :serves [ <http://www.w3.org/2000/01/rdf-schema#subClassOf> ?d ] .",
            "?provider :serves ?place . ?d <http://www.w3.org/2000/01/rdf-schema#subClassOf> ?place .",
            "?provider :serves ?d . ?d :x ?x .",
            "?provider a :card OPTIONAL { ?provider :z ?z } ?provider :x ?c .",
            "?provider ?link ?d .",
            "?provider ?link ?c .",
            "$OTHERMATCH",
            "$OTHERMATCH");

    /** In these, a value does more than leave out rows. */
    private static final List<String> OTHER_MATCHES = List.of(
            "?provider a :card OPTIONAL { ?provider :serves ?d ; :z ?z }",
            "?provider :serves ?d MINUS { ?other :x 2 ; :serves ?d }",
            "{ ?provider :serves ?d } UNION { ?provider :x 1 }",
            "?provider :serves ?d FILTER NOT EXISTS { ?provider :offers/:serves ?d }",
            "?provider :serves? ?d .",
            "{ SELECT ?provider { ?provider :serves ?d } ORDER BY ?provider LIMIT 2 }");

    private static final List<String> CONDITIONS = List.of(
            "$COMPARISON",
            "$COMPARISON",
            "$COMPARISON && $COMPARISON",
            "$COMPARISON || $COMPARISON",
            "!($COMPARISON)",
            "!BOUND(?x) || $COMPARISON",
            "$COMPARISON && isLiteral(?z)",
            "$PARAMETER || $OPERAND",
            "$PARAMETER IN ($OPERAND, $OPERAND)",
            "$OPERAND NOT IN ($PARAMETER, 1)",
            "EXISTS { ?provider :x 2 } || $COMPARISON",
            "$COMPARISON && NOT EXISTS { ?provider :y ?other FILTER (?other > ?b) }",
            "$CALCULATION $OPERATOR $OPERAND",
            "?z $OPERATOR ?x && $COMPARISON",
            "$COMPARISON && STR(?b) != 'a'");

    private static final List<String> CALCULATIONS = List.of(
            "(?x + ?y * $PARAMETER)",
            "($OPERAND - $PARAMETER)",
            "(xsd:double(?x) / $PARAMETER)",
            "STR(?x / 2 * $PARAMETER)",
            "ABS($PARAMETER)",
            "COALESCE(?y, $PARAMETER)",
            "COALESCE(?x * $PARAMETER, $OPERAND, :bayern)",
            "IF($COMPARISON, ?x, $PARAMETER)",
            "IF(BOUND(?y) && ?x < ?y, $PARAMETER, ?provider)",
            "IF(EXISTS { ?provider :x 2 }, $PARAMETER, ?x)",
            "CONCAT(STR(?x), '.', STR($PARAMETER))",
            "REPLACE(STR(?x), '1', STR($PARAMETER))",
            "sameTerm(?x, $PARAMETER)");

    private static final List<String> QUERIES = List.of(
            "SELECT ?provider { $WHERE } ORDER BY $KEY LIMIT 1",
            "SELECT ?provider { $WHERE } ORDER BY $KEY $KEY",
            "SELECT DISTINCT ?provider { $WHERE } ORDER BY $KEY OFFSET 0",
            "SELECT REDUCED * { $WHERE } LIMIT 2",
            "SELECT DISTINCT ?provider { $WHERE }",
            "SELECT * { $WHERE } ORDER BY $KEY",
            "SELECT ?provider (?z + 1 AS ?cost) { $WHERE } ORDER BY ?cost",
            "SELECT ?provider { $WHERE } ORDER BY (?z > ?b) $KEY",
            "SELECT ?provider ?z ($CALCULATION AS ?cost) { $WHERE } ORDER BY DESC(?cost) $KEY",
            "SELECT ?provider ($CALCULATION AS ?cost) ?x { $WHERE } ORDER BY $KEY",
            "SELECT DISTINCT ?provider ($CALCULATION AS ?cost) { $WHERE }",
            "SELECT ?provider (MAX(?x) AS ?top) { $PATTERN } GROUP BY ?provider ORDER BY (?top * ?a + AVG(?y))",
            "SELECT ?provider { $PATTERN } GROUP BY ?provider HAVING (COUNT(?x) $OPERATOR ?a) ORDER BY COUNT(?z)");

    private final Random random;
    private final List<String> compared;
    private final List<String> sorted;
    private final boolean isMixed;

    RandomComparisons(Random random) {
        this.random = random;
        this.compared = pick(KINDS);
        this.sorted = pick(KINDS);
        this.isMixed = random.nextInt(3) == 0;
    }

    String description(int provider) {
        return PREFIXES + ":p" + provider + " a :card"
                + Stream.generate(() -> pick(List.of(
                                " ; :x " + stated(compared),
                                " ; :y " + stated(compared),
                                " ; :z " + stated(sorted),
                                " ; :serves " + pick(PLACES) + ", " + pick(PLACES) + " ; a " + pick(PLACES),
                                " ; :offers [ :x " + stated(compared) + " ; :y " + stated(compared) + " ; :serves "
                                        + pick(PLACES) + " ]")))
                        .limit(6 + random.nextInt(6))
                        .collect(Collectors.joining())
                        .replace(":p" + provider, ":p0" + provider) // a provider is a resource that nothing refers to
                + (random.nextInt(3) == 0 ? namedPart() : "")
                + " .";
    }

    private String namedPart() {
        return " ; :serves :part . :part :x " + stated(compared) + " ; :serves :bavaria";
    }

    private String stated(List<String> usual) {
        return pick(!isMixed || random.nextInt(5) > 0 ? usual : random.nextInt(4) == 0 ? BROKEN : pick(KINDS));
    }

    String value() {
        return pick(random.nextInt(5) > 0 ? compared : pick(KINDS));
    }

    String place() {
        return random.nextInt(8) > 0 ? pick(PLACES) : ":atlantis";
    }

    String query() {
        String query = fill(pick(QUERIES));
        boolean assignsMatchedVariable = query.matches(".*:z \\?z.* AS \\?z.*");
        return assignsMatchedVariable ? query() : PREFIXES + query;
    }

    private String fill(String template) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(name -> Matcher.quoteReplacement(fill(pick(choicesOf(name.group())))));
    }

    private static List<String> choicesOf(String placeholder) {
        return switch (placeholder) {
            case "$WHERE" ->
                List.of(
                        "$MATCH $PATTERN FILTER ($CONDITION)",
                        "FILTER ($CONDITION) $MATCH $PATTERN FILTER ($CONDITION)",
                        "$MATCH $PATTERN FILTER (?x $OPERATOR ?y)",
                        "$MATCH $PATTERN");
            case "$MATCH" -> MATCHES;
            case "$OTHERMATCH" -> OTHER_MATCHES;
            case "$PATTERN" -> PATTERNS;
            case "$CONDITION" -> CONDITIONS;
            case "$CALCULATION" -> CALCULATIONS;
            case "$COMPARISON" ->
                List.of(
                        "$PARAMETER $OPERATOR $OPERAND",
                        "$OPERAND $OPERATOR $PARAMETER",
                        "?a $OPERATOR ?x",
                        "?a $OPERATOR ?b");
            case "$PARAMETER" -> List.of("?a", "?a", "?b");
            case "$OPERATOR" -> List.of("<", "<=", ">", ">=", "=", "!=");
            case "$OPERAND" -> List.of("?x", "?x", "?y", "?y", "(1 / ?x)", "STR(?y)", "COALESCE(?x, ?y)", "1");
            case "$KEY" -> List.of("?z", "?z", "DESC(?z)", "?x", "(1 / ?z)", "DESC(STR(?y))", "ASC($CALCULATION)");
            default -> throw new IllegalArgumentException(placeholder);
        };
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
