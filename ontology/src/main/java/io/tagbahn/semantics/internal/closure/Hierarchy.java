// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The compiled "narrower than" order over numbered nodes. Nodes in a cycle form one equivalence class, which this
 * package calls a class, and each step between classes counts 1.
 *
 * <p>Immutable, except for a thread-safe cache of reachable classes that is filled on demand.
 */
public final class Hierarchy {

    /** Maximum total size of the cached reachable sets. Further sets are computed for each query. */
    private static final int CACHED_MAX = 500_000;

    /** The cost of following an edge, in steps of a {@link WorkLimit}. */
    private static final long STEPS_PER_EDGE = 4;

    private final IntGraph broader;
    private final IntGraph types;
    private final int[] classOf;
    private final int classes;
    private final IntGraph broaderClasses;
    private final IntGraph narrowerClasses;
    private final IntGraph instanceClasses;

    private final AtomicReferenceArray<@Nullable ReachableClasses> broaderReaches;
    private final AtomicReferenceArray<@Nullable ReachableClasses> narrowerReaches;
    private final AtomicInteger cachedSize = new AtomicInteger();

    /**
     * @param broader edges from each node to its broader nodes, labelled with axioms
     * @param types edges from each node to its types, labelled with axioms
     */
    Hierarchy(IntGraph broader, IntGraph types) {
        this.broader = broader;
        this.types = types;
        this.classOf = StronglyConnectedComponents.of(broader);
        this.classes = Arrays.stream(classOf).max().orElse(-1) + 1;
        this.broaderClasses = condense(broader, false);
        this.narrowerClasses = condense(broader, true);
        this.instanceClasses = condense(types, true);
        this.broaderReaches = new AtomicReferenceArray<>(classes);
        this.narrowerReaches = new AtomicReferenceArray<>(classes);
    }

    private Hierarchy(Hierarchy order, IntGraph types) {
        this.broader = order.broader;
        this.types = types;
        this.classOf = order.classOf;
        this.classes = order.classes;
        this.broaderClasses = order.broaderClasses;
        this.narrowerClasses = order.narrowerClasses;
        this.instanceClasses = condense(types, true);
        this.broaderReaches = new AtomicReferenceArray<>(classes);
        this.narrowerReaches = new AtomicReferenceArray<>(classes);
    }

    /** Returns the same order with other types. */
    Hierarchy withTypes(IntGraph otherTypes) {
        return new Hierarchy(this, otherTypes);
    }

    /** Returns the classes of the nodes that satisfy the predicate, and all narrower classes. */
    BitSet classesUnder(IntPredicate isTop) {
        BitSet found = new BitSet();
        for (int node = 0; node < classOf.length; node++) {
            if (isTop.test(node)) {
                found.set(classOf[node]);
            }
        }
        Deque<Integer> pending = new ArrayDeque<>();
        found.stream().forEach(pending::add);
        while (!pending.isEmpty()) {
            spread(narrowerClasses, pending, found);
        }
        return found;
    }

    int classes() {
        return classes;
    }

    public int classOf(int node) {
        return classOf[node];
    }

    /** Returns whether any other node is equivalent to this one, narrower than it, or an instance of it. */
    boolean coversOthers(int node) {
        int classId = classOf[node];
        for (int edge = broader.first(node); edge < broader.first(node + 1); edge++) {
            if (broader.target(edge) != node && classOf[broader.target(edge)] == classId) {
                return true;
            }
        }
        return narrowerClasses.first(classId) < narrowerClasses.first(classId + 1)
                || instanceClasses.first(classId) < instanceClasses.first(classId + 1);
    }

    /** Returns the edges from each class to the classes directly above it. */
    IntGraph broaderClasses() {
        return broaderClasses;
    }

    IntGraph narrowerClasses() {
        return narrowerClasses;
    }

    /** Returns the classes broader than a class. */
    public ReachableClasses broader(int classId) {
        return broader(classId, WorkLimit.NONE);
    }

    ReachableClasses broader(int classId, WorkLimit work) {
        ReachableClasses known = broaderReaches.get(classId);
        if (known != null) {
            return known;
        }
        ReachableClasses.Builder found = breadthFirst(classId, broaderClasses, work);
        return cache(broaderReaches, classId, found.withoutFirst());
    }

    /** Returns the classes narrower than a class, and the instances of any of these or of the class itself. */
    public ReachableClasses narrower(int classId) {
        return narrower(classId, WorkLimit.NONE);
    }

    ReachableClasses narrower(int classId, WorkLimit work) {
        ReachableClasses known = narrowerReaches.get(classId);
        if (known != null) {
            return known;
        }
        ReachableClasses.Builder found = breadthFirst(classId, narrowerClasses, work);
        int below = found.size();
        // Copy the distances first. The loop may lower that of a class that is also an instance, which must not affect
        // the distances of its own instances.
        int[] distances = new int[below];
        Arrays.setAll(distances, i -> found.distance(found.classAt(i)));
        for (int i = 0; i < below; i++) {
            int c = found.classAt(i);
            int distance = distances[i] + 1;
            work.spend(STEPS_PER_EDGE * (instanceClasses.first(c + 1) - instanceClasses.first(c)));
            for (int edge = instanceClasses.first(c); edge < instanceClasses.first(c + 1); edge++) {
                // A term narrower than an instance is not itself an instance, so the search stops here.
                found.addNearest(instanceClasses.target(edge), distance);
            }
        }
        return cache(narrowerReaches, classId, found.withoutFirst());
    }

    /** Visits the nodes that an axiom makes broader than a node or equivalent to it, and then its stated types. */
    void forEachNext(int node, IntConsumer broaderNodes, IntConsumer typeNodes) {
        for (int edge = broader.first(node); edge < broader.first(node + 1); edge++) {
            broaderNodes.accept(broader.target(edge));
        }
        for (int edge = types.first(node); edge < types.first(node + 1); edge++) {
            typeNodes.accept(types.target(edge));
        }
    }

