// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.cluster.replica.CopyTransfer;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.ApplyOutcome;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CopyPage;
import io.tagbahn.server.protocol.RecordFingerprint;
import io.tagbahn.server.replication.BatchLimits;
import io.tagbahn.server.store.ContentHash;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the changes of a checkpoint to the nodes that should have them, one batch at a time. The usual merge rules then unite
 * the checkpoints of all nodes, whatever their ages.
 *
 * <p>A record goes to its homes first, and to the owners of its entries only if no home knows better. An owner cannot tell by
 * itself that a record is outdated. A deregistration goes to all nodes, because its entries are unknown.
 *
 * <p>An instance that has registered or sent a heartbeat since the restart is left alone. Its generation can be lower than the
 * checkpoint's, if the node with the fastest clock is the last to start.
 */
final class CheckpointReplay {

    private static final int CHANGES_MAX = 500;
    private static final Duration BATCH_DEADLINE = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofMillis(200);

    private static final Logger log = LoggerFactory.getLogger(CheckpointReplay.class);

    private final ClusterContext context;
    private final BooleanSupplier mayContinue;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();

    /** The entries that the current batch has removed from the homes' records, in all its attempts. */
    private final Map<InstanceId, Set<String>> removed = new ConcurrentHashMap<>();

    private volatile boolean refused;

    /** @param mayContinue is asked before each batch */
    CheckpointReplay(ClusterContext context, BooleanSupplier mayContinue) {
        this.context = context;
        this.mayContinue = mayContinue;
    }

    /** Completes on the scheduler, with true if all changes were written and no store was too full. Never fails. */
    CompletionStage<Boolean> run(Iterator<Change> changes) {
        next(changes, List.of());
        return done;
    }

    /**
     * Takes only one batch from the source at a time, because all changes may not fit into the heap.
     *
     * @param taken the changes that have left the source, and have not been written yet
     */
    private void next(Iterator<Change> source, List<Change> taken) {
        boolean isWritten = taken.isEmpty() && !source.hasNext();
        if (isWritten || !mayContinue.getAsBoolean()) {
            done.complete(isWritten && !refused);
            return;
        }
        int bytesMax = context.config().copyBytesMax();
        List<Change> left = new ArrayList<>(taken);
        long bytes = left.stream().mapToLong(BatchLimits::bytesOf).sum();
        while (left.size() < CHANGES_MAX && bytes < bytesMax && source.hasNext()) {
            Change change = source.next();
            left.add(change);
            bytes += BatchLimits.bytesOf(change);
        }
        List<Change> batch = BatchLimits.first(left, CHANGES_MAX, bytesMax, BatchLimits::bytesOf);
        ClusterView view = context.view();
        CompletionStage<Void> written = view.isAlone()
                ? writeLocally(batch)
                : withoutConfirmed(batch, view).thenCompose(rest -> write(rest, view));
        written.whenComplete((any, error) -> {
            if (error == null && context.view().writeRings().equals(view.writeRings())) {
                removed.clear();
                context.timer().execute(() -> next(source, left.subList(batch.size(), left.size())));
            } else {
                context.timer().after(RETRY, () -> next(source, left));
            }
        });
    }

    private CompletionStage<Void> writeLocally(List<Change> batch) {
        return context.local()
                .write(context.deadlineAfter(BATCH_DEADLINE), (store, now) -> {
                    batch.forEach(change -> isTaken(store.apply(change, now)));
                    return batch;
                })
                .thenAccept(any -> {});
    }

    private boolean isTaken(ApplyOutcome outcome) {
        if (outcome.kind() == ApplyOutcome.Kind.REFUSED && !refused) {
            refused = true;
            log.warn(
                    "a node has no room for all leases of the checkpoint; raise the heap with -Xmx, or the limit that was reached");
        }
        return outcome.kind() == ApplyOutcome.Kind.TAKEN;
    }

