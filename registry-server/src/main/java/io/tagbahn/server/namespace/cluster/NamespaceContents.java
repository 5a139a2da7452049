// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.namespace.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.table.MajorityWrite;
import io.tagbahn.server.cluster.table.ReplicatedTable;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.protocol.OverridePage;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.protocol.PersistentPage;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.protocol.WeightChange;
import io.tagbahn.server.protocol.WriteRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** Finds and removes what the cluster stores for a namespace. */
final class NamespaceContents {

    /** The number of removals in flight. */
    private static final int BATCH_MAX = 128;

    private final Cluster cluster;
    private final ReplicatedTable<NamespaceRow> table;

    NamespaceContents(Cluster cluster, ReplicatedTable<NamespaceRow> table) {
        this.cluster = cluster;
        this.table = table;
    }

    /** Receives some of a namespace's registrations, and completes with true if it wants the others too. */
    private interface Visitor {
        CompletionStage<Boolean> visit(List<LeaseRef> registrations);
    }

    /** Fails with {@link NotReady} if some instances cannot be read. */
    CompletionStage<Boolean> isEmpty(Namespace namespace, long deadlineNanos) {
        return visitAll(namespace, found -> completedFuture(found.isEmpty()), deadlineNanos);
    }

    /**
     * Removes the registrations and overrides of a namespace that is terminating or deleted.
     *
     * @return false if it stopped because the namespace has been created again
     */
    CompletionStage<Boolean> purge(Namespace namespace, long deadlineNanos) {
        Visitor removal = found -> whileDoomed(namespace, found, lease -> remove(lease, deadlineNanos), deadlineNanos);
        return visitAll(namespace, removal, deadlineNanos)
                .thenCompose(doomed -> doomed
                        ? cluster.statusOverrides(namespace, Optional.empty(), deadlineNanos)
                                .thenCompose(page -> clearOverrides(namespace, page, deadlineNanos))
                        : completedFuture(false));
    }

    /** Removes one generation of an instance. A newer one was registered during the deletion, and its writer removes it. */
    CompletionStage<Void> remove(LeaseRef lease, long deadlineNanos) {
        return cluster.coordinator()
                .deregister(lease, deadlineNanos)
                .exceptionallyCompose(error -> Futures.cause(error) instanceof StaleGeneration
                        ? completedFuture(null)
                        : CompletableFuture.failedFuture(error));
    }

    CompletionStage<Void> clearOverride(InstanceId key, long deadlineNanos) {
        return cluster.coordinator()
                .restore(new WriteRequest.StatusChange(key, InstanceStatus.UP, ""), "", deadlineNanos)
                .thenCompose(cleared -> cluster.context()
                        .local()
                        .write(deadlineNanos, (store, now) -> store.overrides().newest(key)))
                .thenCompose(override -> override.weight().isSet()
                        ? cluster.coordinator().restore(WeightChange.clearing(key), "", deadlineNanos)
                        : completedFuture(null));
    }

    /** Returns the namespaces other than the default one of which this node stores anything. */
    CompletionStage<Set<Namespace>> storedHere(long deadlineNanos) {
        Set<Namespace> stored = new HashSet<>();
        Consumer<InstanceId> add = key -> {
            if (StoreKeys.isQualified(key.value())) {
                stored.add(StoreKeys.namespace(key));
            }
        };
        LocalStore local = cluster.context().local();
        return local.walk(
                        deadlineNanos,
                        (store, bucket, now) -> store.forEachVersion(bucket, (key, version) -> add.accept(key)))
                .thenCompose(done -> local.write(deadlineNanos, (store, now) -> {
                    store.overrides().visit(Optional.empty(), now, copy -> {
                        if (copy.override().isInEffect()) {
                            add.accept(copy.id());
                        }
                        return StoreKeys.isQualified(copy.id().value()); // the default namespace comes last
                    });
                    return stored;
                }));
    }

    /** The table is read after the items were found, so none of them can belong to a new namespace of the same name. */
    private <T> CompletionStage<Boolean> whileDoomed(
            Namespace namespace, List<T> items, Function<T, CompletionStage<Void>> removal, long deadlineNanos) {
        if (items.isEmpty()) {
            return completedFuture(true);
        }
        int count = Math.min(BATCH_MAX, items.size());
        return table.read(deadlineNanos).thenCompose(rows -> {
            NamespaceRow row = rows.get(namespace.name());
            if (row == null || !row.isDoomed()) {
                return completedFuture(false);
            }
            return CompletableFuture.allOf(items.subList(0, count).stream()
                            .map(item -> removal.apply(item).toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new))
                    .thenCompose(
                            done -> whileDoomed(namespace, items.subList(count, items.size()), removal, deadlineNanos));
        });
    }

    /** Reads the persistent registrations from a majority first, because a home may have missed one. */
    private CompletionStage<Boolean> visitAll(Namespace namespace, Visitor visitor, long deadlineNanos) {
        return cluster.persistentRegistrations(namespace, Optional.empty(), deadlineNanos)
                .thenCompose(page -> visitPersistent(namespace, page, visitor, deadlineNanos))
                .thenCompose(more -> more
                        ? visitRecords(namespace, ScanCursor.START, visitor, deadlineNanos)
                        : completedFuture(false));
    }

    private CompletionStage<Boolean> visitPersistent(
            Namespace namespace, PersistentPage page, Visitor visitor, long deadlineNanos) {
        List<LeaseRef> found = page.copies().stream()
                .filter(PersistentCopy::isLive)
                .map(copy -> new LeaseRef(copy.id(), copy.generation()))
                .toList();
        return visitor.visit(found)
                .thenCompose(more -> more && page.next().isPresent()
                        ? cluster.persistentRegistrations(namespace, page.next(), deadlineNanos)
                                .thenCompose(next -> visitPersistent(namespace, next, visitor, deadlineNanos))
                        : completedFuture(more));
    }

    private CompletionStage<Boolean> visitRecords(
            Namespace namespace, ScanCursor from, Visitor visitor, long deadlineNanos) {
        return cluster.select(namespace, InstanceSelector.ALL, from, BATCH_MAX, deadlineNanos)
                .thenCompose(page -> {
                    if (page.mayBeIncomplete()) {
                        throw new NotReady(
                                "some instances of namespace '" + namespace + "' cannot be read at the moment",
                                Optional.of(MajorityWrite.RETRY_AFTER));
                    }
                    return visitor.visit(page.records().stream()
                                    .map(record -> new LeaseRef(record.id(), record.generation()))
                                    .toList())
                            .thenCompose(more -> more && page.next().isPresent()
                                    ? visitRecords(namespace, page.next().get(), visitor, deadlineNanos)
                                    : completedFuture(more));
                });
    }

    private CompletionStage<Boolean> clearOverrides(Namespace namespace, OverridePage page, long deadlineNanos) {
        List<InstanceId> found = page.copies().stream()
                .filter(copy -> copy.override().isInEffect())
                .map(OverrideCopy::id)
                .toList();
        return whileDoomed(namespace, found, key -> clearOverride(key, deadlineNanos), deadlineNanos)
                .thenCompose(doomed -> doomed && page.more()
                        ? cluster.statusOverrides(
                                        namespace,
                                        Optional.of(page.copies()
                                                .get(page.copies().size() - 1)
                                                .id()),
                                        deadlineNanos)
                                .thenCompose(next -> clearOverrides(namespace, next, deadlineNanos))
                        : completedFuture(doomed));
    }
}
