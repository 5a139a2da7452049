// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/**
 * Finds out whether a later graph says anything new about a provider, although it may lack the provider's own
 * statements. It compares the triples that name the provider, and those about every term that the provider leads to,
 * such as its types and their superclasses. A change of the ontologies counts, and so does a new statement of another
 * host. A missing statement does not, because its author may have vanished too.
 */
final class ProviderNews {

    private static final Node VERSION_OF = Vocabulary.node(Facts.SPECIALIZATION_OF.value());

    /** Only the nearest terms are compared, because every call that finds no host may need a comparison. */
    private static final int TERMS_MAX = 2_000;

    private final FactGraph former;
    private final FactGraph present;
    private final Predicate<String> isRead;
    private final Set<Node> names = new HashSet<>();

    /** A new statement about these may come from another copy, which says nothing about this provider. */
    private final Set<Node> ownParts = new HashSet<>();

    ProviderNews(FactGraph former, FactGraph present, String provider) {
        this.former = former;
        this.present = present;
        this.isRead = former.premises().predicates().or(Facts::isSchemaTerm);
        names.add(Vocabulary.node(provider));
        OwnedIri.parse(provider)
                .filter(OwnedIri::isProvider)
                .ifPresent(version -> names.add(Vocabulary.node(version.originalProvider())));
        OwnStatements own = former.ownStatements();
        own.of(provider).forEach(fact -> ownParts.add(own.shared().nameOf(fact)));
    }

    boolean exist() {
        if (names.stream().anyMatch(name -> differ(Node.ANY, name))) {
            return true;
        }
        Set<Node> seen = new HashSet<>(names);
        Deque<Node> open = new ArrayDeque<>(names);
        while (!open.isEmpty()) {
            Node term = open.remove();
            if (differ(term, Node.ANY)) {
                return true;
            }
            triples(former.graph(), term, Node.ANY)
                    .flatMap(FactGraph::termsOf)
                    .filter(next -> !next.isLiteral() && seen.size() < TERMS_MAX && seen.add(next))
                    .forEach(open::add);
        }
        return false;
    }

    private boolean differ(Node subject, Node object) {
        return !inOntologies(former, subject, object).equals(inOntologies(present, subject, object))
                || (!ownParts.contains(subject)
                        && triples(present.graph(), subject, object).anyMatch(this::isNew));
    }

    /**
     * Returns whether the former graph lacks a triple. A triple with a blank node does not count, because blank nodes
     * differ between runs of the reasoner. Neither does the link from a version to its provider.
     */
    private boolean isNew(Triple triple) {
        return !former.graph().contains(triple)
                && !triple.getPredicate().equals(VERSION_OF)
                && FactGraph.termsOf(triple).noneMatch(Node::isBlank);
    }

    private Set<Triple> inOntologies(FactGraph graph, Node subject, Node object) {
        return graph.premises().graphs().stream()
                .flatMap(ontology -> triples(ontology, subject, object))
                .collect(Collectors.toSet());
    }

    private Stream<Triple> triples(Graph graph, Node subject, Node object) {
        return graph.find(subject, Node.ANY, object).toList().stream()
                .filter(triple -> isRead.test(triple.getPredicate().getURI()));
    }
}
