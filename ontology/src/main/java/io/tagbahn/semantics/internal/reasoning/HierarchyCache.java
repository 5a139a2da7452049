// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.local.TransitiveGraph;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/**
 * The transitive closure of one predicate, for the rule engine. Unlike Jena's cache, it meters its memory, and also
 * takes the edges that rules conclude. Not thread-safe.
 */
final class HierarchyCache {

    /** A pair is two entries of hash sets. */
    private static final int PAIRS_PER_FACT = 2;

    private final Node predicate;
    private final ReasoningBudget budget;
    private final Map<Node, Set<Node>> above = new HashMap<>();
    private final Map<Node, Set<Node>> below = new HashMap<>();
    private long pairs;

    HierarchyCache(Node predicate, ReasoningBudget budget) {
        this.predicate = predicate;
        this.budget = budget;
    }

    boolean contains(Node lower, Node upper) {
        return above.getOrDefault(lower, Set.of()).contains(upper);
    }

    /**
     * Returns the new pairs of an edge. Each is added as the iterator reaches it, so exhaust the iterator before adding
     * the next edge.
     */
    Iterator<Triple> add(Node from, Node to) {
        if (contains(from, to)) {
            return Collections.emptyIterator();
        }
        List<Node> lowers = new ArrayList<>(below.getOrDefault(from, Set.of()));
        lowers.removeIf(lower -> contains(lower, to));
        lowers.add(from);
        List<Node> uppers = new ArrayList<>(above.getOrDefault(to, Set.of()));
        uppers.add(to);
        return Iter.filter(Iter.flatMap(lowers.iterator(), lower -> pairsOf(lower, uppers)), this::addPair);
    }

    private Iterator<Triple> pairsOf(Node lower, Collection<Node> uppers) {
        return Iter.map(uppers.iterator(), upper -> Triple.create(lower, predicate, upper));
    }

    private boolean addPair(Triple pair) {
        boolean isNew = above.computeIfAbsent(pair.getSubject(), first -> new HashSet<>())
                .add(pair.getObject());
        below.computeIfAbsent(pair.getObject(), first -> new HashSet<>()).add(pair.getSubject());
        budget.charge(isNew && ++pairs % PAIRS_PER_FACT == 0 ? 1 : 0);
        return isNew;
    }

    Iterator<Triple> find(Node subject, Node object) {
        if (subject.isConcrete() && object.isConcrete()) {
            return pairsOf(subject, contains(subject, object) ? List.of(object) : List.of());
        } else if (subject.isConcrete()) {
            return pairsOf(subject, above.getOrDefault(subject, Set.of()));
        } else if (object.isConcrete()) {
            return Iter.map(
                    below.getOrDefault(object, Set.of()).iterator(), lower -> Triple.create(lower, predicate, object));
        }
        return Iter.flatMap(above.keySet().iterator(), lower -> find(lower, Node.ANY));
    }

    /** Returns the pairs that no path of stated edges between the ontologies' own terms connects. */
    Iterator<Triple> beyond(Graph stated) {
        return Iter.flatMap(above.keySet().iterator(), lower -> {
            budget.check();
            Set<Node> implied = TransitiveGraph.reachable(
                    lower,
                    term -> stated.find(term, predicate, Node.ANY)
                            .mapWith(Triple::getObject)
                            .filterKeep(upper -> upper.isURI() && !Vocabulary.isReserved(upper.getURI())));
            return Iter.filter(find(lower, Node.ANY), pair -> !implied.contains(pair.getObject()));
        });
    }
}
