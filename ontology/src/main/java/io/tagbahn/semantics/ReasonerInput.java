// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.rdf.model.ModelFactory;

/** Merges ontologies into the graph that a reasoner reads. Tags are never part of it. */
final class ReasonerInput {

    private ReasonerInput() {}

    /** Omits the axioms that the closure omits, so that the reasoner does not bring them back. */
    static Graph merge(Collection<Ontology> ontologies, OntologyScope scope, ReasoningBudget budget) {
        ontologies.forEach(ontology -> budget.charge(ontology.triples()));
        // A model's graph compares literals by value, as Jena's rules expect.
        Graph merged = ModelFactory.createDefaultModel().getGraph();
        int document = 0;
        for (Ontology ontology : ontologies) {
            String blankPrefix = "d" + document++;
            AxiomReader reader = new AxiomReader(ontology, scope, "").read();
            Set<String> accepted = keys(reader.axioms());
            Set<String> omitted = keys(ontology.stated().axioms());
            omitted.removeAll(accepted);
            ontology.graph().find().forEach(triple -> {
                budget.check();
                String subject = text(triple.getSubject());
                String key = key(subject, text(triple.getPredicate()), text(triple.getObject()));
                boolean inScope = scope == OntologyScope.EVERYTHING || reader.isOwn(subject) || accepted.contains(key);
                if (inScope && !omitted.contains(key)) {
                    merged.add(Triple.create(
                            renamed(triple.getSubject(), blankPrefix),
                            triple.getPredicate(),
                            renamed(triple.getObject(), blankPrefix)));
                }
            });
        }
        return merged;
    }

    private static Set<String> keys(Collection<Axiom> axioms) {
        Set<String> keys = new HashSet<>();
        axioms.forEach(axiom -> keys.add(key(axiom.subject(), axiom.kind().predicate(), axiom.object())));
        return keys;
    }

    private static String key(String subject, String predicate, String object) {
        return subject + " " + predicate + " " + object;
    }

    private static String text(Node node) {
        return node.isURI() || node.isBlank() ? StatedAxioms.name(node) : "";
    }

    /** Every document numbers its blank nodes from zero. */
    private static Node renamed(Node node, String prefix) {
        return node.isBlank() ? NodeFactory.createBlankNode(prefix + node.getBlankNodeLabel()) : node;
    }
}
