// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.namespace.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.text.Plural;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the instances of each namespace, and enforces the namespaces' limits. Thread-safe.
 *
 * <p>A node admits a new instance if the last cluster-wide count and its own admissions since leave room. Nodes do not
 * coordinate, so each of them may fill the remaining room while its count is less than {@link #COUNT_AGE_MAX} old.
 */
final class InstanceLimits {

    static final Duration COUNT_AGE_MAX = Duration.ofSeconds(1);

    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(5);

    private final Cluster cluster;
    private final ClusterContext context;

    /** Written under the lock. Volatile because metrics read it without the lock. */
    private volatile Map<Namespace, Integer> counts = Map.of();

    @GuardedBy("this")
    private long countedNanos;

    @GuardedBy("this")
    private @Nullable CompletableFuture<Map<Namespace, Integer>> counting;
    /** The new instances that the counts may lack, each with the end of its write. Only requests in flight add any. */
    @GuardedBy("this")
    private final Map<Namespace, Map<InstanceId, CompletableFuture<Void>>> admitted = new HashMap<>();
    /** The namespaces with a limit whose count may include an instance that this node has deregistered. */
    @GuardedBy("this")
    private final Map<Namespace, Object> shrunk = new HashMap<>();

    InstanceLimits(Cluster cluster) {
        this.cluster = cluster;
        this.context = cluster.context();
        this.countedNanos = context.nowNanos() - COUNT_AGE_MAX.toNanos();
    }

    /** Registers an instance that is registered already or for which the namespace has room. */
    <T> CompletionStage<T> register(InstanceId key, int limit, long deadlineNanos, Supplier<CompletionStage<T>> write) {
        return cluster.record(key, context.readDeadline(deadlineNanos))
                .thenCompose(known -> known.isPresent() ? write.get() : add(key, limit, deadlineNanos, write));
    }

    private <T> CompletionStage<T> add(
            InstanceId key, int limit, long deadlineNanos, Supplier<CompletionStage<T>> write) {
        Namespace namespace = StoreKeys.namespace(key);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        return admit(key, limit, ended)
                .map(earlierWrites -> earlierWrites.thenCompose(done -> count()).thenCompose(counted -> {
                    if (deadlineNanos - context.nowNanos() <= 0) {
                        throw new NotReady(
                                "counting the instances of namespace '" + namespace + "' took too long",
                                Optional.of(COUNT_AGE_MAX));
                    }
                    return add(key, limit, deadlineNanos, write);
                }))
                .orElseGet(() -> CompletableFuture.completedFuture(null)
                        .thenCompose(started -> write.get())
                        .whenComplete((written, error) -> ended.complete(null)));
    }

    /**
     * Returns empty if the instance is admitted, or else the writes after which another count can decide.
     *
     * @throws InvalidArgument if the namespace is full
     */
    private synchronized Optional<CompletionStage<Void>> admit(
            InstanceId key, int limit, CompletableFuture<Void> ended) {
        Namespace namespace = StoreKeys.namespace(key);
        if (context.nowNanos() - countedNanos >= COUNT_AGE_MAX.toNanos()) {
            return Optional.of(CompletableFuture.completedFuture(null));
        }
        Map<InstanceId, CompletableFuture<Void>> recent = admitted.getOrDefault(namespace, Map.of());
        int count = counts.getOrDefault(namespace, 0);
        if (count + recent.size() < limit) {
            admitted.computeIfAbsent(namespace, name -> new HashMap<>()).merge(key, ended, CompletableFuture::allOf);
            return Optional.empty();
        }
        if (!recent.isEmpty() || shrunk.containsKey(namespace)) {
            return Optional.of(CompletableFuture.allOf(recent.values().toArray(CompletableFuture<?>[]::new)));
        }
        throw new InvalidArgument(
                "instance",
                "namespace '" + namespace + "' has reached its limit of " + Plural.of(limit, "instance")
                        + "; deregister some, or raise it with 'tagbahn namespace set " + namespace
                        + " --max-instances N'");
    }

    synchronized void deregistered(Namespace namespace) {
        shrunk.put(namespace, new Object());
    }

    /** Makes the next admission wait for a new count. A deletion removes instances without reporting each of them. */
    synchronized void invalidate() {
        countedNanos = context.nowNanos() - COUNT_AGE_MAX.toNanos();
    }

    /** Returns the result of the last count. */
    Map<Namespace, Integer> lastCounts() {
        return counts;
    }

    /** Counts the registered instances of all namespaces. Concurrent callers share one count. */
    CompletionStage<Map<Namespace, Integer>> count() {
        CompletableFuture<Map<Namespace, Integer>> result = new CompletableFuture<>();
        List<Runnable> covered = new ArrayList<>();
        synchronized (this) {
            if (counting != null) {
                return counting;
            }
            counting = result;
            admitted.values()
                    .forEach(writes -> writes.forEach((key, ended) -> {
                        if (ended.isDone()) {
                            covered.add(() -> writes.remove(key, ended));
                        }
                    }));
            shrunk.forEach((namespace, mark) -> covered.add(() -> forgetShrinking(namespace, mark)));
        }
        cluster.countByNamespace(context.deadlineAfter(COUNT_TIMEOUT)).whenComplete((counted, error) -> {
            synchronized (this) {
                counting = null;
                if (error == null) {
                    counts = counted;
                    countedNanos = context.nowNanos();
                    covered.forEach(Runnable::run);
                    admitted.values().removeIf(Map::isEmpty);
                }
            }
            if (error == null) {
                result.complete(counted);
            } else {
                result.completeExceptionally(error);
            }
        });
        return result;
    }

    private synchronized void forgetShrinking(Namespace namespace, Object mark) {
        shrunk.remove(namespace, mark);
    }
}
