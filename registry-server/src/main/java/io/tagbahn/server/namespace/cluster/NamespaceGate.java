// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.namespace.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.table.ReplicatedTable;
import io.tagbahn.server.cluster.write.WriteResult;
import io.tagbahn.server.namespace.WriteGate;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Checks a namespace before and after each write to it. Thread-safe.
 *
 * <p>A deletion first changes the namespace's phase and then looks for its contents. A write does the same in the opposite
 * order, so at least one of the two sees the other. If the write does, it fails and removes what it has written.
 */
final class NamespaceGate implements WriteGate {

    private static final Duration CLOSING_RETRY_AFTER = Duration.ofMillis(100);

    private final ReplicatedTable<NamespaceRow> table;
    private final NamespaceContents contents;
    private final InstanceLimits limits;

    NamespaceGate(ReplicatedTable<NamespaceRow> table, NamespaceContents contents, InstanceLimits limits) {
        this.table = table;
        this.contents = contents;
        this.limits = limits;
    }

    @Override
    public CompletionStage<WriteResult> register(
            InstanceId key, boolean persistent, long deadlineNanos, Supplier<CompletionStage<WriteResult>> write) {
        Namespace namespace = StoreKeys.namespace(key);
        checkActive(namespace, table.local());
        OptionalInt limit = limit(namespace);
        CompletionStage<WriteResult> written =
                limit.isPresent() ? limits.register(key, limit.getAsInt(), deadlineNanos, write) : write.get();
        if (namespace.isDefault()) {
            return written;
        }
        // A lease must not depend on a majority. If this node has missed a deletion, the lease is removed later.
        return written.thenCompose(result -> (persistent ? table.read(deadlineNanos) : completedFuture(table.local()))
                .thenCompose(rows -> confirm(
                        namespace, rows, () -> contents.remove(new LeaseRef(key, result.generation()), deadlineNanos)))
                .thenApply(confirmed -> result));
    }

    @Override
    public CompletionStage<Void> setStatus(InstanceId key, long deadlineNanos, Supplier<CompletionStage<Void>> write) {
        Namespace namespace = StoreKeys.namespace(key);
        if (namespace.isDefault()) {
            return write.get();
        }
        checkActive(namespace, table.local());
        return write.get()
                .thenCompose(done -> table.read(deadlineNanos))
                .thenCompose(rows -> confirm(namespace, rows, () -> contents.clearOverride(key, deadlineNanos)));
    }

    @Override
    public void deregistered(InstanceId key) {
        Namespace namespace = StoreKeys.namespace(key);
        if (limit(namespace).isPresent()) {
            limits.deregistered(namespace);
        }
    }

    private OptionalInt limit(Namespace namespace) {
        NamespaceRow row = table.local().get(namespace.name());
        return row == null ? OptionalInt.empty() : row.definition().instancesMax();
    }

    /** A write to a closing namespace is not undone: it may have replaced an instance that keeps the namespace alive. */
    private static CompletionStage<Void> confirm(
            Namespace namespace, Map<String, NamespaceRow> rows, Supplier<CompletionStage<Void>> undo) {
        NamespaceRow row = rows.get(namespace.name());
        CompletionStage<Void> undone = row != null && row.isDoomed() ? undo.get() : completedFuture(null);
        return undone.thenRun(() -> checkActive(namespace, rows));
    }

    private static void checkActive(Namespace namespace, Map<String, NamespaceRow> rows) {
        if (namespace.isDefault()) {
            return;
        }
        NamespaceRow row = rows.get(namespace.name());
        if (row == null || row.isDoomed()) {
            throw new NotFound("namespace '" + namespace + "' does not exist; it has just been deleted")
                    .dueTo(ErrorCause.UNKNOWN_NAMESPACE);
        }
        if (row.phase() == NamespaceRow.Phase.CLOSING) {
            throw new NotReady(
                    "namespace '" + namespace + "' will be deleted if it is empty", Optional.of(CLOSING_RETRY_AFTER));
        }
    }
}