    /** Visits every node that the given node matches when advertised, including itself. */
    void forEachAbove(int node, IntConsumer action) {
        BitSet seen = new BitSet();
        Deque<Integer> pending = new ArrayDeque<>();
        seen.set(node);
        pending.add(node);
        while (!pending.isEmpty()) {
            spread(broader, pending, seen);
        }
        // Add the types of the node and of its equivalents, and everything broader.
        for (int same = seen.nextSetBit(0); same >= 0; same = seen.nextSetBit(same + 1)) {
            if (classOf[same] == classOf[node]) {
                for (int edge = types.first(same); edge < types.first(same + 1); edge++) {
                    pending.add(types.target(edge));
                }
            }
        }
        for (int type : pending) {
            seen.set(type);
        }
        while (!pending.isEmpty()) {
            spread(broader, pending, seen);
        }
        seen.stream().forEach(action);
    }

    private static void spread(IntGraph graph, Deque<Integer> pending, BitSet seen) {
        int node = pending.remove();
        for (int edge = graph.first(node); edge < graph.first(node + 1); edge++) {
            int next = graph.target(edge);
            if (!seen.get(next)) {
                seen.set(next);
                pending.add(next);
            }
        }
    }

    /**
     * Finds a shortest path upwards: fewest steps between classes, then fewest axioms.
     *
     * @return the axioms' labels in order from {@code from} to {@code to}; empty if there is no path
     */
    public List<Integer> path(int from, int to) {
        return path(from, node -> node == to, false);
    }

    /** Like {@link #path(int, int)}, but the path may start with a type of {@code from}. */
    public List<Integer> pathFromInstance(int from, int to) {
        return path(from, node -> node == to, true);
    }

    /** Like {@link #path(int, int)}, to the nearest node that satisfies the predicate. */
    public List<Integer> pathToNearest(int from, IntPredicate kind) {
        return path(from, kind, false);
    }

    private List<Integer> path(int from, IntPredicate isGoal, boolean mayBeInstance) {
        Map<Long, PathNode> visited = new HashMap<>();
        PriorityQueue<PathNode> frontier = new PriorityQueue<>();
        frontier.add(new PathNode(from, false, 0, 0, -1, null));
        while (!frontier.isEmpty()) {
            PathNode current = frontier.remove();
            if (visited.putIfAbsent(current.state(), current) != null) {
                continue;
            }
            if (isGoal.test(current.node)) {
                return current.axioms();
            }
            for (int edge = broader.first(current.node); edge < broader.first(current.node + 1); edge++) {
                int next = broader.target(edge);
                int step = classOf[next] == classOf[current.node] ? 0 : 1;
                frontier.add(new PathNode(
                        next, current.typed, current.steps + step, current.length + 1, broader.label(edge), current));
            }
            if (mayBeInstance && !current.typed && classOf[current.node] == classOf[from]) {
                for (int edge = types.first(current.node); edge < types.first(current.node + 1); edge++) {
                    frontier.add(new PathNode(
                            types.target(edge),
                            true,
                            current.steps + 1,
                            current.length + 1,
                            types.label(edge),
                            current));
                }
            }
        }
        return List.of();
    }

    private record PathNode(
            int node,
            boolean typed,
            int steps,
            int length,
            int axiom,
            @Nullable PathNode before) implements Comparable<PathNode> {

        long state() {
            return (long) node << 1 | (typed ? 1 : 0);
        }

        List<Integer> axioms() {
            List<Integer> reversed = new ArrayList<>();
            for (PathNode current = this; current.before != null; current = current.before) {
                reversed.add(current.axiom);
            }
            return reversed.reversed();
        }

        @Override
        public int compareTo(PathNode other) {
            int order = Integer.compare(steps, other.steps);
            if (order == 0) {
                order = Integer.compare(length, other.length);
            }
            return order == 0 ? Integer.compare(axiom, other.axiom) : order;
        }
    }

    private ReachableClasses.Builder breadthFirst(int start, IntGraph graph, WorkLimit work) {
        ReachableClasses.Builder found = new ReachableClasses.Builder();
        found.add(start, 0);
        for (int i = 0; i < found.size(); i++) {
            int c = found.classAt(i);
            int distance = found.distance(c) + 1;
            work.spend(STEPS_PER_EDGE * (graph.first(c + 1) - graph.first(c)));
            for (int edge = graph.first(c); edge < graph.first(c + 1); edge++) {
                found.add(graph.target(edge), distance);
            }
        }
        return found;
    }

    private ReachableClasses cache(
            AtomicReferenceArray<@Nullable ReachableClasses> reaches, int classId, ReachableClasses reach) {
        if (cachedSize.get() + reach.size() <= CACHED_MAX && reaches.compareAndSet(classId, null, reach)) {
            cachedSize.addAndGet(reach.size());
        }
        return reach;
    }

    /** Condenses a graph to its edges between different classes. */
    private IntGraph condense(IntGraph graph, boolean reversed) {
        int edges = graph.first(graph.nodes());
        int[] from = new int[edges];
        int[] to = new int[edges];
        int count = 0;
        for (int node = 0; node < graph.nodes(); node++) {
            for (int edge = graph.first(node); edge < graph.first(node + 1); edge++) {
                int source = classOf[node];
                int target = classOf[graph.target(edge)];
                if (source != target) {
                    from[count] = reversed ? target : source;
                    to[count++] = reversed ? source : target;
                }
            }
        }
        return new IntGraph(classes, count, from, to, new int[edges]);
    }
}
