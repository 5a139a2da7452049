// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.local;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/** Counts the triples of a graph that keeps no statistics. Thread-safe. */
final class ScannedCounts implements TripleCounts {

    /** Smaller counts are not cached, which keeps the caches much smaller than the graph for any queries. */
    private static final int CACHED_MIN = 8;

    private final Graph graph;
    private final Map<Triple, Long> triples = new ConcurrentHashMap<>();
    private final Map<Node, Long> objects = new ConcurrentHashMap<>();

    ScannedCounts(Graph graph) {
        this.graph = TransitiveGraph.stored(graph); // counting a closure could take longer than any query
    }

    @Override
    public long triples(Node predicate, Node object) {
        Triple pattern = Triple.create(Node.ANY, predicate, object);
        Long cached = triples.get(pattern);
        if (cached != null) {
            return cached;
        }
        long count = Iter.count(graph.find(pattern));
        if (count >= CACHED_MIN) {
            triples.put(pattern, count);
        }
        return count;
    }

    @Override
    public long objects(Node predicate) {
        return triples(predicate, Node.ANY) == 0 ? 0 : objects.computeIfAbsent(predicate, this::countObjects);
    }

    private long countObjects(Node predicate) {
        return graph.find(Node.ANY, predicate, Node.ANY)
                .mapWith(Triple::getObject)
                .toSet()
                .size();
    }
}
