// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.ApplyOutcome;
import io.tagbahn.server.protocol.ApplyResponse;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.RecordFingerprint;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.WriteResponse;
import io.tagbahn.server.replication.Hints;
import io.tagbahn.server.store.ContentHash;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends a write to the other homes and tag owners in parallel, one message per node.
 *
 * <p>A write that a node does not acknowledge is queued as a hint. Nodes that become owners meanwhile also receive the
 * write before it completes.
 */
final class WriteFanOut {

    /** Maximum view changes that one write follows. After that, anti-entropy repairs what is missing. */
    private static final int VIEWS_MAX = 4;

    private final ClusterContext context;
    private final Hints hints;
    private final FullNodes fullNodes;

    WriteFanOut(ClusterContext context, Hints hints, FullNodes fullNodes) {
        this.fullNodes = fullNodes;
        this.context = context;
        this.hints = hints;
    }

    /**
     * The combined acknowledgements.
     *
     * @param homes number of homes that have the record, or a newer version of it
     * @param newer a node that has a newer version, if any
     * @param newest the highest generation on any node
     */
    record Acks(int homes, Optional<String> newer, long newest) {}

    /** Returns the change for each node. Homes get the write itself, and owners get their postings or the removal. */
    static Map<String, Change> changesByNode(ClusterView view, Change write, List<String> removed) {
        Map<String, Change> byNode = new LinkedHashMap<>();
        view.homes(write.id()).forEach(home -> byNode.put(home, write));
        if (!(write instanceof Change.RecordCopy record)) {
            view.byWriteOwner(removed).keySet().forEach(owner -> byNode.put(owner, write));
            return byNode;
        }
        RecordFingerprint fingerprint = ContentHash.fingerprint(record.instance(), record.entries());
        view.byWriteOwner(record.entries())
                .forEach(
                        (owner, entries) -> byNode.computeIfAbsent(owner, node -> record.posted(entries, fingerprint)));
        for (String owner : view.byWriteOwner(removed).keySet()) {
            byNode.computeIfAbsent(owner, node -> record.posted(List.of(), fingerprint));
        }
        return byNode;
    }

    /** Delivers the record that the primary has stored, and counts the acknowledgements. */
    CompletionStage<Acks> replicate(ClusterView view, PrimaryWrite.Result applied, long deadlineNanos) {
        Change.RecordCopy record = applied.response().record().orElseThrow();
        return deliver(view, applied, record, deadlineNanos)
                .thenApply(responses ->
                        count(view.homes(record.id()), applied.primary().id(), record.generation(), responses));
    }

    /** Delivers a record or a removal that the primary has applied, and returns the responses to the first step. */
    CompletionStage<Map<String, ApplyResponse>> deliver(
            ClusterView view, PrimaryWrite.Result applied, Change write, long deadlineNanos) {
        Delivery delivery = new Delivery(view, applied, write, deadlineNanos);
        return delivery.sendToReplicas()
                .thenCompose(done -> delivery.postOnOtherRings())
                .thenCompose(done -> delivery.removeMissedEntries())
                .thenCompose(done -> delivery.followRingChanges(view, VIEWS_MAX))
                .thenApply(done -> delivery.responses);
    }

    /** The steps of one write. Each starts when the one before has completed, so they need no lock. */
    private final class Delivery {
        private final ClusterView view;
        private final String primary;
        private final WriteResponse onPrimary;
        private final Change write;
        private final long deadlineNanos;
        private final Set<String> removed;
        private final Map<String, Change> sent = new HashMap<>();
        private Map<String, ApplyResponse> responses = Map.of();

        Delivery(ClusterView view, PrimaryWrite.Result applied, Change write, long deadlineNanos) {
            this.view = view;
            this.primary = applied.primary().id();
            this.onPrimary = applied.response();
            this.write = write;
            this.deadlineNanos = deadlineNanos;
            this.removed = new LinkedHashSet<>(onPrimary.removed());
        }

        /** Sends the write to the homes, and to the owners of both the present and the removed tags. */
        CompletionStage<?> sendToReplicas() {
            Map<String, Change> changes = changesByNode(view, write, List.copyOf(removed));
            changes.remove(primary);
            addPostingsIfRingDiffers(primary, onPrimary.node(), changes);
            sent.put(primary, write);
            sent.putAll(changes);
            return send(view, changes, deadlineNanos).thenAccept(received -> responses = received);
        }

