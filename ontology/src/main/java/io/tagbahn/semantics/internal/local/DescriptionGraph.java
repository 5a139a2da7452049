// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.local;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.apache.jena.util.iterator.WrappedIterator;

/**
 * A graph of shared triples, together with the triples about descriptions, which can be replaced by subject.
 * Immutable and thread-safe.
 */
public final class DescriptionGraph extends GraphBase implements TripleCounts {

    /** If a subject has more triples than this, a search uses the index of objects when that has fewer candidates. */
    private static final int SCANNED_MAX = 32;

    private final Graph shared;
    private final TripleCounts sharedCounts;
    private final PersistentMap<Node, Integer> countsByPredicate;
    private final PersistentMap<Node, List<Triple>> bySubject;

    /** Sets of triples, by predicate and then by object. */
    private final PersistentMap<Node, PersistentMap<Node, PersistentMap<Triple, Triple>>> byPredicate;

    /** @param shared must not change, and has no subject in common with the descriptions */
    public DescriptionGraph(Graph shared) {
        this(shared, new ScannedCounts(shared), PersistentMap.empty(), PersistentMap.empty(), PersistentMap.empty());
    }

    private DescriptionGraph(
            Graph shared,
            TripleCounts sharedCounts,
            PersistentMap<Node, Integer> countsByPredicate,
            PersistentMap<Node, List<Triple>> bySubject,
            PersistentMap<Node, PersistentMap<Node, PersistentMap<Triple, Triple>>> byPredicate) {
        this.shared = shared;
        this.sharedCounts = sharedCounts;
        this.countsByPredicate = countsByPredicate;
        this.bySubject = bySubject;
        this.byPredicate = byPredicate;
    }

    /** Returns the triples that a graph stores, without its transitive closure. All of its terms occur in them. */
    public static Iterator<Triple> stored(Graph graph) {
        return graph instanceof DescriptionGraph described
                ? Iter.concat(stored(described.shared), Iter.flatMap(described.bySubject.values(), List::iterator))
                : TransitiveGraph.stored(graph).find();
    }

    /**
     * Replaces the shared triples of a graph with a view of them. A graph without descriptions has only shared triples.
     */
    static Graph mapShared(Graph graph, UnaryOperator<Graph> view) {
        if (graph instanceof GraphView renamed) {
            return renamed.over(mapShared(renamed.base(), view));
        }
        return graph instanceof DescriptionGraph described
                ? new DescriptionGraph(
                        view.apply(described.shared),
                        described.sharedCounts,
                        described.countsByPredicate,
                        described.bySubject,
                        described.byPredicate)
                : view.apply(graph);
    }

    public Graph shared() {
        return shared;
    }

    /** Returns a graph in which each of these subjects has exactly the given triples, which may be none. */
    public DescriptionGraph with(Map<Node, List<Triple>> replacements) {
        var subjects = bySubject.edit();
        Map<Node, Map<Node, PersistentMap.Editor<Triple, Triple>>> sets = new HashMap<>();
        Function<Triple, PersistentMap.Editor<Triple, Triple>> setOf =
                triple -> sets.computeIfAbsent(triple.getPredicate(), first -> new HashMap<>())
                        .computeIfAbsent(
                                triple.getObject(),
                                first -> triplesWith(objectsOf(triple.getPredicate()), triple.getObject())
                                        .edit());
        replacements.forEach((subject, triples) -> {
            about(subject).forEach(triple -> setOf.apply(triple).remove(triple));
            triples.forEach(triple -> setOf.apply(triple).put(triple, triple));
            subjects.putOrRemove(subject, List.copyOf(new LinkedHashSet<>(triples)), List::isEmpty);
        });
        var predicates = byPredicate.edit();
        var counts = countsByPredicate.edit();
        sets.forEach((predicate, changed) -> {
            var before = objectsOf(predicate);
            var objects = before.edit();
            int count = countsByPredicate.getOrDefault(predicate, 0);
            for (var set : changed.entrySet()) {
                PersistentMap<Triple, Triple> triples = set.getValue().build();
                count += triples.size()
                        - before.getOrDefault(set.getKey(), PersistentMap.empty())
                                .size();
                objects.putOrRemove(set.getKey(), triples, PersistentMap::isEmpty);
            }
            predicates.putOrRemove(predicate, objects.build(), PersistentMap::isEmpty);
            counts.putOrRemove(predicate, count, total -> total == 0);
        });
        return new DescriptionGraph(shared, sharedCounts, counts.build(), subjects.build(), predicates.build());
    }

    @Override
    public long triples(Node predicate, Node object) {
        int described = object.isConcrete()
                ? triplesWith(objectsOf(predicate), object).size()
                : countsByPredicate.getOrDefault(predicate, 0);
        return described + sharedCounts.triples(predicate, object);
    }

    @Override
    public long objects(Node predicate) {
        return objectsOf(predicate).size() + sharedCounts.objects(predicate);
    }

    private List<Triple> about(Node subject) {
        return bySubject.getOrDefault(subject, List.of());
    }

    private PersistentMap<Node, PersistentMap<Triple, Triple>> objectsOf(Node predicate) {
        return byPredicate.getOrDefault(predicate, PersistentMap.empty());
    }

    private static PersistentMap<Triple, Triple> triplesWith(
            PersistentMap<Node, PersistentMap<Triple, Triple>> objects, Node object) {
        return objects.getOrDefault(object, PersistentMap.empty());
    }

    @Override
    protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
        Node predicate = pattern.getPredicate();
        Node object = pattern.getObject();
        if (!pattern.getSubject().isConcrete()) {
            Iterator<Triple> candidates = predicate.isConcrete()
                    ? candidates(objectsOf(predicate), object)
                    : Iter.flatMap(byPredicate.values(), objects -> candidates(objects, object));
            return matching(candidates, pattern).andThen(shared.find(pattern));
        }
        List<Triple> triples = about(pattern.getSubject());
        if (triples.size() > SCANNED_MAX && predicate.isConcrete() && object.isConcrete()) {
            PersistentMap<Triple, Triple> indexed = triplesWith(objectsOf(predicate), object);
            if (indexed.size() < triples.size()) {
                return matching(indexed.values(), pattern);
            }
        }
        return triples.isEmpty() ? shared.find(pattern) : matching(triples.iterator(), pattern);
    }

    private static Iterator<Triple> candidates(
            PersistentMap<Node, PersistentMap<Triple, Triple>> objects, Node object) {
        return object.isConcrete()
                ? triplesWith(objects, object).values()
                : Iter.flatMap(objects.values(), PersistentMap::values);
    }

    private static ExtendedIterator<Triple> matching(Iterator<Triple> candidates, Triple pattern) {
        return WrappedIterator.createNoRemove(candidates)
                .filterKeep(triple -> matches(pattern.getPredicate(), triple.getPredicate())
                        && matches(pattern.getObject(), triple.getObject())
                        && matches(pattern.getSubject(), triple.getSubject()));
    }

    /** Returns whether a term of a pattern matches a term of the graph. */
    private static boolean matches(Node wanted, Node term) {
        return !wanted.isConcrete() || wanted.equals(term);
    }
}
