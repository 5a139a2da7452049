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
import java.util.function.Function;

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

    WriteFanOut(ClusterContext context, Hints hints) {
        this.context = context;
        this.hints = hints;
    }

    /**
     * The combined acknowledgements.
     *
     * @param homes number of homes that have the record
     * @param newer a node that has a newer version, if any
     * @param newest the highest generation on any node
     */
    record Acks(int homes, Optional<String> newer, long newest) {}

    /** Returns the change for each node: the record for homes, and their postings for owners. */
    static Map<String, Change> changesByNode(ClusterView view, Change.RecordCopy record, List<String> removed) {
        Map<String, Change> byNode = new LinkedHashMap<>();
        for (String home : view.homes(record.id())) {
            byNode.put(home, record);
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

    CompletionStage<Acks> replicate(ClusterView view, PrimaryWrite.Result applied, long deadlineNanos) {
        Change.RecordCopy record = applied.response().record().orElseThrow();
        Collection<String> homes = view.homes(record.id());
        String primary = applied.primary().id();
        Map<String, Change> changes =
                changesByNode(view, record, applied.response().removed());
        changes.remove(primary);
        boolean otherRing = applied.response().node().ring() != view.hash();
        if (otherRing) {
            changes.putAll(postings(view, record, Set.of(primary)));
        }
        Map<String, Change> known = new LinkedHashMap<>(changes);
        known.putIfAbsent(primary, record);
        return send(view, changes, deadlineNanos).thenCompose(responses -> {
            Set<String> others = new LinkedHashSet<>();
            // The primary may not have known the old record, so collect the removed entries from all homes.
            Set<String> removed = new LinkedHashSet<>(applied.response().removed());
            responses.forEach((node, response) -> {
                if (homes.contains(node)
                        && !node.equals(primary)
                        && response.node().ring() != view.hash()) {
                    others.add(node); // it posted the record by a different ring
                }
                removed.addAll(response.outcomes().get(0).removed());
            });
            Function<ClusterView, Map<String, Change>> changesIn =
                    seen -> changesByNode(seen, record, List.copyOf(removed));
            boolean more = removed.size() > applied.response().removed().size();
            return sendIfAny(view, postings(view, record, others), deadlineNanos)
                    .thenCompose(done -> follow(view, more, changesIn, known, deadlineNanos))
                    .thenApply(done -> count(homes, primary, record.generation(), responses));
        });
    }

    private CompletionStage<Map<String, ApplyResponse>> sendIfAny(
            ClusterView view, Map<String, Change> changes, long deadlineNanos) {
        return changes.isEmpty() ? CompletableFuture.completedFuture(Map.of()) : send(view, changes, deadlineNanos);
    }

    /**
     * Sends the write to the nodes that need it in the latest view and have not received it.
     *
     * @param more true if some nodes need it in the original view too
     */
    CompletionStage<Void> follow(
            ClusterView seen,
            boolean more,
            Function<ClusterView, Map<String, Change>> changesBy,
            Map<String, Change> sent,
            long deadlineNanos) {
        return more
                ? catchUp(seen, changesBy, sent, deadlineNanos, VIEWS_MAX)
                : next(seen, changesBy, sent, deadlineNanos, VIEWS_MAX);
    }

    private CompletionStage<Void> next(
            ClusterView seen,
            Function<ClusterView, Map<String, Change>> changesBy,
            Map<String, Change> sent,
            long deadlineNanos,
            int left) {
        ClusterView now = context.view();
        return now == seen || left == 0
                ? CompletableFuture.completedFuture(null)
                : catchUp(now, changesBy, sent, deadlineNanos, left - 1);
    }

    private CompletionStage<Void> catchUp(
            ClusterView seen,
            Function<ClusterView, Map<String, Change>> changesBy,
            Map<String, Change> sent,
            long deadlineNanos,
            int left) {
        Map<String, Change> unsent = new LinkedHashMap<>(changesBy.apply(seen));
        unsent.entrySet().removeIf(change -> change.getValue().equals(sent.get(change.getKey())));
        Map<String, Change> all = new LinkedHashMap<>(sent);
        all.putAll(unsent);
        return sendIfAny(seen, unsent, deadlineNanos)
                .thenCompose(done -> next(seen, changesBy, all, deadlineNanos, left));
    }

    /** Returns explicit postings for homes that see another ring, and so cannot derive them from the record. */
    private static Map<String, Change> postings(ClusterView view, Change.RecordCopy record, Set<String> nodes) {
        Map<String, Change> postings = new LinkedHashMap<>();
        for (String node : nodes) {
            List<String> owned = new ArrayList<>();
            for (String entry : record.entries()) {
                if (view.writeOwners(entry).contains(node)) {
                    owned.add(entry);
                }
            }
            if (!owned.isEmpty()) {
                postings.put(node, record.posted(owned, ContentHash.fingerprint(record.instance(), record.entries())));
            }
        }
        return postings;
    }

    private static Acks count(
            Collection<String> homes, String primary, long generation, Map<String, ApplyResponse> responses) {
        int copies = 1;
        long newest = generation;
        Optional<String> newer = Optional.empty();
        for (Map.Entry<String, ApplyResponse> response : responses.entrySet()) {
            ApplyOutcome outcome = response.getValue().outcomes().get(0);
            switch (outcome.kind()) {
                case TAKEN ->
                    copies += homes.contains(response.getKey())
                                    && !response.getKey().equals(primary)
                            ? 1
                            : 0;
                case STALE, GONE -> {
                    if (newer.isEmpty() || outcome.generation() > newest) {
                        newer = Optional.of(response.getKey());
                    }
                    newest = Math.max(newest, outcome.generation());
                }
                case REFUSED -> {}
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
        Map<String, ApplyResponse> responses = new HashMap<>();
        List<CompletionStage<?>> waited = new ArrayList<>();
        long nowNanos = context.nowNanos();
        long untilNanos = context.callDeadline(deadlineNanos);
        changes.forEach((node, change) -> {
            Optional<Replica> replica = context.peers().get(node, view);
            if (replica.isEmpty() || replica.get().isStalled()) {
                hints.add(node, change, nowNanos);
                return;
            }
            waited.add(replica.get().apply(List.of(change), untilNanos).whenComplete((applied, error) -> {
                if (error != null) {
                    hints.add(node, change, context.nowNanos());
                } else {
                    synchronized (responses) {
                        responses.put(node, applied);
                    }
                }
            }));
        });
        return Futures.all(waited).thenApply(done -> {
            synchronized (responses) {
                return new HashMap<>(responses);
            }
        });
    }
}
