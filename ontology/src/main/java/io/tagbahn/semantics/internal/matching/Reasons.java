// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.matching;

import static io.tagbahn.semantics.internal.description.Facts.OWL;
import static io.tagbahn.semantics.internal.description.Facts.RDF;
import static io.tagbahn.semantics.internal.description.Facts.RDFS;
import static io.tagbahn.semantics.internal.description.Facts.SKOS;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.closure.Concepts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Puts the axioms that explain a match into words: "cards is a card-payment, which is a payment". Axioms whose terms
 * have a prefix that the user declared stay in RDF, because that user writes RDF.
 */
public final class Reasons {

    private static final String IS_A = "is a";
    private static final String SAME = "is the same as";

    private static final Map<String, String> VERBS = Map.ofEntries(
            Map.entry(RDF + "type", IS_A),
            Map.entry(RDFS + "subClassOf", IS_A),
            Map.entry(RDFS + "subPropertyOf", "is a kind of"),
            Map.entry(OWL + "equivalentClass", SAME),
            Map.entry(OWL + "equivalentProperty", SAME),
            Map.entry(OWL + "sameAs", SAME),
            Map.entry(OWL + "inverseOf", "is the inverse of"),
            Map.entry(SKOS + "exactMatch", SAME),
            Map.entry(SKOS + "broader", "is narrower than"),
            Map.entry(SKOS + "broadMatch", "is narrower than"),
            Map.entry(SKOS + "narrower", "is broader than"),
            Map.entry(SKOS + "narrowMatch", "is broader than"));

    private static final Pattern AXIOM = Pattern.compile("<([^<>]++)> <([^<>]++)> <([^<>]++)>");
    private static final Pattern TAKES_AN = Pattern.compile("(?i)(?!us[eua]|uni|eu|one)[aeiou]");

    private record Clause(String subject, String verb, String object) {}

    private final List<String> lines = new ArrayList<>();

    /** The clauses of the current sentence. The object of each is the subject of the next. */
    private final List<Clause> chain = new ArrayList<>();

    private Reasons() {}

    /**
     * Returns one line per chain of axioms.
     *
     * @param abbreviate replaces the IRIs in a text with the user's prefixed names
     */
    public static List<String> of(List<String> axioms, UnaryOperator<String> abbreviate) {
        boolean isTaxonomy = axioms.stream()
                .flatMap(axiom -> clause(axiom).stream())
                .anyMatch(clause -> PlainNames.isTerm(clause.subject()));
        Reasons reasons = new Reasons();
        for (String axiom : axioms) {
            clause(axiom)
                    .filter(clause -> isTaxonomy || !hasPrefix(clause.subject(), abbreviate))
                    .ifPresentOrElse(reasons::add, () -> {
                        reasons.endSentence();
                        reasons.lines.add(inRdf(axiom, abbreviate));
                    });
        }
        reasons.endSentence();
        return reasons.lines;
    }

    private static boolean hasPrefix(String iri, UnaryOperator<String> abbreviate) {
        return !abbreviate.apply("<" + iri + ">").startsWith("<");
    }

    private static String inRdf(String axiom, UnaryOperator<String> abbreviate) {
        if (axiom.endsWith(Match.FOREIGN_TAG)) {
            return abbreviate.apply(axiom.substring(0, axiom.length() - Match.FOREIGN_TAG.length()))
                    + " (registered by another host)";
        }
        if (axiom.endsWith(Match.TAG)) {
            return abbreviate.apply(axiom.substring(0, axiom.length() - Match.TAG.length())) + " (a registered tag)";
        }
        return axiom.endsWith(Match.DERIVED)
                ? abbreviate.apply(axiom.substring(0, axiom.length() - Match.DERIVED.length()))
                        + " (derived by the reasoner)"
                : abbreviate.apply(axiom);
    }

    private static Optional<Clause> clause(String axiom) {
        Matcher parts = AXIOM.matcher(axiom);
        return parts.matches()
                ? Optional.ofNullable(VERBS.get(parts.group(2)))
                        .map(verb -> new Clause(parts.group(1), verb, parts.group(3)))
                : Optional.empty();
    }

    private void add(Clause clause) {
        Clause swapped = new Clause(clause.object(), clause.verb(), clause.subject());
        if (!extend(clause) && !(clause.verb().equals(SAME) && extend(swapped))) {
            endSentence();
            chain.add(clause);
        }
    }

    private boolean extend(Clause clause) {
        if (chain.isEmpty() || chain.get(0).subject().equals(clause.object())) {
            chain.add(0, clause);
            return true;
        }
        return chain.get(chain.size() - 1).object().equals(clause.subject()) && chain.add(clause);
    }

    private void endSentence() {
        if (chain.isEmpty()) {
            return;
        }
        Map<String, Long> conceptsByName = chain.stream()
                .flatMap(clause -> Stream.of(clause.subject(), clause.object()))
                .filter(term -> !PlainNames.isTerm(term))
                .distinct()
                .collect(Collectors.groupingBy(Reasons::name, Collectors.counting()));
        lines.add(shown(chain.get(0).subject(), conceptsByName) + " "
                + chain.stream()
                        .map(clause -> predicate(clause, shown(clause.object(), conceptsByName)))
                        .collect(Collectors.joining(", which ")));
        chain.clear();
    }

    private static String predicate(Clause clause, String object) {
        if (!clause.verb().equals(IS_A)) {
            return clause.verb() + " " + object;
        } else if (PlainNames.isTerm(clause.subject()) && name(clause.subject()).equals(object)) {
            return "names the concept " + object;
        }
        return (TAKES_AN.matcher(object).lookingAt() ? "is an " : "is a ") + object;
    }

    /** Returns a concept's short name, or its IRI if another concept in the sentence has the same short name. */
    private static String shown(String term, Map<String, Long> conceptsByName) {
        String name = name(term);
        boolean isClear = PlainNames.isTerm(term) || (!name.isEmpty() && conceptsByName.getOrDefault(name, 1L) == 1);
        return isClear ? name : "<" + term + ">";
    }

    private static String name(String term) {
        return PlainNames.isTerm(term) ? PlainNames.name(term) : Concepts.shortName(new Iri(term));
    }
}
