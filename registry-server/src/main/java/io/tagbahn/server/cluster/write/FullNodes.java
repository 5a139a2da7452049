// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Responses;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.FullStore;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.store.StoredBytes;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Refuses a registration that would add something to a full node. Thread-safe.
 *
 * <p>The primary checks only its own memory, but another node may have a smaller heap, or own a tag that all instances have. That
 * node must take the copy of an acknowledged write, and says in its response that it is full. From then on, the coordinator asks
 * it before each write that would reach it.
 *
 * <p>A refused registration is repeated with the room for copies if its service is only regaining its size. The owners of the
 * service's name decide that, because they see all its instances, whichever nodes are the homes of their ids.
 */
final class FullNodes {

    private final ClusterContext context;

    /** The nodes whose last response said that they are full, with that report. */
    private final Map<String, FullStore> reported = new ConcurrentHashMap<>();

    private final AtomicBoolean isSurveying = new AtomicBoolean();

    FullNodes(ClusterContext context) {
        this.context = context;
    }

    void heard(String node, ReplicaStatus status) {
        if (status.full().isPresent()) {
            reported.put(node, status.full().get());
        } else {
            reported.remove(node);
        }
    }

    /** Runs a registration, and runs it again with the room for copies if a full node refuses a service that has shrunk. */
    <T> CompletionStage<T> allowingRegain(
            RegisterCommand command, long deadlineNanos, Function<RegisterCommand, CompletionStage<T>> write) {
        return write.apply(command)
                .exceptionallyCompose(error -> command.usesCopyRoom() || !FullStore.isRefusal(Futures.cause(error))
                        ? CompletableFuture.failedFuture(error)
                        : mayRegain(command.instance(), context.readDeadline(deadlineNanos))
                                .thenCompose(may -> may
                                        ? write.apply(command.withCopyRoom())
                                        : CompletableFuture.failedFuture(error)));
    }

    /** One owner is enough, because the others may have restarted or taken over the name since the service shrank. */
    private CompletionStage<Boolean> mayRegain(Instance instance, long deadlineNanos) {
        Namespace namespace = StoreKeys.namespace(instance.id());
        double roomLeft = reported.values().stream()
                .mapToDouble(FullStore::copyRoomLeft)
                .min()
                .orElse(1);
        return Responses.of(
                        responsive(context.view().owners(StoreKeys.nameEntry(instance))),
                        owner -> owner.mayRegain(namespace, instance.serviceName(), roomLeft, deadlineNanos))
                .thenApply(responses -> responses.containsValue(true));
    }

    /** Runs a leased registration, which reaches the instance's homes and the owners of its entries. */
    <T> CompletionStage<T> admitLeased(
            RegisterCommand command, long deadlineNanos, Supplier<CompletionStage<T>> write) {
        if (reported.isEmpty() || command.mode() == RegisterMode.REMOVE) {
            return write.get();
        }
        ClusterView view = context.view();
        Set<String> reached = new HashSet<>(view.homes(command.instance().id()));
        reached.addAll(view.byWriteOwner(command.entries()).keySet());
        return check(command, false, reached, deadlineNanos).thenCompose(done -> write.get());
    }

    /** Runs a persistent registration, which reaches every node. Their responses carry no status, so they are asked meanwhile. */
    <T> CompletionStage<T> admitPersistent(
            RegisterCommand command, long deadlineNanos, Supplier<CompletionStage<T>> write) {
        ClusterView view = context.view();
        Set<String> all = view.reachable().keySet();
        if (!view.isAlone() && isSurveying.compareAndSet(false, true)) {
            ask(all, context.callDeadline()).thenRun(() -> isSurveying.set(false));
        }
        return reported.isEmpty()
                ? write.get()
                : check(command, true, all, deadlineNanos).thenCompose(done -> write.get());
    }

    private CompletionStage<Void> check(
            RegisterCommand command, boolean persistent, Set<String> reached, long deadlineNanos) {
        InstanceId id = command.instance().id();
        reported.keySet().retainAll(context.view().reachable().keySet());
        return ask(reported.keySet().stream().filter(reached::contains).toList(), context.readDeadline(deadlineNanos))
                .thenCompose(reports -> reports.stream()
                        .filter(full -> full.refuses(command))
                        .findFirst()
                        .map(full -> record(id, context.readDeadline(deadlineNanos))
                                .thenAccept(known -> {
                                    if (adds(command, persistent, known)) {
                                        throw full.refusal();
                                    }
                                }))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    /** Returns the reports of the nodes that respond and are full. */
    private CompletionStage<Collection<FullStore>> ask(Collection<String> nodes, long deadlineNanos) {
        Queue<FullStore> reports = new ConcurrentLinkedQueue<>();
        return Futures.all(responsive(nodes).stream()
                        .map(node -> node.hello(deadlineNanos).thenAccept(status -> {
                            heard(node.id(), status);
                            status.full().ifPresent(reports::add);
                        }))
                        .toList())
                .thenApply(done -> reports);
    }

    /** Returns the newest record that a home has. */
    private CompletionStage<Optional<Change.RecordCopy>> record(InstanceId id, long deadlineNanos) {
        Queue<Change> copies = new ConcurrentLinkedQueue<>();
        return Futures.all(responsive(context.view().homes(id)).stream()
                        .map(home -> home.copiesOf(home.id(), List.of(id), deadlineNanos)
                                .thenAccept(page -> copies.addAll(page.changes())))
                        .toList())
                .thenApply(done -> copies.stream()
                        .filter(Change.RecordCopy.class::isInstance)
                        .map(Change.RecordCopy.class::cast)
                        .max(Comparator.comparingLong(Change::generation)));
    }

    private List<Replica> responsive(Collection<String> nodes) {
        ClusterView view = context.view();
        return nodes.stream()
                .flatMap(node -> context.peers().get(node, view).stream())
                .filter(node -> !node.isStalled())
                .toList();
    }

    private static boolean adds(RegisterCommand command, boolean persistent, Optional<Change.RecordCopy> known) {
        if (known.isEmpty()) {
            return command.mode() == RegisterMode.REPLACE; // The primary rejects an addition to nothing.
        }
        Change.RecordCopy record = known.get();
        if (command.mode() == RegisterMode.ADD) {
            return !new HashSet<>(record.entries()).containsAll(command.tags());
        }
        return (persistent && !record.isPersistent())
                || StoredBytes.ofRegistration(command.instance(), command.entries())
                        > StoredBytes.ofRegistration(record.instance(), record.entries());
    }
}
