// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.axioms;

import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** Selects the axioms that one ontology contributes to a closure, and collects warnings about the others. */
public final class AxiomReader {

    /** Maximum warnings of one kind per document. */
    static final int WARNINGS_MAX = 20;

    private final Ontology ontology;
    private final OntologyScope scope;
    private final String blankPrefix;
    private final List<Axiom> axioms = new ArrayList<>();
    private final List<Axiom> omitted = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private int reservedCount;
    private final List<Axiom> foreign = new ArrayList<>();

    /** @param blankPrefix keeps this document's blank nodes distinct from those of other documents */
    public AxiomReader(Ontology ontology, OntologyScope scope, String blankPrefix) {
        this.ontology = ontology;
        this.scope = scope;
        this.blankPrefix = blankPrefix;
        ontology.stated().axioms().forEach(this::accept);
    }

    public List<Axiom> axioms() {
        return axioms;
    }

    public List<Axiom> omitted() {
        return omitted;
    }

    private void accept(Axiom stated) {
        Axiom axiom = stated.withBlanksOf(blankPrefix);
        if (narrowsReserved(axiom)) {
            if (!isDeclaration(axiom) && ++reservedCount <= WARNINGS_MAX) {
                warnings.add("ignored, because it redefines a term of a reserved vocabulary: " + shown(axiom));
            }
            omitted.add(axiom);
            return;
        }
        if (isForeign(axiom)) {
            foreign.add(axiom);
            if (scope == OntologyScope.OWN_NAMESPACE) {
                omitted.add(axiom);
                return;
            }
        }
        axioms.add(axiom);
    }

    /** A type such as {@code owl:Class} only repeats the term's own vocabulary, and needs no warning. */
    private static boolean isDeclaration(Axiom axiom) {
        return axiom.kind() == AxiomKind.TYPE && Vocabulary.isReserved(axiom.object());
    }

    /** Hides the labels of blank nodes, which the author has never seen. */
    private static String shown(Axiom axiom) {
        return axiom.ntriples().replaceAll("(^| )_:\\S+", "$1[...]");
    }

    private static boolean narrowsReserved(Axiom axiom) {
        return (axiom.narrows(axiom.subject()) && Vocabulary.isReserved(axiom.subject()))
                || (axiom.narrows(axiom.object()) && Vocabulary.isReserved(axiom.object()));
    }

    /** Returns true if none of the terms that the axiom narrows is in the document's own namespace. */
    private boolean isForeign(Axiom axiom) {
        boolean subjectIsOwn = axiom.narrows(axiom.subject()) && isOwn(axiom.subject());
        boolean objectIsOwn = axiom.narrows(axiom.object()) && isOwn(axiom.object());
        // Plain names belong to no document, so each may place them under its own concepts.
        boolean placesName =
                PlainNames.isTerm(axiom.subject()) && !axiom.narrows(axiom.object()) && isOwn(axiom.object());
        return !subjectIsOwn && !objectIsOwn && !placesName;
    }

    public boolean isOwn(String name) {
        return Axiom.isBlank(name) || ontology.owns(name);
    }

    /** @param definedElsewhere whether another document describes a term */
    List<String> warnings(Predicate<String> definedElsewhere) {
        List<String> all = new ArrayList<>(warnings);
        if (reservedCount > WARNINGS_MAX) {
            all.add("and " + (reservedCount - WARNINGS_MAX) + " more axioms about reserved terms ignored");
        }
        // If the document's IRI is not the namespace of any term, it is just a name, and new terms are not foreign.
        Predicate<String> isOthers = foreign.isEmpty() || hasOwnTerms() ? term -> true : definedElsewhere;
        List<Axiom> reported = scope == OntologyScope.OWN_NAMESPACE
                ? foreign
                : foreign.stream()
                        .filter(axiom -> !isDeclaration(axiom))
                        .filter(axiom -> (axiom.narrows(axiom.subject()) && isOthers.test(axiom.subject()))
                                || (axiom.narrows(axiom.object()) && isOthers.test(axiom.object())))
                        .toList();
        reported.stream()
                .min(Comparator.comparing(
                                (Axiom axiom) -> Axiom.isBlank(axiom.subject()) || Axiom.isBlank(axiom.object()))
                        .thenComparing(Comparator.naturalOrder()))
                .ifPresent(example -> all.add((scope == OntologyScope.OWN_NAMESPACE ? "ignored " : "applied ")
                        + reported.size() + (reported.size() == 1 ? " axiom" : " axioms") + " about terms outside "
                        + ontology.iri() + ", such as " + shown(example)));
        return all;
    }

    private boolean hasOwnTerms() {
        int nameLength = ontology.iri().value().length();
        return ontology.stated().subjects().stream().anyMatch(term -> term.length() > nameLength + 1 && isOwn(term));
    }
}
