// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.internal.description.Facts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.OWL;
import org.apache.jena.vocabulary.RDF;

/** Looks up the facts that the ontologies state about a resource, which count for every host. Thread-safe. */
final class OntologyFacts {

    private final List<Ontology> ontologies;
    private final OntologyScope scope;

    /** Built only for the ontologies that have such a fact, because a filter reads all axioms. */
    private final Map<Integer, Predicate<Triple>> filters = new ConcurrentHashMap<>();

    /** @param ontologies those that the reasoner reads, in its order */
    OntologyFacts(List<Ontology> ontologies, OntologyScope scope) {
        this.ontologies = ontologies;
        this.scope = scope;
    }

    /** Returns the facts that match, as the reasoner reads them. */
    List<Triple> find(Node subject, Node object) {
        List<Triple> found = new ArrayList<>(0);
        for (int i = 0; i < ontologies.size(); i++) {
            int document = i;
            ontologies
                    .get(document)
                    .graph()
                    .find(subject, Node.ANY, object)
                    .filterKeep(triple -> isFact(triple) && filterOf(document).test(triple))
                    .forEach(triple -> found.add(ReasonerInput.asRead(document, triple)));
        }
        return found;
    }

    /** Returns whether a restriction of OWL has a term as its value. */
    boolean isRestrictedTo(Node term) {
        return ontologies.stream()
                .anyMatch(ontology -> ontology.graph().contains(Node.ANY, OWL.hasValue.asNode(), term));
    }

    private static boolean isFact(Triple triple) {
        Node object = triple.getObject();
        return triple.getPredicate().equals(RDF.Nodes.type)
                ? object.isBlank() || (object.isURI() && !Facts.isSchemaTerm(object.getURI()))
                : !Facts.isSchemaTerm(triple.getPredicate().getURI());
    }

    private Predicate<Triple> filterOf(int document) {
        return filters.computeIfAbsent(document, first -> ReasonerInput.filter(ontologies.get(document), scope));
    }
}
