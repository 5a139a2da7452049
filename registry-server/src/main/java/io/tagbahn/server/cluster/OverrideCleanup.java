// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.read.RecordBatch;
import io.tagbahn.server.cluster.repair.OverrideRepair;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Clears overrides on the registry's own initiative. Thread-safe.
 *
 * <p>Each tombstone has the version right after that of the override which it clears. An operator's later write therefore wins,
 * even if this node has missed it, and no majority is needed.
 */
public final class OverrideCleanup {

    /** The number of instances that an eviction looks up at a time. It leaves a choice for each of many concurrent writes. */
    private static final int CANDIDATES_MAX = 64;

    /** A pull of sightings moves all overrides, so it serves the evictions of this long for each override. */
    private static final Duration SIGHTINGS_REUSE = Duration.ofMillis(5);

    private final ClusterContext context;
    private final OverrideRepair repair;

    /** The latest pull of sightings, which concurrent evictions share. */
    @GuardedBy("this")
    private CompletableFuture<Void> sightings = CompletableFuture.completedFuture(null);

    @GuardedBy("this")
    private long pulledNanos;

    /** The number of overrides that the last eviction found. */
    private volatile int overrideCount;

    OverrideCleanup(ClusterContext context, OverrideRepair repair) {
        this.context = context;
        this.repair = repair;
        this.pulledNanos = context.nowNanos();
    }

    /** Clears the parts of an override that are in effect. Never fails: anti-entropy reaches the nodes that do not respond. */
    public CompletionStage<Void> clear(InstanceId id, OperatorOverride override, long deadlineNanos) {
        OperatorOverride tombstone = override.cleared(0);
        return Futures.all(context.replicas(context.view()).stream()
                .filter(node -> !node.isStalled())
                .map(node -> node.storeOverride(id, tombstone, context.readDeadline(deadlineNanos)))
                .toList());
    }

    /** Clears the override of an instance that has gone, and returns its id. Returns empty if no instance has certainly gone. */
    public CompletionStage<Optional<InstanceId>> evict(Namespace namespace, long deadlineNanos) {
        if (!context.quorum().isReachable()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return pullSightings()
                .thenCompose(
                        done -> context.local().write(deadlineNanos, (store, now) -> candidates(store, namespace, now)))
                .thenCompose(candidates -> clearFirstDeparted(candidates, deadlineNanos))
                .thenCompose(evicted -> evicted.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : clear(evicted.get().id(), evicted.get().override(), deadlineNanos)
                                .thenApply(done -> evicted.map(OverrideCopy::id)));
    }

    /** Only the nodes that store an instance see it leave. */
    private CompletionStage<Void> pullSightings() {
        ClusterView view = context.view();

        CompletableFuture<Void> next = new CompletableFuture<>();
        synchronized (this) {
            boolean isRecent = context.nowNanos() - pulledNanos < overrideCount * SIGHTINGS_REUSE.toNanos();
            if (view.memberCount() <= view.homesWanted() || isRecent || !sightings.isDone()) {
                return sightings;
            }
            sightings = next;
            pulledNanos = context.nowNanos();
        }
        Futures.all(context.replicas(view).stream()
                        .filter(node -> !node.id().equals(view.self()) && !node.isStalled())
                        .map(node -> repair.pullSightings(node.id()))
                        .toList())
                .thenRun(() -> next.complete(null));
        return next;
    }

    /**
     * Returns overrides in the order of eviction. A host that is out of service is expected back, so it comes last. The service with
     * the most overrides comes first, so that its churn does not displace those of others.
     */
    private List<OverrideCopy> candidates(RegistrationStore store, Namespace namespace, Now now) {
        List<OverrideCopy> all = new ArrayList<>();
        store.overrides().visit(namespace, Optional.empty(), now, all::add);
        all.removeIf(copy -> !copy.override().isInEffect());
        overrideCount = all.size();
        Map<String, Integer> counts = new HashMap<>();
        all.forEach(copy -> counts.merge(copy.override().latestService(), 1, Integer::sum));
        return all.stream()
                .filter(copy -> !store.contains(copy.id()))
                .sorted(Comparator.comparing(
                                (OverrideCopy copy) -> copy.override().status() != InstanceStatus.OUT_OF_SERVICE)
                        .thenComparingInt(
                                copy -> counts.getOrDefault(copy.override().latestService(), 0))
                        .thenComparingLong(OverrideCopy::absentMillis)
                        .reversed())
                .toList();
    }

    /** Any number of the candidates may still be registered on other nodes. */
    private CompletionStage<Optional<OverrideCopy>> clearFirstDeparted(
            List<OverrideCopy> candidates, long deadlineNanos) {
        int count = Math.min(CANDIDATES_MAX, candidates.size());
        return departed(candidates.subList(0, count), deadlineNanos)
                .thenCompose(departed ->
                        context.local().write(deadlineNanos, (store, now) -> clearFirst(store, departed, now)))
                .thenCompose(cleared -> cleared.isPresent() || count == candidates.size()
                        ? CompletableFuture.completedFuture(cleared)
                        : clearFirstDeparted(candidates.subList(count, candidates.size()), deadlineNanos));
    }

    private CompletionStage<List<OverrideCopy>> departed(List<OverrideCopy> candidates, long deadlineNanos) {
        List<InstanceId> ids = candidates.stream().map(OverrideCopy::id).toList();
        return RecordBatch.read(ids, context.view(), context.peers(), context.readDeadline(deadlineNanos))
                .thenApply(batch -> Set.copyOf(batch.absent()))
                .thenApply(absent -> candidates.stream()
                        .filter(copy -> absent.contains(copy.id()))
                        .toList());
    }

    /** Runs on the store's writer, so that concurrent evictions choose different overrides. */
    private static Optional<OverrideCopy> clearFirst(RegistrationStore store, List<OverrideCopy> departed, Now now) {
        Optional<OverrideCopy> first = departed.stream()
                .filter(copy -> !store.contains(copy.id())
                        && store.overrides().newest(copy.id()).equals(copy.override()))
                .findFirst();
        first.ifPresent(copy -> store.overrides().evict(copy.id(), now));
        return first;
    }
}
