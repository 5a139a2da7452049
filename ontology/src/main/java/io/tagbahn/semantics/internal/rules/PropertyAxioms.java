// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.rules;

import io.tagbahn.semantics.internal.description.Facts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.OWL;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;

/** The axioms through which the rules of RDFS and OWL derive other conclusions from the values of a property. */
final class PropertyAxioms {

    private static final List<Node> TWO_WAY =
            List.of(OWL.equivalentProperty.asNode(), OWL.inverseOf.asNode(), OWL.sameAs.asNode());

    /** For each property, those from which it gets values. */
    private final Map<Node, List<Node>> sources = new HashMap<>();

    /** The properties whose values yield types, identities or other axioms. */
    private final Set<Node> classifying = new HashSet<>();

    PropertyAxioms(List<Graph> ontologies) {
        link(RDFS.Nodes.isDefinedBy, RDFS.Nodes.seeAlso);
        for (Graph ontology : ontologies) {
            ontology.find(Node.ANY, RDFS.Nodes.subPropertyOf, Node.ANY)
                    .forEach(axiom -> link(axiom.getSubject(), axiom.getObject()));
            for (Node relation : TWO_WAY) {
                ontology.find(Node.ANY, relation, Node.ANY).forEach(axiom -> {
                    link(axiom.getSubject(), axiom.getObject());
                    link(axiom.getObject(), axiom.getSubject());
                });
            }
            ontology.find(Node.ANY, OWL.onProperty.asNode(), Node.ANY)
                    .mapWith(Triple::getObject)
                    .forEach(classifying::add);
            for (Node type : List.of(OWL.FunctionalProperty.asNode(), OWL.InverseFunctionalProperty.asNode())) {
                ontology.find(Node.ANY, RDF.Nodes.type, type)
                        .mapWith(Triple::getSubject)
                        .forEach(classifying::add);
            }
        }
    }

    private void link(Node from, Node to) {
        sources.computeIfAbsent(to, first -> new ArrayList<>()).add(from);
        if (to.isURI() && Facts.isSchemaTerm(to.getURI())) {
            classifying.add(to);
        }
    }

    /** Returns these predicates, and all whose facts can yield a statement with one of them, or an axiom. */
    PredicateSet withSources(Set<String> predicates) {
        Set<Node> found = new HashSet<>(classifying);
        predicates.forEach(iri -> found.add(NodeFactory.createURI(iri)));
        Deque<Node> pending = new ArrayDeque<>(found);
        while (!pending.isEmpty()) {
            for (Node source : sources.getOrDefault(pending.remove(), List.of())) {
                if (found.add(source)) {
                    pending.add(source);
                }
            }
        }
        // A property needs no axiom of these kinds to be a subproperty of rdfs:member.
        return factsCanDefineProperties() || found.contains(RDFS.member.asNode())
                ? PredicateSet.ALL
                : PredicateSet.of(
                        found.stream().filter(Node::isURI).map(Node::getURI).toList());
    }

    /** Returns whether a term such as {@code rdfs:subPropertyOf} has an alias, which a fact may use. */
    private boolean factsCanDefineProperties() {
        return classifying.contains(RDFS.Nodes.subPropertyOf)
                || classifying.contains(OWL.onProperty.asNode())
                || !Collections.disjoint(classifying, TWO_WAY);
    }
}
