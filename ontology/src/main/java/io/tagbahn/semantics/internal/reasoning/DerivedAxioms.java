// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.AxiomKind;
import io.tagbahn.semantics.internal.axioms.StatedAxioms;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.Hierarchy;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/**
 * Reduces a reasoner's conclusions to the axioms that a {@link TermClosure} does not already imply (a transitive
 * reduction).
 *
 * <p>Without the reduction every ancestor would be one step away, and distances could no longer rank matches. Trivial
 * conclusions are dropped too: reflexive ones, those about RDF, RDFS and OWL terms, and those about unsatisfiable
 * classes, which are subclasses of everything.
 */
final class DerivedAxioms {

    private static final String NOTHING = Vocabulary.OWL + "Nothing";
    private static final String SYMMETRIC_PROPERTY = Vocabulary.OWL + "SymmetricProperty";
    private static final Set<AxiomKind> NOT_QUERIED =
            Set.of(AxiomKind.INTERSECTION_OF, AxiomKind.UNION_OF, AxiomKind.SYMMETRIC);

    /**
     * The hierarchy of the shared terms, as a whole run has found it. A run over some descriptions sees too little of
     * the ontologies to compute it again.
     *
     * @param entailed the broader terms of each term, by the stated axioms and all conclusions
     * @param compiled the same, by the stated axioms and the conclusions that were kept
     */
    record SharedOrder(
            Map<String, Collection<String>> entailed,
            Map<String, Collection<String>> compiled,
            Set<String> unsatisfiable) {
        static final SharedOrder NONE = new SharedOrder(Map.of(), Map.of(), Set.of());
    }

    private final ReasoningBudget budget;
    private final Predicate<String> isSubject;
    private final Set<Axiom> stated;
    private final Set<Axiom> conclusions;
    private final SortedSet<String> unsatisfiable = new TreeSet<>();
    private final List<Axiom> kept = new ArrayList<>();

    /** Stated axioms and all conclusions. */
    private final Order entailed;

    /** Stated axioms and the conclusions kept so far. */
    private final Order compiled;

    private final Map<String, Integer> depths = new HashMap<>();

    /**
     * @param isSubject selects the terms whose axioms are wanted; the shared order stands in for the axioms of the
     *     others
     */
    DerivedAxioms(
            Graph data, Entailment inferred, SharedOrder shared, Predicate<String> isSubject, ReasoningBudget budget) {
        this.isSubject = isSubject;
        this.entailed = new Order(shared.entailed());
        this.compiled = new Order(shared.compiled());
        this.budget = budget;
        this.stated = StatedAxioms.axiomsOf(data, ParseMeter.unlimited());
        stated.removeIf(axiom -> !isSubject.test(axiom.subject()));
        this.conclusions = conclusions(inferred);
        conclusions.removeIf(axiom -> shared.unsatisfiable().contains(axiom.object()));
        stated.forEach(compiled::add);
        stated.forEach(entailed::add);
        conclusions.forEach(entailed::add);
        // Equivalences first, then the most direct edges: from the broadest subject to the narrowest object.
        betweenNames(conclusions).stream()
                .sorted(Comparator.comparing((Axiom axiom) -> axiom.kind() == AxiomKind.TYPE)
                        .thenComparing(axiom -> axiom.kind().effect() != AxiomKind.Effect.EQUAL)
                        .thenComparingInt(axiom -> depth(lower(axiom)))
                        .thenComparingInt(axiom -> -depth(upper(axiom)))
                        .thenComparing(Comparator.naturalOrder()))
                .forEachOrdered(this::keepUnlessImplied);
    }

    List<Axiom> axioms() {
        return kept;
    }

    /** Named classes that can have no instance. */
    List<String> unsatisfiable() {
        return unsatisfiable.stream().filter(name -> !Axiom.isBlank(name)).toList();
    }

    /** Returns the stated axioms and the conclusions, before the reduction. */
    Stream<Axiom> unreduced() {
        return Stream.concat(stated.stream(), conclusions.stream());
    }

    SharedOrder orderOf(Predicate<String> isShared) {
        return new SharedOrder(
                entailed.edgesFrom(isShared),
                compiled.edgesFrom(isShared),
                unsatisfiable.stream().filter(isShared).collect(Collectors.toSet()));
    }

    private Set<Axiom> conclusions(Entailment inferred) {
        Set<Axiom> found = new HashSet<>();
        for (AxiomKind kind : AxiomKind.values()) {
            if (!NOT_QUERIED.contains(kind)) {
                inferred.axioms(Vocabulary.node(kind.predicate())).forEach(triple -> collect(kind, triple, found));
            }
        }
        found.removeIf(axiom -> unsatisfiable.contains(axiom.subject()) || unsatisfiable.contains(axiom.object()));
        return found;
    }

    private void collect(AxiomKind kind, Triple triple, Set<Axiom> found) {
        budget.check();
        if (!isResource(triple.getSubject()) || !isResource(triple.getObject())) {
            return;
        }
        String subject = StatedAxioms.name(triple.getSubject());
        String object = StatedAxioms.name(triple.getObject());
        if (Vocabulary.isReserved(subject) || !isSubject.test(subject)) {
            return;
        }
        if (object.equals(NOTHING) && kind != AxiomKind.TYPE) {
            unsatisfiable.add(subject);
        } else if (object.equals(SYMMETRIC_PROPERTY) && kind == AxiomKind.TYPE) {
            found.add(new Axiom(AxiomKind.SYMMETRIC, subject, object));
        } else if (!Vocabulary.isReserved(object) && (!subject.equals(object) || kind == AxiomKind.INVERSE_OF)) {
            budget.charge(1);
            found.add(new Axiom(kind, subject, object));
        }
    }

