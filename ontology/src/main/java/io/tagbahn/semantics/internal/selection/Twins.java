// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.view.Versions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/**
 * Finds the providers whose versions have the same triples in a graph, so that one version can stand for the others.
 * Such versions are called twins. Thread-safe.
 */
final class Twins {

    private final Graph graph;
    private final OwnStatements own;
    private final Map<Node, Boolean> byName = new ConcurrentHashMap<>();

    Twins(Graph graph, OwnStatements own) {
        this.graph = graph;
        this.own = own;
    }

    boolean agree(Versions.Provider provider) {
        return provider.versions().size() > 1
                && byName.computeIfAbsent(
                        provider.name(),
                        _ -> provider.versions().stream()
                                        .allMatch(version ->
                                                own.copiesOf(version.getURI()).isEmpty())
                                && provider.versions().stream()
                                                .map(this::triplesOf)
                                                .distinct()
                                                .count()
                                        == 1);
    }

    /**
     * Returns the triples that are connected to a version through the nodes that it owns, with the version's prefix
     * removed from their IRIs.
     */
    private Set<Triple> triplesOf(Node version) {
        Set<Node> seen = new HashSet<>(Set.of(version));
        Deque<Node> pending = new ArrayDeque<>(seen);
        UnaryOperator<Node> visit = term -> {
            if (!term.isURI() || !term.getURI().startsWith(version.getURI())) {
                return term;
            } else if (seen.add(term)) {
                pending.add(term);
            }
            return Vocabulary.node(
                    "~" + term.getURI().substring(version.getURI().length()));
        };
        Set<Triple> triples = new HashSet<>();
        while (!pending.isEmpty()) {
            Node node = pending.remove();
            for (Triple pattern :
                    List.of(Triple.create(node, Node.ANY, Node.ANY), Triple.create(Node.ANY, Node.ANY, node))) {
                graph.find(pattern)
                        .forEach(triple -> triples.add(Triple.create(
                                visit.apply(triple.getSubject()),
                                triple.getPredicate(),
                                visit.apply(triple.getObject()))));
            }
        }
        return triples;
    }
}
