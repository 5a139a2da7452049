// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ontology.cluster;

import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.ontology.OntologySet;
import io.tagbahn.server.protocol.OntologyHead;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The ontology changes that this node knows of but has not activated. Thread-safe; with no such change, reads take no lock. */
final class MissedChanges {

    /** A change that another node has. Its caller may have been answered from {@code dueNanos} on. */
    private record Change(OntologyHead head, String source, long dueNanos) {}

    /** The newest known change of each IRI, until it is active. */
    private final Map<String, Change> changes = new ConcurrentHashMap<>();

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

    /** A change counts only while its source is reachable. Otherwise it may be lost, and would count forever. */
    boolean isEmpty(OntologySet active, ClusterView view, LongSupplier ticker) {
        return changes.isEmpty() || isNoneOverdue(active, view, ticker.getAsLong());
    }

    private synchronized boolean isNoneOverdue(OntologySet active, ClusterView view, long nowNanos) {
        changes.values().removeIf(change -> active.has(change.head()));
        return changes.values().stream()
                .noneMatch(change ->
                        nowNanos - change.dueNanos() >= 0 && view.reachable().containsKey(change.source()));
    }
}
