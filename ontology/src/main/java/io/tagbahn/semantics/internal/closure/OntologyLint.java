// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.AxiomKind;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * Finds likely mistakes in a document, given all ontologies: undefined terms, former names, cycles, and terms under two
 * disjoint classes. The findings do not affect matching.
 */
final class OntologyLint {

    /** Maximum warnings of one kind. */
    static final int EACH_MAX = 5;

    /** Maximum terms and axioms that one check visits. What remains is not checked. */
    private static final int STEPS_MAX = 20_000_000;

    /** Maximum informally introduced terms that are checked for misspellings. */
    private static final int SPELLING_CHECKS_MAX = 1_000;

    private final TermClosure closure;
    private final Ontology ontology;
    private final List<String> found = new ArrayList<>();

    private OntologyLint(TermClosure closure, Ontology ontology) {
        this.closure = closure;
        this.ontology = ontology;
    }

    static List<String> of(TermClosure closure, Ontology ontology) {
        OntologyLint lint = new OntologyLint(closure, ontology);
        lint.unknownTerms();
        lint.formerNames();
        lint.cycles();
        lint.contradictions();
        return lint.found;
    }

    private void unknownTerms() {
        Set<String> unknown = new TreeSet<>();
        Set<String> checked = new HashSet<>();
        int checksMax = Math.min(SPELLING_CHECKS_MAX, searchesMax());
        for (Axiom axiom : ontology.stated().axioms()) {
            String name = axiom.object();
            if (!Axiom.isBlank(name)
                    && !closure.defines(name)
                    && !name.startsWith(Vocabulary.SKOS)
                    && (!ontology.introduces(name)
                            || (checked.size() < checksMax && checked.add(name) && looksMisspelt(axiom)))) {
                unknown.add(name);
            }
        }
        if (!unknown.isEmpty()) {
            found.add(
                    unknown.size() == 1
                            ? "uses a term that no ontology defines: " + listed(unknown)
                            : "uses " + unknown.size() + " terms that no ontology defines, such as " + listed(unknown));
        }
    }

    /** Finds the former names of other documents, on which this one must not rely for long. */
    private void formerNames() {
        ontology.notes().concepts().stream()
                .filter(term -> !ontology.notes().deprecated().containsKey(term))
                .flatMap(term -> Concepts.iri(term).flatMap(closure.concepts()::deprecation).stream())
                .sorted()
                .limit(EACH_MAX)
                .forEach(found::add);
    }

    private boolean looksMisspelt(Axiom axiom) {
        return closure.probablyMeant(new Iri(axiom.object()))
                .filter(meant -> !closure.isUnder(meant, new Iri(axiom.object())))
                .isPresent();
    }

    private void cycles() {
        Map<Integer, Set<String>> cycles = new LinkedHashMap<>();
        for (Axiom axiom : ontology.stated().axioms()) {
            boolean below = axiom.kind().effect() == AxiomKind.Effect.BELOW
                    || axiom.kind().effect() == AxiomKind.Effect.ABOVE;
            int from = closure.node(axiom.subject());
            int to = closure.node(axiom.object());
            if (below
                    && from >= 0
                    && to >= 0
                    && closure.terms().classOf(from) == closure.terms().classOf(to)) {
                cycles.computeIfAbsent(closure.terms().classOf(from), fresh -> new TreeSet<>())
                        .addAll(List.of(axiom.subject(), axiom.object()));
            }
        }
        cycles.values().stream()
                .limit(EACH_MAX)
                .forEach(members -> found.add("a cycle: " + members.size()
                        + " terms are narrower than each other and count as equivalent, " + listed(members)));
        more(cycles.size(), "cycles");
    }

    private void contradictions() {
        int count = 0;
        int pairsLeft = searchesMax();
        for (Map.Entry<String, Set<String>> pairs : ontology.stated().disjoint().entrySet()) {
            int one = closure.node(pairs.getKey());
            for (String name : pairs.getValue()) {
                int other = closure.node(name);
                if (one < 0 || other < 0 || pairsLeft-- <= 0) {
                    continue;
                }
                Set<String> both = namesUnderBoth(one, other, EACH_MAX + 1);
                if (!both.isEmpty() && count++ < EACH_MAX) {
                    found.add(listed(both) + " " + (both.size() == 1 ? "is" : "are") + " under both <" + pairs.getKey()
                            + "> and <" + name + ">, which are declared disjoint (owl:disjointWith)");
                }
            }
        }
        more(count, "contradictions");
    }

    /** Returns how many searches of the whole hierarchy one check may make. */
    private int searchesMax() {
        return STEPS_MAX / Math.max(1, closure.size());
    }

    private void more(int count, String what) {
        if (count > EACH_MAX) {
            found.add("and " + (count - EACH_MAX) + " more " + what);
        }
    }

    private static String listed(Set<String> names) {
        List<String> some = names.stream()
                .limit(EACH_MAX)
                .map(name -> Axiom.isBlank(name) ? name : new Iri(name).ntriples())
                .toList();
        return String.join(", ", some) + (names.size() > EACH_MAX ? " and others" : "");
    }

    /** Returns the first names, in sorted order, that are equivalent to or narrower than both nodes. */
    private Set<String> namesUnderBoth(int one, int other, int limit) {
        TreeSet<String> found = new TreeSet<>();
        IntPredicate underOne = isUnder(closure.terms().classOf(one));
        IntPredicate underOther = isUnder(closure.terms().classOf(other));
        for (int i = 0; i < closure.names().size(); i++) {
            int c = closure.terms().classOf(i);
            if (underOne.test(c)
                    && underOther.test(c)
                    && !Axiom.isBlank(closure.names().get(i))
                    && found.add(closure.names().get(i))
                    && found.size() > limit) {
                found.pollLast();
            }
        }
        return found;
    }

    private IntPredicate isUnder(int top) {
        ReachableClasses below = closure.terms().narrower(top);
        return c -> c == top || below.distance(c) >= 0;
    }
}
