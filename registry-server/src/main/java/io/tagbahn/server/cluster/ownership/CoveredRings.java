// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.ring.Ring;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The ring versions for which this node has complete data, newest first. Immutable.
 *
 * <p>When a node leaves, the others own what they did and more. Until they have copied the rest, they are still
 * complete for the previous ring. When a node joins, the others own less, and drop the surplus after a while.
 *
 * @param hashes of the rings; sent with every response to another node
 */
record CoveredRings(List<Ring> rings, List<Long> hashes) {

    static final CoveredRings NONE = new CoveredRings(List.of());

    private static final int RINGS_MAX = 8;

    CoveredRings(List<Ring> rings) {
        this(List.copyOf(rings), rings.stream().map(ClusterView::hashOf).toList());
    }

    /** Adds the rings of a view for which state transfer has finished. */
    CoveredRings afterTransfer(ClusterView view) {
        CoveredRings more = with(view.pendingRing());
        return view.pendingRing().equals(view.currentRing()) ? more : more.with(view.currentRing());
    }

    /**
     * Applies a change of view: drops the rings that are no longer complete, and adds those that are implied.
     *
     * @param inUse the rings to whose owners all other nodes certainly still send writes
     */
    CoveredRings afterViewChange(ClusterView before, ClusterView view, Set<Ring> inUse) {
        // A joining node knows only the rings it finds, so it sends no writes to the owners on earlier ones.
        Set<Ring> written = joins(before, view)
                ? new HashSet<>(
                        List.of(before.currentRing(), before.pendingRing(), view.currentRing(), view.pendingRing()))
                : inUse;
        CoveredRings kept = new CoveredRings(rings.stream()
                .filter(ring -> written.contains(ring)
                        || ring.members().containsAll(view.pendingRing().members()))
                .toList());
        for (Ring ring : List.of(view.currentRing(), view.pendingRing())) {
            if (kept.rings().stream().anyMatch(complete -> requiresNoMore(ring, complete, view.self()))) {
                kept = kept.with(ring);
            }
        }
        return kept;
    }

    /**
     * A larger ring requires less of each member of the smaller one. That proves nothing for a node outside the smaller
     * ring.
     */
    private static boolean requiresNoMore(Ring larger, Ring smaller, String node) {
        return smaller.member(node).isPresent() && larger.members().containsAll(smaller.members());
    }

    private static boolean joins(ClusterView before, ClusterView view) {
        return view.reachable().keySet().stream()
                .anyMatch(node ->
                        !before.reachable().containsKey(node) || (view.isJoining(node) && !before.isJoining(node)));
    }

    private CoveredRings with(Ring ring) {
        List<Ring> all = new ArrayList<>(List.of(ring));
        for (Ring other : rings) {
            if (!other.equals(ring) && all.size() < RINGS_MAX) {
                all.add(other);
            }
        }
        return new CoveredRings(all);
    }
}
