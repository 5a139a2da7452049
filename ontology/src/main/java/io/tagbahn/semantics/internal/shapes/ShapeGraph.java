// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.shapes;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.apache.jena.util.iterator.WrappedIterator;
import org.apache.jena.vocabulary.RDF;
import org.jspecify.annotations.Nullable;

/**
 * A graph of shapes, or of the data that they judge. It keeps the order of its triples, so that all nodes give the same
 * answer, and it charges every search to a budget. Several threads may read it once it is filled.
 */
final class ShapeGraph extends GraphBase {

    final Set<Triple> triples = new LinkedHashSet<>();

    private final Map<Node, List<Triple>> bySubject = new HashMap<>();
    private final Map<Node, List<Triple>> byObject = new HashMap<>();

    @Nullable
    Budget budget;

    /** Finds further triples by their subject and object, either of which may be {@link Node#ANY}. */
    BiFunction<Node, Node, List<Triple>> background = (subject, object) -> List.of();

    /** Gives the terms of schema.org one scheme, because its own documents use both. */
    static Node withOneScheme(Node term) {
        if (term.isLiteral() && Facts.isOfSchemaOrg(term.getLiteralDatatypeURI())) {
            return asInTag(
                    term, Facts.withBothSchemes(term.getLiteralDatatypeURI()).getFirst());
        }
        return term.isURI() && Facts.isOfSchemaOrg(term.getURI())
                ? Vocabulary.node(Facts.withBothSchemes(term.getURI()).getFirst())
                : term;
    }

    /**
     * Adds a triple of an ontology. Its literal is spelled as in a tag, or {@code sh:in (0.50)} would match no
     * description.
     */
    void addStated(Triple triple) {
        Node object = triple.getObject();
        boolean isTyped = object.isLiteral() && object.getLiteralDatatypeURI().startsWith(Facts.XSD);
        add(Triple.create(
                triple.getSubject(),
                triple.getPredicate(),
                isTyped ? asInTag(object, object.getLiteralDatatypeURI()) : object));
    }

    private static Node asInTag(Node literal, String datatype) {
        try {
            return TagTriples.nodeOf(Literal.of(literal.getLiteralLexicalForm(), new Iri(datatype)));
        } catch (InvalidArgument _) {
            return literal; // no tag can hold it, so its spelling does not matter
        }
    }

    @Override
    public void performAdd(Triple stated) {
        Triple triple = Triple.create(
                withOneScheme(stated.getSubject()),
                withOneScheme(stated.getPredicate()),
                withOneScheme(stated.getObject()));
        if (triples.add(triple)) {
            bySubject
                    .computeIfAbsent(triple.getSubject(), _ -> new ArrayList<>(2))
                    .add(triple);
            byObject.computeIfAbsent(triple.getObject(), _ -> new ArrayList<>(1))
                    .add(triple);
        }
    }

    /** Returns this graph's own triples with a subject, or else with an object. */
    List<Triple> around(Node subject, Node object) {
        if (subject.isConcrete()) {
            return bySubject.getOrDefault(subject, List.of());
        }
        return object.isConcrete() ? byObject.getOrDefault(object, List.of()) : List.copyOf(triples);
    }

    @Override
    protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
        List<Triple> found = new ArrayList<>();
        List<Triple> own = around(pattern.getSubject(), pattern.getObject());
        List<Triple> others = background.apply(pattern.getSubject(), pattern.getObject());
        for (Triple triple : own) {
            if (matches(pattern, triple)) {
                found.add(triple);
            }
        }
        for (Triple triple : others) {
            if (matches(pattern, triple) && !triples.contains(triple)) {
                found.add(triple);
            }
        }
        spend(4 + found.size() + (own.size() + others.size()) / 16);
        return WrappedIterator.createNoRemove(found.iterator());
    }

    private static boolean matches(Triple pattern, Triple triple) {
        return (!pattern.getPredicate().isConcrete() || pattern.getPredicate().equals(triple.getPredicate()))
                && (!pattern.getObject().isConcrete() || pattern.getObject().equals(triple.getObject()));
    }

    void spend(int steps) {
        for (int i = 0; budget != null && i < steps; i++) {
            budget.step();
        }
    }

    List<Node> objects(Node subject, Node predicate) {
        return find(subject, predicate, Node.ANY).mapWith(Triple::getObject).toList();
    }

    /** Returns the members of a list, even if it is cyclic or branches. */
    List<Node> members(Node list) {
        List<Node> members = new ArrayList<>();
        Set<Node> seen = new HashSet<>();
        for (List<Node> pending = new ArrayList<>(List.of(list)); !pending.isEmpty(); ) {
            Node cell = pending.removeLast();
            if (seen.add(cell)) {
                members.addAll(objects(cell, RDF.Nodes.first));
                pending.addAll(objects(cell, RDF.Nodes.rest));
            }
        }
        return members;
    }
}
