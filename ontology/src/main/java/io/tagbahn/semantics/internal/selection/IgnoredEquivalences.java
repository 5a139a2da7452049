// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.vocabulary.OWL;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;

/**
 * Finds the providers that a query misses because the registry follows an equivalence of classes, and a user's rules do
 * not. Thread-safe.
 */
final class IgnoredEquivalences {

    private final Graph graph;
    private final TermClosure closure;

    /** Has only terms of the closure, which bounds its size. */
    private final Map<Node, List<String>> missedTerms = new ConcurrentHashMap<>();

    IgnoredEquivalences(Graph graph, TermClosure closure) {
        this.graph = graph;
        this.closure = closure;
    }

    /**
     * Returns a warning if a query for a type misses the instances of an equivalent class.
     *
     * @param asked all terms of the query. A class that the query also names is not missed.
     */
    Optional<Diagnostic> warning(Node type, Set<String> asked) {
        if (closure.node(type.getURI()) < 0) {
            return Optional.empty();
        }
        return missedTerms.computeIfAbsent(type, this::findMissedTerms).stream()
                .filter(other -> !asked.contains(other))
                .findFirst()
                .map(other -> Diagnostic.about(
                        type.getURI(),
                        "does not match the facts that use <" + other
                                + ">, because the reasoner ignores owl:equivalentClass; "
                                + "use the reasoner owl, or ask for both terms"));
    }

    private List<String> findMissedTerms(Node type) {
        return graph.stream(Node.ANY, OWL.equivalentClass.asNode(), Node.ANY)
                .flatMap(axiom -> Stream.of(axiom.getSubject(), axiom.getObject()))
                .filter(other -> other.isURI() && !other.equals(type))
                .distinct()
                .filter(other -> graph.contains(Node.ANY, RDF.Nodes.type, other)
                        && closure.isUnder(other.getURI(), type.getURI())
                        && !graph.contains(other, RDFS.Nodes.subClassOf, type)
                        && graph.stream(Node.ANY, RDF.Nodes.type, other)
                                .anyMatch(fact -> !graph.contains(fact.getSubject(), RDF.Nodes.type, type)))
                .map(Node::getURI)
                .sorted()
                .toList();
    }
}
