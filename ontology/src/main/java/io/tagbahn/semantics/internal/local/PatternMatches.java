// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.local;

import java.util.Set;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.jspecify.annotations.Nullable;

/**
 * The terms that match one end of a triple pattern. Testing many terms against a {@link TransitiveGraph} would search
 * its hierarchy once for each term, whereas this class searches it once for all of them. Not thread-safe.
 */
public final class PatternMatches {

    private final Graph graph;
    private final Node predicate;
    private final Node other;
    private final boolean areSubjects;

    /** All matches, once a test has needed the closure. */
    private @Nullable Set<Node> all;

    private PatternMatches(Graph graph, Node predicate, Node other, boolean areSubjects) {
        this.graph = graph;
        this.predicate = predicate;
        this.other = other;
        this.areSubjects = areSubjects;
    }

    /** @param object a term or {@link Node#ANY} */
    public static PatternMatches subjects(Graph graph, Node predicate, Node object) {
        return new PatternMatches(graph, predicate, object, /* areSubjects= */ true);
    }

    /** @param subject a term or {@link Node#ANY} */
    public static PatternMatches objects(Graph graph, Node subject, Node predicate) {
        return new PatternMatches(graph, predicate, subject, /* areSubjects= */ false);
    }

    /** Returns the matches, some of which may be repeated. */
    public ExtendedIterator<Node> terms() {
        // Every path starts and ends with a stored edge, so the closure adds no match if the other end is open.
        Graph searched = other.isConcrete() ? graph : DescriptionGraph.mapShared(graph, TransitiveGraph::stored);
        return searched.find(pattern(Node.ANY, other)).mapWith(areSubjects ? Triple::getSubject : Triple::getObject);
    }

    public boolean contains(Node term) {
        if (!other.isConcrete() || !TransitiveGraph.isTransitive(graph, predicate)) {
            return graph.contains(pattern(term, other));
        }
        if (all == null) {
            if (!graph.contains(pattern(term, Node.ANY))) {
                return false; // most terms are not in the hierarchy, and need no search
            }
            all = terms().toSet();
        }
        return all.contains(term);
    }

    private Triple pattern(Node match, Node otherEnd) {
        return areSubjects ? Triple.create(match, predicate, otherEnd) : Triple.create(otherEnd, predicate, match);
    }
}