    private static boolean isResource(Node node) {
        return node.isURI() || node.isBlank();
    }

    /** Replaces paths through blank nodes, such as restrictions, with axioms between the names at their ends. */
    private Set<Axiom> betweenNames(Set<Axiom> conclusions) {
        Set<Axiom> named = new HashSet<>(conclusions);
        named.removeIf(axiom -> Axiom.isBlank(axiom.subject()) || Axiom.isBlank(axiom.object()));
        bridgeBlanks(entailed.broader, AxiomKind.SUB_CLASS_OF, named);
        bridgeBlanks(entailed.types, AxiomKind.TYPE, named);
        named.removeAll(stated);
        return named;
    }

    private void bridgeBlanks(Map<String, Set<String>> edges, AxiomKind kind, Set<Axiom> named) {
        edges.forEach((subject, objects) -> {
            if (!Axiom.isBlank(subject) && !unsatisfiable.contains(subject)) {
                List<String> blanks = objects.stream().filter(Axiom::isBlank).toList();
                for (String object : entailed.above(blanks, Axiom::isBlank)) {
                    if (!Axiom.isBlank(object) && !Vocabulary.isReserved(object) && !object.equals(subject)) {
                        budget.charge(named.add(new Axiom(kind, subject, object)) ? 1 : 0);
                    }
                }
            }
        });
    }

    private void keepUnlessImplied(Axiom axiom) {
        String lower = lower(axiom);
        String upper = upper(axiom);
        boolean implied = switch (axiom.kind().effect()) {
            case BELOW, ABOVE -> compiled.isUnder(lower, upper);
            case EQUAL -> compiled.isUnder(lower, upper) && compiled.isUnder(upper, lower);
            case INSTANCE -> compiled.isInstance(lower, upper);
            case SWAPPED -> compiled.swaps.contains(new Axiom(axiom.kind(), upper, lower));
        };
        if (!implied) {
            compiled.add(axiom);
            kept.add(axiom);
        }
    }

    /** The number of terms above a term. A narrower term always has more. */
    private int depth(String term) {
        return depths.computeIfAbsent(term, key -> entailed.above(key).size());
    }

    private static String lower(Axiom axiom) {
        return axiom.kind().effect() == AxiomKind.Effect.ABOVE ? axiom.object() : axiom.subject();
    }

    private static String upper(Axiom axiom) {
        return axiom.kind().effect() == AxiomKind.Effect.ABOVE ? axiom.subject() : axiom.object();
    }

    /** A growing hierarchy with the semantics of {@link Hierarchy}. */
    private final class Order {

        private final Map<String, Set<String>> broader = new HashMap<>();
        private final Map<String, Set<String>> types = new HashMap<>();
        private final Set<Axiom> swaps = new HashSet<>();
        private final Map<String, Collection<String>> sharedBroader;

        Order(Map<String, Collection<String>> sharedBroader) {
            this.sharedBroader = sharedBroader;
        }

        Map<String, Collection<String>> edgesFrom(Predicate<String> isWanted) {
            return broader.entrySet().stream()
                    .filter(edges -> isWanted.test(edges.getKey()))
                    .collect(Collectors.toMap(Map.Entry::getKey, edges -> List.copyOf(edges.getValue())));
        }

        void add(Axiom axiom) {
            switch (axiom.kind().effect()) {
                case BELOW, ABOVE -> link(broader, lower(axiom), upper(axiom));
                case EQUAL -> {
                    link(broader, axiom.subject(), axiom.object());
                    link(broader, axiom.object(), axiom.subject());
                }
                case INSTANCE -> link(types, axiom.subject(), axiom.object());
                case SWAPPED -> swaps.add(axiom);
            }
        }

        private static void link(Map<String, Set<String>> edges, String from, String to) {
            edges.computeIfAbsent(from, key -> new HashSet<>()).add(to);
        }

        boolean isUnder(String lower, String upper) {
            return above(lower).contains(upper);
        }

        /** An instance also has the types of the terms that are equivalent to it. */
        boolean isInstance(String term, String type) {
            return above(term).stream()
                    .filter(types::containsKey)
                    .filter(other -> isUnder(other, term))
                    .flatMap(same -> types.getOrDefault(same, Set.of()).stream())
                    .anyMatch(direct -> isUnder(direct, type));
        }

        Set<String> above(String term) {
            return above(List.of(term), any -> true);
        }

        /** The start terms and those above them, on paths that continue only through passable terms. */
        Set<String> above(List<String> start, Predicate<String> passable) {
            Set<String> seen = new HashSet<>(start);
            Deque<String> pending = new ArrayDeque<>(start);
            while (!pending.isEmpty()) {
                budget.check();
                String term = pending.remove();
                for (String next : sharedBroader.getOrDefault(term, broader.getOrDefault(term, Set.of()))) {
                    if (seen.add(next) && passable.test(next)) {
                        pending.add(next);
                    }
                }
            }
            return seen;
        }
    }
}
