// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.impact;

import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.StatedFact;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.rdf.model.Resource;
import org.apache.jena.vocabulary.OWL2;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;
import org.apache.jena.vocabulary.SKOS;

/**
 * Finds out whether a change of the ontologies may alter what a reasoner concludes about some terms, without running
 * one. From each term, it follows everything that can give the term members: its definition, the terms in that
 * definition, and the narrower terms that are in use. The two closures supply the named hierarchy, and the documents
 * supply the other axioms. Not thread-safe.
 */
public final class DefinitionChange {

    private static final Set<Node> HIERARCHY =
            nodes(RDFS.subClassOf, RDFS.subPropertyOf, OWL2.equivalentClass, OWL2.equivalentProperty, RDF.type);

    /** Like {@code rdfs:subClassOf}, these give their subject no members. */
    private static final Set<Node> UPWARD = nodes(RDFS.subClassOf, RDFS.subPropertyOf, SKOS.broader, SKOS.broadMatch);

    private static final Set<Node> CLASS_DEFINITIONS = nodes(OWL2.equivalentClass, OWL2.intersectionOf, OWL2.unionOf);
    private static final Set<Node> CHARACTERISTICS = nodes(
            OWL2.TransitiveProperty, OWL2.SymmetricProperty, OWL2.FunctionalProperty, OWL2.InverseFunctionalProperty);

    /** The reasoners place no term under a concept because of these. */
    private static final Set<Node> IGNORED = nodes(RDFS.domain, RDFS.range, OWL2.disjointWith, OWL2.differentFrom);

    private static final int MENTION_BYTES = 300;

    /** Whether a document applies before the change or after it. */
    public enum Side {
        BEFORE,
        AFTER
    }

    /**
     * One axiom, or all values of one property in a document.
     *
     * @param subject empty for a class expression
     * @param hash does not depend on the labels of blank nodes, or on the order of a list
     */
    private record Clause(String subject, long hash, Set<String> mentions, boolean isUpward) {}

    private final TermClosure before;
    private final TermClosure after;
    private final Runnable checkDeadline;
    private final Map<Clause, Set<Side>> sides = new HashMap<>();
    private final Map<String, Set<Clause>> byTerm = new HashMap<>();

    /** The terms that have members even if no tag names them, each with the terms of its class definition. */
    private final Map<String, Set<String>> populated = new HashMap<>();

    private final Map<Side, StatedFacts> readers = new EnumMap<>(Side.class);
    private final Map<Side, List<StatedFact>> facts = new EnumMap<>(Side.class);

    /**
     * @param factTerms the terms whose {@link #facts} are kept
     * @param checkDeadline ends the work by throwing
     */
    public DefinitionChange(TermClosure before, TermClosure after, Set<String> factTerms, Runnable checkDeadline) {
        if (!factTerms.isEmpty()) {
            readers.put(Side.BEFORE, new StatedFacts(before, factTerms, checkDeadline));
            readers.put(Side.AFTER, new StatedFacts(after, factTerms, checkDeadline));
        }
        this.before = before;
        this.after = after;
        this.checkDeadline = checkDeadline;
    }

    private static Set<Node> nodes(Resource... terms) {
        return Stream.of(terms).map(Resource::asNode).collect(Collectors.toSet());
    }

    /** Reads a document, and keeps no reference to its triples. */
    public void add(Ontology document, Set<Side> applies, MemoryBudget memory) {
        readers.forEach((side, reader) -> {
            if (applies.contains(side)) {
                facts(side).addAll(reader.readFacts(document, memory));
            }
        });
        Graph graph = document.graph();
        Map<String, Long> values = new HashMap<>();
        graph.find().forEach(triple -> {
            checkDeadline.run();
            String predicate = triple.getPredicate().getURI();
            if (Facts.isSchemaTerm(predicate)) {
                clauseOf(graph, triple).ifPresent(clause -> add(clause, applies, memory));
            } else {
                values.merge(predicate, hash(graph, triple, new HashSet<>()), Long::sum);
            }
        });
        values.forEach((property, hash) -> {
            populated.putIfAbsent(property, new HashSet<>());
            add(new Clause(property, hash, Set.of(), /* isUpward= */ false), applies, memory);
        });
    }

    /** Returns the facts that the documents of one side state with the constructor's {@code factTerms}. */
    public List<StatedFact> facts(Side side) {
        return facts.computeIfAbsent(side, _ -> new ArrayList<>());
    }

