// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.local;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.util.iterator.ExtendedIterator;

/**
 * A view of a graph in which some predicates are transitive. It follows their edges when it is asked, because the
 * closure of a hierarchy is many times its size. Thread-safe while the graph does not change.
 */
public final class TransitiveGraph extends GraphBase {

    private final Graph edges;
    private final List<Node> predicates;
    private final Map<Node, Set<Node>> superproperties;

    /** Runs for each edge that a search follows. */
    private final Runnable meter;

    public TransitiveGraph(Graph edges, List<Node> predicates) {
        this(edges, predicates, Map.of());
    }

    /** @param superproperties the further predicates that hold for each pair in the closure of a transitive one */
    public TransitiveGraph(Graph edges, List<Node> predicates, Map<Node, Set<Node>> superproperties) {
        this(edges, predicates, superproperties, () -> {});
    }

    private TransitiveGraph(Graph edges, List<Node> predicates, Map<Node, Set<Node>> superproperties, Runnable meter) {
        this.superproperties = superproperties;
        this.edges = edges;
        this.predicates = predicates;
        this.meter = meter;
    }

    /**
     * Returns a view of a graph that runs the meter for each edge that it follows. A search can follow many edges
     * without yielding a triple, so its caller cannot measure that work. The meter ends a search by throwing.
     */
    public static Graph metered(Graph graph, Runnable meter) {
        return DescriptionGraph.mapShared(
                graph,
                shared -> shared instanceof TransitiveGraph view
                        ? new TransitiveGraph(view.edges, view.predicates, view.superproperties, meter)
                        : shared);
    }

    /** Returns whether a graph computes the transitive closure of a predicate on demand. */
    public static boolean isTransitive(Graph graph, Node predicate) {
        if (graph instanceof GraphView renamed) {
            return isTransitive(renamed.base(), predicate);
        }
        Graph shared = graph instanceof DescriptionGraph described ? described.shared() : graph;
        return shared instanceof TransitiveGraph view && view.follows(predicate);
    }

    private boolean follows(Node predicate) {
        return predicates.contains(predicate)
                || (!superproperties.isEmpty()
                        && superproperties.values().stream().anyMatch(above -> above.contains(predicate)));
    }

    /** Returns a graph without the triples that only this view adds. */
    static Graph stored(Graph graph) {
        return graph instanceof TransitiveGraph view ? view.edges : graph;
    }

    /** Returns the terms that one or more steps lead to. */
    public static Set<Node> reachable(Node start, Function<Node, Iterator<Node>> step) {
        Set<Node> found = new HashSet<>();
        Deque<Node> pending = new ArrayDeque<>(List.of(start));
        while (!pending.isEmpty()) {
            step.apply(pending.remove()).forEachRemaining(next -> {
                if (found.add(next)) {
                    pending.add(next);
                }
            });
        }
        return found;
    }

    public Set<Node> above(Node term, Node predicate) {
        return reachable(term, lower -> follow(lower, predicate, Node.ANY).mapWith(Triple::getObject));
    }

    public Set<Node> below(Node term, Node predicate) {
        return reachable(term, upper -> follow(Node.ANY, predicate, upper).mapWith(Triple::getSubject));
    }

    private ExtendedIterator<Triple> follow(Node subject, Node predicate, Node object) {
        return edges.find(subject, predicate, object).mapWith(edge -> {
            meter.run();
            return edge;
        });
    }

    /** The stored triples come first, so a test for any match rarely follows an edge. */
    @Override
    protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
        Node wanted = pattern.getPredicate();
        if (wanted.isConcrete() && !follows(wanted)) {
            return edges.find(pattern);
        }
        Iterator<Triple> closure =
                Iter.flatMap(predicates.iterator(), predicate -> matchesInClosure(pattern, predicate));
        return edges.find(pattern).andThen(Iter.filter(closure, triple -> !edges.contains(triple)));
    }

    private Iterator<Triple> matchesInClosure(Triple pattern, Node transitive) {
        Node wanted = pattern.getPredicate();
        Iterator<Triple> own = !wanted.isConcrete() || wanted.equals(transitive)
                ? closure(pattern.getSubject(), transitive, pattern.getObject())
                : Iter.nullIterator();
        // A transitive superproperty has these pairs in its own closure.
        Iterator<Node> above = Iter.filter(
                superproperties.getOrDefault(transitive, Set.of()).iterator(),
                upper -> !predicates.contains(upper) && (!wanted.isConcrete() || wanted.equals(upper)));
        return Iter.concat(
                own,
                Iter.flatMap(
                        above,
                        upper -> Iter.map(
                                closure(pattern.getSubject(), transitive, pattern.getObject()),
                                pair -> Triple.create(pair.getSubject(), upper, pair.getObject()))));
    }

    private Iterator<Triple> closure(Node subject, Node predicate, Node object) {
        if (subject.isConcrete()) {
            return Iter.iter(above(subject, predicate).iterator())
                    .filter(upper -> !object.isConcrete() || object.equals(upper))
                    .map(upper -> Triple.create(subject, predicate, upper));
        } else if (object.isConcrete()) {
            return Iter.map(below(object, predicate).iterator(), lower -> Triple.create(lower, predicate, object));
        }
        Set<Node> subjects = follow(Node.ANY, predicate, Node.ANY)
                .mapWith(Triple::getSubject)
                .toSet();
        return Iter.flatMap(subjects.iterator(), lower -> closure(lower, predicate, object));
    }
}