        /**
         * Sends explicit postings to each home that sees another ring. A home derives its postings from its own ring, so it would
         * omit a tag that it inherits from a node whose death it has not heard of yet.
         */
        CompletionStage<?> postOnOtherRings() {
            Map<String, Change> postings = new LinkedHashMap<>();
            for (String home : view.homes(write.id())) {
                ApplyResponse response = responses.get(home);
                if (response != null && !home.equals(primary)) {
                    addPostingsIfRingDiffers(home, response.node(), postings);
                }
            }
            return send(view, postings, deadlineNanos);
        }

        /** Removes the tags that only the other homes knew, because the primary missed the write that added them. */
        CompletionStage<?> removeMissedEntries() {
            responses
                    .values()
                    .forEach(response ->
                            removed.addAll(response.outcomes().get(0).removed()));
            return removed.size() > onPrimary.removed().size()
                    ? sendUnsent(view)
                    : CompletableFuture.completedFuture(null);
        }

        /** Sends the write to new owners, which may have copied their data from a node that the write had not reached. */
        CompletionStage<?> followRingChanges(ClusterView seen, int viewsLeft) {
            ClusterView latest = context.view();
            return latest == seen || viewsLeft == 0
                    ? CompletableFuture.completedFuture(null)
                    : sendUnsent(latest).thenCompose(done -> followRingChanges(latest, viewsLeft - 1));
        }

        private CompletionStage<?> sendUnsent(ClusterView seen) {
            Map<String, Change> unsent = changesByNode(seen, write, List.copyOf(removed));
            sent.forEach(unsent::remove);
            sent.putAll(unsent);
            return send(seen, unsent, deadlineNanos);
        }

        private void addPostingsIfRingDiffers(String home, ReplicaStatus status, Map<String, Change> changes) {
            if (status.ring() != view.hash() && write instanceof Change.RecordCopy record) {
                List<String> owned = view.byWriteOwner(record.entries()).getOrDefault(home, List.of());
                if (!owned.isEmpty()) {
                    changes.put(
                            home, record.posted(owned, ContentHash.fingerprint(record.instance(), record.entries())));
                }
            }
        }
    }

    private static Acks count(
            Collection<String> homes, String primary, long generation, Map<String, ApplyResponse> responses) {
        int copies = 1;
        long newest = generation;
        Optional<String> newer = Optional.empty();
        for (Map.Entry<String, ApplyResponse> response : responses.entrySet()) {
            ApplyOutcome outcome = response.getValue().outcomes().get(0);
            String node = response.getKey();
            boolean isStale = outcome.kind() == ApplyOutcome.Kind.STALE;
            if ((isStale || outcome.kind() == ApplyOutcome.Kind.TAKEN)
                    && homes.contains(node)
                    && !node.equals(primary)) {
                copies++;
            }
            if (isStale || outcome.kind() == ApplyOutcome.Kind.GONE) {
                if (newer.isEmpty() || outcome.generation() > newest) {
                    newer = Optional.of(node);
                }
                newest = Math.max(newest, outcome.generation());
            }
        }
        return new Acks(copies, newer, newest);
    }

    /**
     * Sends each node its change and returns the responses, once all have responded or failed. Stalled nodes get a hint
     * instead.
     */
    CompletionStage<Map<String, ApplyResponse>> send(
            ClusterView view, Map<String, Change> changes, long deadlineNanos) {
        if (changes.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        Map<String, ApplyResponse> responses = new ConcurrentHashMap<>();
        List<CompletionStage<?>> calls = new ArrayList<>();
        long nowNanos = context.nowNanos();
        long untilNanos = context.callDeadline(deadlineNanos);
        for (Map.Entry<String, Change> entry : changes.entrySet()) {
            String node = entry.getKey();
            Change change = entry.getValue();
            Optional<Replica> replica = context.peers().get(node, view);
            if (replica.isEmpty() || replica.get().isStalled()) {
                hints.add(node, change, nowNanos);
                continue;
            }
            calls.add(replica.get().apply(List.of(change), untilNanos).whenComplete((applied, error) -> {
                if (error != null) {
                    hints.add(node, change, context.nowNanos());
                } else {
                    fullNodes.heard(node, applied.node());
                    responses.put(node, applied);
                }
            }));
        }
        return Futures.all(calls).thenApply(done -> responses);
    }
}
