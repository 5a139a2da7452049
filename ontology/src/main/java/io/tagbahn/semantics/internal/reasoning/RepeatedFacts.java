// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.local.FactGroups;
import io.tagbahn.semantics.internal.rules.JoinedLinks;
import io.tagbahn.semantics.internal.selection.OwnStatements;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.RDF;

/**
 * Copies facts to the IRIs that a description owns, for one run of a reasoner: what the ontologies say about its
 * provider, and the statements about its {@linkplain OwnStatements#copiesOf copied parts}. Not thread-safe.
 */
final class RepeatedFacts {

    private final TagReasoner reasoner;
    private final OwnStatements own;
    private final Set<String> ruleTerms;
    private final Set<Node> joinedLinks;
    private final Map<String, Map<Node, Node>> copies = new HashMap<>();
    private final Set<String> referredTo = new HashSet<>();

    RepeatedFacts(TagReasoner reasoner, OwnStatements own) {
        this.reasoner = reasoner;
        this.own = own;
        this.ruleTerms = own.parts().isEmpty() ? Set.of() : reasoner.setup().ruleTerms();
        this.joinedLinks = own.parts().isEmpty()
                ? Set.of()
                : reasoner.setup()
                        .ruleSet()
                        .map(rules -> JoinedLinks.of(rules.rules()))
                        .orElse(Set.of());
    }

    private Map<Node, Node> copiesOf(String description) {
        return own.parts().containsKey(description) ? copies.computeIfAbsent(description, own::copiesOf) : Map.of();
    }

    /**
     * Makes a description's statement lead to its copy of a part, unless a rule or a restriction looks for that very
     * IRI.
     */
    Triple redirect(Triple fact) {
        Node object = fact.getObject();
        if (own.parts().isEmpty() || !object.isURI() || fact.getPredicate().equals(RDF.Nodes.type)) {
            return fact;
        }
        return FactGroups.ownerOf(fact.getSubject())
                .map(description ->
                        copiesOf(description).get(reasoner.synonyms().nameOf(object)))
                .filter(copy -> !ruleTerms.contains(object.getURI())
                        && !reasoner.ontologyFacts().isRestrictedTo(object)
                        && (joinedLinks.isEmpty()
                                || reasoner.hierarchy()
                                        .implied(fact)
                                        .map(Triple::getPredicate)
                                        .noneMatch(joinedLinks::contains)))
                .map(copy -> Triple.create(fact.getSubject(), fact.getPredicate(), copy))
                .orElse(fact);
    }

    /** Returns the triples to add for a description. */
    List<Triple> of(String description) {
        List<Triple> triples = new ArrayList<>(0);
        Map<Node, Node> parts = copiesOf(description);
        for (String statement : parts.isEmpty() ? List.<String>of() : own.of(description)) {
            Triple fact = TagTriples.tripleOf(statement);
            Node copy = parts.getOrDefault(own.shared().nameOf(statement), fact.getSubject());
            triples.add(redirect(Triple.create(copy, fact.getPredicate(), fact.getObject())));
        }
        parts.forEach((name, copy) -> addOntologyFacts(name, copy, description, triples));
        String original = OwnedIri.parse(description).orElseThrow().originalProvider();
        if (!OwnedIri.isUnnamed(original)) {
            addOntologyFacts(Vocabulary.node(original), Vocabulary.node(description), description, triples);
        }
        return triples;
    }

    private void addOntologyFacts(Node name, Node owned, String description, List<Triple> triples) {
        for (Node original : reasoner.synonyms().spellingsOf(name)) {
            reasoner.ontologyFacts()
                    .find(original, Node.ANY)
                    .forEach(
                            fact -> triples.add(redirect(Triple.create(owned, fact.getPredicate(), fact.getObject()))));
            // A selector sees the original name anyway, and RDFS concludes nothing about an object.
            if (!reasoner.setup().isRdfs()) {
                for (Triple fact : reasoner.ontologyFacts().find(Node.ANY, original)) {
                    if (!fact.getPredicate().equals(RDF.Nodes.type)
                            && reasoner.predicates().test(fact.getPredicate().getURI())) {
                        triples.add(Triple.create(fact.getSubject(), fact.getPredicate(), owned));
                        referredTo.add(description);
                    }
                }
            }
        }
    }

    /** Returns the descriptions that have become the object of an ontology's fact. */
    Set<String> referredTo() {
        return referredTo;
    }
}
