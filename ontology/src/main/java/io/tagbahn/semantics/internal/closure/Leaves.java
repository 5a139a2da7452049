// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.AxiomKind;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.local.PersistentMap;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The nodes of descriptions in a {@link TermClosure}. No term is under such a leaf, so it stays outside the compiled
 * hierarchy, and can be added and removed without compiling that again. Immutable.
 */
public final class Leaves {

    static final Leaves NONE = new Leaves(PersistentMap.empty(), PersistentMap.empty());

    /** An axiom that places its subject, the leaf, one step under a parent. */
    public record Link(Axiom axiom, boolean isDerived) {

        public String parent() {
            return axiom.object();
        }

        public boolean isType() {
            return axiom.kind() == AxiomKind.TYPE;
        }
    }

    private final PersistentMap<String, List<Link>> links;

    /** The number of links to each parent. The hierarchy need not have it. */
    private final PersistentMap<String, Integer> parents;

    private Leaves(PersistentMap<String, List<Link>> links, PersistentMap<String, Integer> parents) {
        this.links = links;
        this.parents = parents;
    }

    /** Returns whether an axiom has the form of a link. The descriptions in any other axiom belong in the hierarchy. */
    public static boolean isLink(Axiom axiom) {
        return (axiom.kind() == AxiomKind.TYPE || axiom.kind().effect() == AxiomKind.Effect.BELOW)
                && OwnedIri.parse(axiom.object()).isEmpty()
                && !PlainNames.isTerm(axiom.subject())
                && !PlainNames.isTerm(axiom.object());
    }

    /** Returns leaves in which each of these terms has exactly the given links, which may be none. */
    public Leaves with(Map<String, List<Link>> replacements) {
        PersistentMap.Editor<String, List<Link>> newLinks = links.edit();
        Map<String, Integer> changes = new HashMap<>();
        replacements.forEach((leaf, replacement) -> {
            linksOf(leaf).forEach(link -> changes.merge(link.parent(), -1, Integer::sum));
            replacement.forEach(link -> changes.merge(link.parent(), 1, Integer::sum));
            List<Link> sorted = replacement.stream()
                    .sorted(Comparator.comparing(Link::axiom))
                    .toList();
            newLinks.putOrRemove(leaf, sorted, List::isEmpty);
        });
        PersistentMap.Editor<String, Integer> newParents = parents.edit();
        changes.forEach((parent, change) ->
                newParents.putOrRemove(parent, parents.getOrDefault(parent, 0) + change, count -> count == 0));
        return new Leaves(newLinks.build(), newParents.build());
    }

    /** Returns the links of a leaf, and none for any other term. */
    public List<Link> linksOf(String term) {
        return links.getOrDefault(term, List.of());
    }

    boolean isParent(String term) {
        return parents.containsKey(term);
    }

    /** Visits the terms whose links differ in another version. */
    public void forEachDifference(Leaves other, Consumer<String> action) {
        links.forEachDifference(other.links, action);
    }

    /** Indexes the leaves that occur in one {@link Segment} by parent. Immutable. */
    static final class Index {

        private static final Index EMPTY = new Index(Map.of(), new int[0], new Postings(new int[0], 0));

        /** Classes for the parents that the hierarchy lacks. */
        private final Map<String, Integer> unknownParents;

        private final int[] leafOfLink;
        private final Postings linksByParent;

        private Index(Map<String, Integer> unknownParents, int[] leafOfLink, Postings linksByParent) {
            this.unknownParents = unknownParents;
            this.leafOfLink = leafOfLink;
            this.linksByParent = linksByParent;
        }

        /** @param terms those of the segment that the hierarchy lacks, which include its leaves */
        static Index of(TermClosure closure, UnknownTermIds terms) {
            if (closure.leaves().links.isEmpty()) {
                return EMPTY;
            }
            int known = closure.terms().classes();
            Map<String, Integer> unknown = new HashMap<>();
            IntStream.Builder leaves = IntStream.builder();
            IntStream.Builder parents = IntStream.builder();
            for (int id = 0; id < terms.size(); id++) {
                for (Link link : closure.leaves().linksOf(terms.term(id))) {
                    int node = closure.node(link.parent());
                    leaves.add(known + id);
                    parents.add(
                            node < 0
                                    ? unknown.computeIfAbsent(link.parent(), first -> known + unknown.size())
                                    : closure.terms().classOf(node));
                }
            }
            return new Index(
                    unknown,
                    leaves.build().toArray(),
                    new Postings(parents.build().toArray(), known));
        }

        /** Returns the classes that are under a term in the hierarchy, together with those of the leaves under it. */
        ReachableClasses under(String term, TermClosure closure, WorkLimit work) {
            int node = closure.node(term);
            int exact = node < 0
                    ? unknownParents.getOrDefault(term, IntMap.ABSENT)
                    : closure.terms().classOf(node);
            ReachableClasses compiled =
                    node < 0 ? ReachableClasses.NOTHING : closure.terms().narrower(exact, work);
            if (leafOfLink.length == 0 || exact < 0) {
                return compiled;
            }
            // The order of predicates has no types. A leaf under an instance of the term is not under the term.
            PositionFilter parents = new PositionFilter(
                    exact, node < 0 ? compiled : closure.predicates().narrower(exact, work), ReachableClasses.NOTHING);
            int[] slots = parents.slots(linksByParent, work);
            if (slots.length == 0) {
                return compiled;
            }
            ReachableClasses.Builder found = new ReachableClasses.Builder();
            found.addAll(compiled, 0);
            for (int slot : slots) {
                int parent = linksByParent.classAt(slot);
                int distance = 1 + (parent == exact ? 0 : parents.stepsUp(parent));
                work.spend(linksByParent.count(slot));
                for (int i = 0; i < linksByParent.count(slot); i++) {
                    found.addNearest(leafOfLink[linksByParent.tag(slot, i)], distance);
                }
            }
            return found.build();
        }
    }
}
