// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates small graphs, and queries that nest all kinds of pattern. The parameter {@code ?v} needs a value. */
final class RandomQueries {

    static final String PREFIXES = "PREFIX : <http://t.example/> PREFIX xsd: <http://www.w3.org/2001/XMLSchema#>\n";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$[A-Z]+");

    /** Graphs match some of these with each other, and {@code =} does so with others. */
    private static final List<String> SPELLINGS =
            List.of("1", "01", "1.0", "1e0", "2", "'1'", "'a'", "'a'^^xsd:token", "'a'^^xsd:NCName", "'a'@en");

    private final Random random;
    private final boolean hasSpellings;
    private final List<String> objects = new ArrayList<>();

    RandomQueries(Random random) {
        this.random = random;
        this.hasSpellings = random.nextBoolean();
    }

    String turtle() {
        return PREFIXES
                + Stream.generate(() -> fill("$IRI $LINK $IRI . $IRI $LINK $TERM . $IRI :n $LITERAL .", 0))
                        .limit(6)
                        .collect(Collectors.joining("\n"));
    }

    String query() {
        return PREFIXES + fill("SELECT ?w ?x ?y ?z { $GROUP }", 3);
    }

    /** In a pattern, Jena's graph matches a plain string with one of a derived type only if the subject is unknown. */
    String value() {
        return fill("$TERM", 0).replaceFirst("^'a'.*", "'1'");
    }

    private String fill(String template, int depth) {
        return PLACEHOLDER.matcher(template).replaceAll(name -> {
            List<String> choices = choicesOf(name.group(), depth);
            String choice = choices.get(random.nextInt(choices.size()));
            return Matcher.quoteReplacement(fill(choice, name.group().equals("$GROUP") ? depth - 1 : depth));
        });
    }

    private List<String> choicesOf(String placeholder, int depth) {
        return switch (placeholder) {
            case "$GROUP" ->
                depth <= 0
                        ? List.of("$BLOCK", "$BLOCK", "$BLOCK FILTER ($TEST)", "$VALUES")
                        : List.of("$BLOCK", "$BLOCK $PART", "$BLOCK $PART $PART", "$PART $PART", "$PART {} $BLOCK");
            case "$PART" ->
                List.of(
                        "{ $GROUP }",
                        "OPTIONAL { $GROUP }",
                        "OPTIONAL { $BLOCK FILTER ($TEST) }",
                        "{ $GROUP } UNION { $GROUP }",
                        "MINUS { $GROUP }",
                        "FILTER ($TEST)",
                        "FILTER ($TEST)",
                        "FILTER EXISTS { $GROUP }",
                        "FILTER (NOT EXISTS { $GROUP } || $TEST)",
                        "{ $BLOCK BIND ($EXPRESSION AS $VAR) }",
                        "BIND ($EXPRESSION AS $VAR)",
                        "$VALUES",
                        "{ $SUBQUERY }");
            case "$SUBQUERY" ->
                List.of(
                        "SELECT ?x ?y { $GROUP }",
                        "SELECT DISTINCT ?x ?z { $GROUP }",
                        "SELECT DISTINCT * { $GROUP }",
                        "SELECT ?x ?y { $GROUP } ORDER BY ?y DESC(?x) LIMIT 2",
                        "SELECT DISTINCT ?x ?w { $GROUP } ORDER BY ?w ?x LIMIT 2 OFFSET 1",
                        "SELECT DISTINCT ?x { $GROUP } ORDER BY ?y ?x LIMIT 2",
                        "SELECT ?x (COUNT(*) AS ?w) { $GROUP } GROUP BY ?x",
                        "SELECT ?y (MAX(?x) AS ?w) { $GROUP } GROUP BY ?y HAVING (COUNT(?x) > 1)",
                        "SELECT (COUNT(DISTINCT *) AS ?w) { $GROUP }");
            case "$VALUES" ->
                List.of(
                        "VALUES $VAR { $TERM $TERM :absent }",
                        "VALUES $VAR { $TERM UNDEF }",
                        "VALUES (?x ?y) { ($IRI UNDEF) (UNDEF $TERM) ($IRI $TERM) }");
            case "$BLOCK" -> newBlock();
            case "$TRIPLE" ->
                List.of(
                        "$VAR $LINK $OBJECT .",
                        "?x $LINK $OBJECT .",
                        "?x :n $OBJECT .",
                        "$VAR :n $OBJECT .",
                        "$VAR $PATH $OBJECT .",
                        "$VAR $PATH $OBJECT .",
                        "$IRI $PATH $OBJECT .",
                        "$VAR $PATH $IRI .",
                        "$VAR $LINK ?v .",
                        "$IRI $VAR $OBJECT .");
            case "$OBJECT" -> List.of(hasSpellings ? objects.remove(0) : "$VAR");
            case "$PATH" ->
                hasSpellings
                        ? List.of(":a/:n", ":a|:n", ":a/(:b|:n)")
                        : List.of(":a/:b", "^:a", ":a|:b", ":a*", ":b+", ":a?", ":a/:b*", ":a*/:b", ":a?/:b*", "!:a");
            case "$TEST" ->
                List.of(
                        "$VAR = $TERM",
                        "$VAR = ?v",
                        "$VAR = $VAR",
                        "$VAR != $VAR",
                        "$VAR < 2",
                        "sameTerm($VAR, $TERM)",
                        "sameTerm($VAR, $VAR)",
                        "$VAR IN ($IRI, $IRI, $TERM)",
                        "$VAR NOT IN ($TERM, ?v)",
                        "$VAR = $IRI || $TERM = $VAR",
                        "($TEST) || ($TEST)",
                        "($TEST) && ($TEST)",
                        "BOUND($VAR)",
                        "!BOUND($VAR)",
                        "$VAR = IRI(CONCAT('http://t.example/', 'c1'))",
                        "?v != 1");
            case "$EXPRESSION" -> List.of("$VAR", "$VAR + 1", "$TERM", "COALESCE($VAR, $TERM)", "1 / 0", "$TEST");
            case "$VAR" -> List.of("?w", "?x", "?x", "?y", "?y", "?z");
            case "$LINK" -> List.of(":a", ":b");
            case "$TERM" -> List.of("$IRI", "$LITERAL");
            case "$IRI" -> List.of(":c0", ":c1", ":c2", ":c3");
            case "$LITERAL" -> hasSpellings ? SPELLINGS : List.of("1", "2", "'a'", "'1'");
            default -> throw new IllegalArgumentException(placeholder);
        };
    }

    /** If two patterns of a block have one variable as their object, ARQ gives it the spelling of whichever it matches first. */
    private List<String> newBlock() {
        objects.clear();
        objects.addAll(List.of("?w", "?y", "?z"));
        Collections.shuffle(objects, random);
        return List.of("$TRIPLE {}", "$TRIPLE {}", "$TRIPLE $TRIPLE {}", "$TRIPLE $TRIPLE $TRIPLE {}");
    }
}