    /** Omits the changes that would replace a record which is not restored. Fails if a home does not respond. */
    private CompletionStage<List<Change>> withoutConfirmed(List<Change> batch, ClusterView view) {
        Map<String, List<InstanceId>> byHome = new LinkedHashMap<>();
        for (Change change : batch) {
            view.homes(change.id())
                    .forEach(home -> byHome.computeIfAbsent(home, first -> new ArrayList<>())
                            .add(change.id()));
        }
        CopyTransfer transfer = new CopyTransfer(context.config().copyBytesMax());
        long deadlineNanos = context.deadlineAfter(BATCH_DEADLINE);
        Map<InstanceId, Long> confirmed = new ConcurrentHashMap<>();
        Function<CopyPage, CompletionStage<?>> onPage = page -> {
            page.changes().stream()
                    .filter(change -> change instanceof Change.RecordCopy record && !record.restored())
                    .forEach(change -> confirmed.merge(change.id(), change.generation(), Math::max));
            return CompletableFuture.completedFuture(null);
        };
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        byHome.forEach((home, ids) -> calls.add(context.peers()
                .call(home, view, peer -> transfer.fetch(peer, home, ids, deadlineNanos, onPage))
                .toCompletableFuture()));
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenApply(any -> batch.stream()
                        .filter(change -> change.generation() <= confirmed.getOrDefault(change.id(), Long.MAX_VALUE))
                        .toList());
    }

    private CompletionStage<Void> write(List<Change> batch, ClusterView view) {
        Map<String, List<Change>> byNode = new LinkedHashMap<>();
        for (Change change : batch) {
            Collection<String> nodes =
                    change instanceof Change.Removal ? view.reachable().keySet() : view.homes(change.id());
            nodes.forEach(node ->
                    byNode.computeIfAbsent(node, first -> new ArrayList<>()).add(change));
        }
        Set<InstanceId> outdated = ConcurrentHashMap.newKeySet();
        return send(byNode, view, (change, outcome) -> {
                    if (!isTaken(outcome)) {
                        outdated.add(change.id());
                    } else if (!outcome.removed().isEmpty()) {
                        removed.computeIfAbsent(change.id(), first -> ConcurrentHashMap.newKeySet())
                                .addAll(outcome.removed());
                    }
                })
                .thenCompose(any -> send(postings(batch, outdated, view), view, (change, outcome) -> isTaken(outcome)));
    }

    /** Returns the copies for the owners that are not homes, including those that own only a removed entry. */
    private Map<String, List<Change>> postings(List<Change> batch, Set<InstanceId> outdated, ClusterView view) {
        Map<String, List<Change>> byNode = new LinkedHashMap<>();
        for (Change change : batch) {
            if (change instanceof Change.RecordCopy record && !outdated.contains(record.id())) {
                Map<String, List<String>> owned = view.byWriteOwner(record.entries());
                for (String entry : new TreeSet<>(removed.getOrDefault(record.id(), Set.of()))) {
                    view.writeOwners(entry).forEach(owner -> owned.putIfAbsent(owner, List.of()));
                }
                view.homes(record.id()).forEach(owned::remove);
                RecordFingerprint fingerprint = ContentHash.fingerprint(record.instance(), record.entries());
                owned.forEach((owner, entries) -> byNode.computeIfAbsent(owner, first -> new ArrayList<>())
                        .add(record.posted(entries, fingerprint)));
            }
        }
        return byNode;
    }

    /** Fails if any node does not respond. */
    private CompletionStage<Void> send(
            Map<String, List<Change>> byNode, ClusterView view, BiConsumer<Change, ApplyOutcome> onOutcome) {
        long deadlineNanos = context.deadlineAfter(BATCH_DEADLINE);
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        byNode.forEach((node, changes) -> calls.add(context.peers()
                .call(node, view, peer -> peer.apply(changes, deadlineNanos))
                .thenAccept(response -> {
                    for (int i = 0; i < changes.size(); i++) {
                        onOutcome.accept(changes.get(i), response.outcomes().get(i));
                    }
                })
                .toCompletableFuture()));
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
    }
}
