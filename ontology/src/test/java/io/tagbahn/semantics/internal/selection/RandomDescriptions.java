// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.reasoning.TestOntologies;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates rules, ontologies, descriptions and shared facts over a vocabulary so small that they often interact. */
public final class RandomDescriptions {

    static final String PREFIXES = "@prefix : <" + TestOntologies.EX + "> .\n";

    /** Pairs of a body and a head. In all templates, a capital letter after a colon stands for a random class, property or individual. */
    private static final List<String> RULES = List.of(
            "(?p :n ?n) le(?n, 1) | (?p rdfs:subClassOf :C)",
            "(?p :P ?x) (?x :n ?n) ge(?n, 1) | (?p rdf:type :C)",
            "(?p :P ?x) (?x rdf:type :C) | (?p rdf:type :C)",
            "(?p :P ?x) (?x :P ?y) | (?p :P ?y)",
            "(?p rdf:type :C) noValue(?p :P) | (?p rdf:type :C)",
            "(?p :n ?n) noValue(?p rdf:type :C) | (?p :unusual ?n)",
            "(?p :n ?n) (:I :n ?max) le(?n, ?max) | (?p :P :I)",
            "(?p :P ?x) | (?p rdfs:subClassOf ?x)",
            "(?p :P :I) | (?p owl:sameAs :I)",
            "(?p ?any :I) | (?p rdf:type :C)",
            "(?p :list ?l) listContains(?l, :I) | (?p rdf:type :C)",
            "(?p :n ?n) quotient(2, ?n, ?q) | (?p :ratio ?q)");

    private static final List<String> OTHER_RULES = List.of(
            "(?p :n ?n) (?q :n ?m) lessThan(?n, ?m) | (?p rdf:type :C)",
            "(?p :P ?x) | (?x rdf:type :C)",
            "(?p :P ?x) (?q :P ?x) notEqual(?p, ?q) | (?p :rival ?q)",
            "(?p :n ?n) | (:I :seen ?n)",
            "(?p :n ?n) noValue(?any :n 2) | (?p rdf:type :C)");

    private final Random random;

    public RandomDescriptions(Random random) {
        this.random = random;
    }

    public static Reasoning reasoning(String rules) {
        return rules.equals("rdfs")
                ? Reasoning.rdfs()
                : Reasoning.rules("test.rules", (PREFIXES + rules).getBytes(StandardCharsets.UTF_8));
    }

    public static Description description(String turtle) {
        return Description.read("provider.ttl", (PREFIXES + turtle + " .").getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a text for {@link #reasoning}. */
    public String rules() {
        if (random.nextInt(6) == 0) {
            return "rdfs";
        }
        StringBuilder text = new StringBuilder(random.nextBoolean() ? "@include <RDFS> .\n" : "");
        for (int i = random.nextInt(4); i >= 0; i--) {
            String[] rule = fill(random.nextInt(4) == 0
                            ? freeRule()
                            : pick(random.nextInt(8) == 0 ? OTHER_RULES : RULES))
                    .split("\\|", -1);
            text.append((random.nextInt(3) == 0 ? "[%2$s <- %1$s]\n" : "[%s -> %s]\n").formatted(rule[0], rule[1]));
        }
        return text.toString();
    }

    /** Returns a rule of any shape, so that the analysis meets more than the author of the templates has thought of. */
    private String freeRule() {
        List<String> bound = List.of("?a", "?a", "?b", ":I");
        List<String> any = List.of("?a", "?b", "?c", ":I");
        return "(?a :P ?b) (%s :P %s) | (%s %s %s)"
                .formatted(
                        pick(any),
                        pick(any),
                        pick(bound),
                        pick(List.of(":P", "rdf:type", "rdfs:subPropertyOf")),
                        pick(bound));
    }

    public String ontology() {
        List<String> axioms = List.of(
                ":C rdfs:subClassOf :C",
                ":C rdfs:subClassOf :C",
                ":C rdfs:subClassOf :C",
                ":C owl:equivalentClass :C",
                ":C skos:narrower :C",
                ":C rdfs:subClassOf [ rdfs:subClassOf :C ]",
                ":C owl:unionOf (:C :C)",
                ":P rdfs:subPropertyOf :P",
                ":P owl:inverseOf :P",
                ":P rdfs:range :C",
                ":C a :C",
                ":I a :C",
                ":I :P :I",
                ":I :n 1");
        List<String> odd = List.of(
                ":P rdfs:subPropertyOf rdf:type",
                ":P rdfs:subPropertyOf rdfs:subClassOf",
                ":C rdfs:subClassOf owl:Nothing");
        return Stream.generate(() -> fill(pick(random.nextInt(20) == 0 ? odd : axioms)) + " .\n")
                .limit(3 + random.nextInt(8))
                .collect(Collectors.joining());
    }

    /** Replaces {@code :other} in the tags of a description, because only edited tags can have the generated IRI of another one. */
    public static List<Tag> referringTo(String other, Description description) {
        return description.tags().stream()
                .map(tag -> Tag.parse(tag.spelling().replace(expand(":other"), expand(other))))
                .toList();
    }

    public String provider() {
        List<String> usual = List.of(
                ":n 0",
                ":n 1",
                ":n 2",
                ":n 1.5",
                ":P :I",
                ":P :I",
                ":P :C",
                "a :C",
                ":P [ a :C ; :n 1 ]",
                ":P [ :P :I ]",
                ":list (:I :I)",
                ":P :shop1");
        List<String> odd = List.of(":P :other", "a :other", "a <#kind>", "<#own> :I", ":P :i0 . :i0 :P [ :n 2 ]");
        return fill(pick(List.of("<>", ":shop1", ":shop2")) + " a :C"
                + Stream.generate(() -> " ; " + pick(usual))
                        .limit(1 + random.nextInt(4))
                        .collect(Collectors.joining())
                + (random.nextInt(8) == 0 ? " ; " + pick(odd) : ""));
    }

    public Tag sharedTag(String other) {
        return Tag.parse(expand(fill(pick(List.of(
                ":I :P :I",
                ":I a :C",
                ":I :n \"1\"^^<" + Vocabulary.XSD + "integer>",
                ":I :P " + other,
                other,
                ":C")))));
    }

    public static String expand(String text) {
        return text.replaceAll("(?<!\\S):(\\w+)", "<" + TestOntologies.EX + "$1>");
    }

    public String fill(String template) {
        return Pattern.compile(":[CPI]\\b")
                .matcher(template)
                .replaceAll(term -> term.group().toLowerCase(Locale.ROOT)
                        + random.nextInt(term.group().equals(":C") ? 6 : 3));
    }

    public <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
