// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.PersistentReplica;
import io.tagbahn.server.cluster.replica.Responses;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Quorum;
import io.tagbahn.server.protocol.PersistentCopy;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Drops the oldest persistent tombstones from all nodes when they near their limit on this one. Thread-safe.
 *
 * <p>First every member writes the tombstones to its disk, so that none has an older record left. Only then do the members drop
 * them. If one misses the second step, anti-entropy spreads the tombstones again, and a later round drops them.
 */
final class TombstoneEviction {

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int PER_ROUND_MAX = 10_000;
    private static final int PER_CALL_MAX = 1_000;

    private final ClusterContext context;
    private final AtomicReference<CompletableFuture<Void>> round =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    TombstoneEviction(ClusterContext context) {
        this.context = context;
    }

    void start() {
        context.repeat(INTERVAL, INTERVAL, this::makeRoom);
    }

    /** Runs a round if one is due, or joins the one that is running. Never fails. */
    CompletionStage<Void> makeRoom() {
        CompletableFuture<Void> last = Objects.requireNonNull(round.get());
        if (!last.isDone() || !context.local().hasTooManyTombstones()) {
            return last;
        }
        CompletableFuture<Void> next = new CompletableFuture<>();
        if (!round.compareAndSet(last, next)) {
            return Objects.requireNonNull(round.get());
        }
        // The empty call spares the search while a member is away.
        onEveryMember(node -> node.saveTombstones(List.of(), context.callDeadline()))
                .thenCompose(isPossible -> isPossible
                        ? context.local()
                                .write(
                                        context.callDeadline(),
                                        (store, now) -> store.persistent().oldestTombstones(PER_ROUND_MAX))
                                .thenCompose(this::drop)
                        : CompletableFuture.<Void>completedFuture(null))
                .whenComplete((done, error) -> next.complete(null));
        return next;
    }

    private CompletionStage<Void> drop(List<PersistentCopy> tombstones) {
        if (tombstones.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<PersistentCopy> first = tombstones.subList(0, Math.min(PER_CALL_MAX, tombstones.size()));
        return onEveryMember(node -> node.saveTombstones(first, context.callDeadline()))
                .thenCompose(isSaved -> isSaved
                        ? onEveryMember(node -> node.dropTombstones(first, context.callDeadline()))
                        : CompletableFuture.completedFuture(false))
                .thenCompose(
                        isDropped -> drop(isDropped ? tombstones.subList(first.size(), tombstones.size()) : List.of()));
    }

    /** Returns true if every member has answered true, including those that have appeared meanwhile. */
    private CompletionStage<Boolean> onEveryMember(Function<PersistentReplica, CompletionStage<Boolean>> call) {
        ClusterView view = context.view();
        if (!context.quorum().isReachable() || !view.reachable().keySet().containsAll(members())) {
            return CompletableFuture.completedFuture(false);
        }
        return Responses.of(context.replicas(view), node -> call.apply(node.persistent()))
                .thenApply(responses -> responses.keySet().containsAll(members()) && !responses.containsValue(false));
    }

    /** Returns every node that may come back with its disk: one that has shut down, or that still breaks ties, counts too. */
    private Set<String> members() {
        Quorum quorum = context.quorum();
        Set<String> members = new HashSet<>(quorum.members());
        members.addAll(quorum.voters());
        context.view().all().forEach(member -> members.add(member.id()));
        return members;
    }
}