    private Optional<Clause> clauseOf(Graph graph, Triple axiom) {
        Node predicate = axiom.getPredicate();
        Node object = axiom.getObject();
        String subject = axiom.getSubject().isURI() ? axiom.getSubject().getURI() : "";
        boolean isType = predicate.equals(RDF.type.asNode());
        if (IGNORED.contains(predicate) || (subject.isEmpty() && (isType || !HIERARCHY.contains(predicate)))) {
            return Optional.empty(); // a part of an expression counts in the axiom that has the expression
        }
        if (!subject.isEmpty()
                && object.isURI()
                && HIERARCHY.contains(predicate)
                && !CHARACTERISTICS.contains(object)) {
            if (isType && !Facts.isStandard(object.getURI()) && !PlainNames.isTerm(subject)) {
                populated.putIfAbsent(subject, new HashSet<>());
            }
            return Optional.empty();
        }
        Set<String> mentions = new HashSet<>();
        long hash = hash(graph, axiom, mentions);
        mentions.remove(subject);
        if (!subject.isEmpty() && !UPWARD.contains(predicate)) {
            populated
                    .computeIfAbsent(subject, first -> new HashSet<>())
                    .addAll(CLASS_DEFINITIONS.contains(predicate) ? mentions : Set.of());
        }
        return Optional.of(new Clause(subject, hash, mentions, UPWARD.contains(predicate)));
    }

    private void add(Clause clause, Set<Side> applies, MemoryBudget memory) {
        memory.charge(MENTION_BYTES * (1L + clause.mentions().size()));
        sides.computeIfAbsent(clause, first -> EnumSet.noneOf(Side.class)).addAll(applies);
        Stream.concat(clause.mentions().stream(), clause.isUpward() ? Stream.empty() : Stream.of(clause.subject()))
                .forEach(term ->
                        byTerm.computeIfAbsent(term, first -> new HashSet<>()).add(clause));
    }

    /** Hashes a triple together with its blank nodes, innermost first, and collects its terms. */
    private static long hash(Graph graph, Triple root, Set<String> mentions) {
        List<Triple> parts = new ArrayList<>(List.of(root));
        Map<Node, Long> blanks = new HashMap<>();
        for (int i = 0; i < parts.size(); i++) {
            for (Node node : List.of(parts.get(i).getSubject(), parts.get(i).getObject())) {
                if (node.isBlank() && blanks.putIfAbsent(node, 0L) == null) {
                    graph.find(node, Node.ANY, Node.ANY).forEach(parts::add);
                } else if (node.isURI() && !Facts.isStandard(node.getURI())) {
                    mentions.add(node.getURI());
                }
            }
        }
        Function<Node, String> text = node -> node.isBlank() ? "_:" + blanks.get(node) : node.toString();
        for (int i = parts.size() - 1; i > 0; i--) {
            Triple part = parts.get(i);
            long hash = part.getPredicate().equals(RDF.rest.asNode())
                    ? blanks.getOrDefault(part.getObject(), 0L)
                    : SelectionReport.digest(part.getPredicate() + " " + text.apply(part.getObject()));
            blanks.merge(part.getSubject(), hash, Long::sum);
        }
        return SelectionReport.digest(
                text.apply(root.getSubject()) + " " + root.getPredicate() + " " + text.apply(root.getObject()));
    }

    /**
     * Returns a term whose definition changes and on which the given terms depend, if there is one.
     *
     * @param inUse the terms that tags or rules give members
     * @param harmful {@link Side#BEFORE} to find what the change takes away, and {@link Side#AFTER} to find what it
     *     adds
     */
    public Optional<String> changedTerm(Collection<String> terms, Set<String> inUse, Side harmful) {
        Set<String> seen = new HashSet<>();
        Deque<String> open = new ArrayDeque<>(terms);
        while (!open.isEmpty()) {
            String term = open.remove();
            if (seen.add(term)
                    && (changesAxioms(term, inUse, harmful, open) || changesHierarchy(term, inUse, harmful, open))) {
                return Optional.of(term);
            }
        }
        return Optional.empty();
    }

    private boolean changesAxioms(String term, Set<String> inUse, Side harmful, Deque<String> open) {
        for (Clause clause : byTerm.getOrDefault(term, Set.of())) {
            checkDeadline.run();
            String subject = clause.subject();
            boolean definesTerm = subject.equals(term) || subject.isEmpty();
            // The definition of another term gives this one members only if the other term is in use.
            if (definesTerm
                    || (clause.isUpward() && populated.containsKey(subject))
                    || inUse.stream()
                            .anyMatch(used -> !sidesUnder(used, subject).isEmpty())) {
                if (Set.of(harmful).equals(sides.get(clause))) {
                    return true;
                }
                open.addAll(definesTerm ? clause.mentions() : Set.of(subject));
            }
        }
        return false;
    }

    private boolean changesHierarchy(String term, Set<String> inUse, Side harmful, Deque<String> open) {
        checkDeadline.run();
        List<String> below = new ArrayList<>();
        populated.forEach((lower, definition) -> {
            // A class such as "a payment in dollars" adds no member to "payment".
            if (!sidesUnder(lower, term).isEmpty()
                    && definition.stream()
                            .allMatch(part -> sidesUnder(part, term).isEmpty())) {
                below.add(lower);
            }
        });
        below.stream().filter(byTerm::containsKey).forEach(open::add);
        return Stream.concat(inUse.stream(), below.stream())
                .anyMatch(lower -> sidesUnder(lower, term).equals(Set.of(harmful)));
    }

    private Set<Side> sidesUnder(String lower, String upper) {
        Set<Side> found = EnumSet.allOf(Side.class);
        found.removeIf(side -> !(side == Side.BEFORE ? before : after).isUnder(lower, upper));
        return found;
    }
}
