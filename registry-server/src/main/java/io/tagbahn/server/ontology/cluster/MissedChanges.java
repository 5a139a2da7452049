// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ontology.cluster;

import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.ontology.OntologySet;
import io.tagbahn.server.protocol.OntologyHead;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether this node may lack an acknowledged ontology change. Thread-safe.
 *
 * <p>That is so if it knows of a change that it has not activated, or if it has not compared digests with a member
 * since either of them changed its incarnation. A node does that after a pause, a restart or a partition, which are the
 * times when it misses announcements.
 */
final class MissedChanges {

    /** A change that another node has. Its caller may have been answered from {@code dueNanos} on. */
    private record Change(OntologyHead head, String source, long dueNanos) {}

    /** The newest known change of each IRI, until it is active. */
    private final Map<String, Change> changes = new HashMap<>();
    /** The incarnation of each member at the last comparison that was started with it. */
    private final Map<String, Long> compared = new HashMap<>();

    private long ownIncarnation;
    private int comparisons;
    private @Nullable ClusterView seen;

    synchronized void add(OntologyHead head, String source, long dueNanos) {
        changes.merge(
                head.iri(),
                new Change(head, source, dueNanos),
                (known, added) -> known.head().supersedes(head)
                        ? known
                        : new Change(head, source, known.dueNanos() - dueNanos < 0 ? known.dueNanos() : dueNanos));
    }

    /** Forgets the overdue changes that a node turns out not to have, as after the loss of its data directory. */
    synchronized void retain(String source, List<OntologyHead> listed, long nowNanos) {
        changes.values()
                .removeIf(change -> change.source().equals(source)
                        && nowNanos - change.dueNanos() >= 0
                        && !listed.contains(change.head()));
    }

    /** Returns the members to compare with now. Call {@link #comparisonEnded} once for each. */
    synchronized List<String> startComparisons(ClusterView view) {
        if (view == seen) {
            return List.of();
        }
        seen = view;
        ClusterMember self = view.reachable().get(view.self());
        if (self != null && self.incarnation() != ownIncarnation) {
            ownIncarnation = self.incarnation();
            compared.clear();
        }
        compared.keySet().retainAll(view.reachable().keySet());
        List<String> due = new ArrayList<>();
        for (ClusterMember member : view.reachable().values()) {
            if (!member.id().equals(view.self())
                    && member.stage() != NodeStage.JOINING
                    && !Objects.equals(compared.put(member.id(), member.incarnation()), member.incarnation())) {
                due.add(member.id());
            }
        }
        comparisons += due.size();
        return due;
    }

    synchronized void comparisonEnded() {
        comparisons--;
    }

    /** A change counts only while its source is reachable. Otherwise it may be lost, and would count forever. */
    synchronized boolean isEmpty(OntologySet active, ClusterView view, long nowNanos) {
        changes.values().removeIf(change -> active.has(change.head()));
        return comparisons == 0
                && changes.values().stream()
                        .noneMatch(change -> nowNanos - change.dueNanos() >= 0
                                && view.reachable().containsKey(change.source()));
    }
}
