// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Statement;
import io.tagbahn.model.TagsWithAxioms;
import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.AxiomKind;
import io.tagbahn.semantics.internal.axioms.StatedAxioms;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.SourceStatements;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.jena.graph.Graph;
import org.apache.jena.sparql.graph.GraphFactory;

/**
 * Refuses a description that needs one of its own axioms, which its tags leave out. It needs an axiom if that would
 * make one of its types or properties match more terms than with the ontologies alone. Axioms about values do not
 * count, because published descriptions often link their values to other vocabularies.
 */
public final class LeftOutAxioms {

    /** A {@link Form} with its entry in a hash set. */
    private static final long FORM_BYTES = 80;

    /** A term, or a property with its subject and object swapped. */
    private record Form(String term, boolean isSwapped) {}

    private record Edge(Form broader, Axiom axiom) {}

    private final TermClosure closure;
    private final MemoryBudget memory;
    private final Map<Form, List<Edge>> edges = new HashMap<>();

    private LeftOutAxioms(List<Statement> axioms, TermClosure closure, MemoryBudget memory) {
        this.closure = closure;
        this.memory = memory;
        Graph graph = GraphFactory.createDefaultGraph();
        for (Statement axiom : axioms) {
            if (axiom.object() instanceof Iri object) {
                graph.add(
                        Vocabulary.node(axiom.subject().value()),
                        Vocabulary.node(axiom.predicate().value()),
                        Vocabulary.node(object.value()));
            }
        }
        // Sorted, so that all nodes name the same axiom.
        new TreeSet<>(StatedAxioms.axiomsOf(graph, new ParseMeter(memory::charge, memory::require)))
                .forEach(this::addEdges);
    }

    /**
     * Accepts any description if there are no ontologies, because the registry may have lost them in a restart.
     *
     * @throws InvalidArgument with the field {@link TagsWithAxioms#FIELD} if the description needs one of its axioms
     */
    public static void check(SourceStatements description, TermClosure closure, MemoryBudget memory) {
        if (!closure.hasOntologies()) {
            return;
        }
        LeftOutAxioms axioms = new LeftOutAxioms(description.axioms(), closure, memory);
        if (!axioms.edges.isEmpty()) {
            typesOf(description).forEach(types -> axioms.checkMatches(types, closure.terms()));
            description.facts().stream()
                    .map(fact -> fact.predicate().value())
                    .distinct()
                    .forEach(predicate -> axioms.checkMatches(Set.of(predicate), closure.predicates()));
        }
    }

    /** Groups the types of each resource. A query needs only one of a group to match. */
    private static Set<Set<String>> typesOf(SourceStatements description) {
        Map<Iri, Set<String>> groups = new HashMap<>();
        // A type that is a class expression is among the axioms.
        for (List<Statement> statements : List.of(description.facts(), description.axioms())) {
            for (Statement statement : statements) {
                if (statement.object() instanceof Iri object && Facts.isType(statement.predicate())) {
                    groups.computeIfAbsent(statement.subject(), key -> new TreeSet<>())
                            .add(object.value());
                }
            }
        }
        return new HashSet<>(groups.values());
    }

    private void addEdges(Axiom axiom) {
        String subject = axiom.subject();
        String object = axiom.kind() == AxiomKind.SYMMETRIC ? subject : axiom.object();
        AxiomKind.Effect effect = axiom.kind().effect();
        // A type is either a fact or a declaration, and so is a link to a term such as owl:Thing.
        if (effect == AxiomKind.Effect.INSTANCE || Facts.isStandard(subject) || Facts.isStandard(object)) {
            return;
        }
        boolean swaps = effect == AxiomKind.Effect.SWAPPED;
        if (axiom.narrows(subject)) {
            addEdge(subject, object, swaps, axiom);
        }
        if (axiom.narrows(object)) {
            addEdge(object, subject, swaps, axiom);
        }
    }

    private void addEdge(String narrower, String broader, boolean swaps, Axiom axiom) {
        for (boolean isSwapped : List.of(false, true)) {
            memory.charge(3 * FORM_BYTES);
            edges.computeIfAbsent(new Form(narrower, isSwapped), key -> new ArrayList<>())
                    .add(new Edge(new Form(broader, isSwapped != swaps), axiom));
        }
    }

    /**
     * Follows the description's axioms from all that the terms match, through local terms, to a term that they do not
     * match.
     */
    private void checkMatches(Set<String> terms, Hierarchy order) {
        Set<Form> matched = matchedBy(terms, order);
        for (Form start : List.copyOf(matched)) {
            Deque<Edge> pending = new ArrayDeque<>(edges.getOrDefault(start, List.of()));
            while (!pending.isEmpty()) {
                Edge edge = pending.remove();
                if (matched.add(edge.broader())) {
                    if (!SourceStatements.isLocal(edge.broader().term())) {
                        throw refusal(start, edge);
                    }
                    pending.addAll(edges.getOrDefault(edge.broader(), List.of()));
                }
            }
        }
    }

    private Set<Form> matchedBy(Set<String> terms, Hierarchy order) {
        Set<Form> matched = new LinkedHashSet<>();
        List<String> names = closure.names();
        for (String term : terms) {
            matched.add(new Form(term, false));
            int node = closure.node(term);
            if (node >= 0) {
                order.forEachAbove(
                        node, above -> matched.add(new Form(names.get(above % names.size()), above >= names.size())));
            }
            memory.require(FORM_BYTES * matched.size());
        }
        return matched;
    }

    private static InvalidArgument refusal(Form start, Edge last) {
        Axiom axiom = last.axiom();
        return new InvalidArgument(
                TagsWithAxioms.FIELD,
                "the axiom " + SourceStatements.shown(axiom.subject()) + " <"
                        + axiom.kind().predicate() + "> " + SourceStatements.shown(axiom.object())
                        + " has no effect in a description, and no ontology says the same, so "
                        + SourceStatements.shown(start.term()) + " would not match "
                        + (last.broader().isSwapped() == start.isSwapped() ? "" : "the inverse of ")
                        + SourceStatements.shown(last.broader().term()) + "; "
                        + (SourceStatements.isLocal(start.term()) ? "use an absolute IRI in the axiom, and " : "")
                        + "upload it in an ontology");
    }
}
