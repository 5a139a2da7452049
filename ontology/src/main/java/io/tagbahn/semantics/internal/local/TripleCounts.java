// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.local;

import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;

/** The statistics of a graph, from which a query's most selective pattern is estimated. Thread-safe. */
public interface TripleCounts {

    /** Returns the number of triples with a predicate and an object. Only the object may be {@link Node#ANY}. */
    long triples(Node predicate, Node object);

    /** Returns about how many different objects a predicate has. */
    long objects(Node predicate);

    /** @param graph must not change once it is counted */
    static TripleCounts of(Graph graph) {
        return graph instanceof TripleCounts counts ? counts : new ScannedCounts(graph);
    }
}
