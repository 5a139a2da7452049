// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ontology.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.BroadcastResult;
import io.tagbahn.server.cluster.table.MajorityWrite;
import io.tagbahn.server.cluster.write.ClaimRound;
import io.tagbahn.server.protocol.GenerationClaim;
import io.tagbahn.server.store.ContentHash;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A lease on the right to change the ontologies, or to make a conditional change of instances, which a majority of the voters grants to one change at a time. Thread-safe.
 *
 * <p>It is a {@link GenerationClaim} on a fixed id. The holder renews the claim while it works, and
 * releases it by claiming it for no time. A lease can lapse, so a change counts only if it reached a majority while the lease was held.
 */
public final class ChangeLock {
    /** Also the longest time for which a crashed holder blocks the others. */
    private static final Duration HOLD = Duration.ofSeconds(15);

    private static final Duration RENEWAL = Duration.ofSeconds(3);
    private static final Duration RETRY = Duration.ofMillis(50);

    /** One in this many attempts asks all nodes, because the first one may hold a claim whose release it has missed. */
    private static final int ATTEMPTS_PER_FULL_ROUND = 10;

    private static final InstanceId ID = new InstanceId("urn:tagbahn:lock:ontologies");

    /** No registration can have this generation, so an instance with the same id cannot block the lock. */
    private static final long GENERATION = Long.MAX_VALUE;

    private static final String BUSY = "another change is in progress, so this one was not made; retry the call";

    private static final AtomicLong ATTEMPTS = new AtomicLong();

    private final ClusterContext context;
    private final long holder;
    private volatile long heldUntilNanos;
    private volatile boolean released;

    private ChangeLock(ClusterContext context) {
        this.context = context;
        this.holder =
                ContentHash.of(context.view().self() + " " + context.nowNanos() + " " + ATTEMPTS.incrementAndGet());
    }

    /**
     * Waits for the lock, runs a change, and releases the lock.
     *
     * @return fails with {@link NotReady} without a majority, or if another change holds the lock for half of the remaining time
     */
    static <T> CompletionStage<T> holding(
            ClusterContext context, long deadlineNanos, Function<ChangeLock, CompletionStage<T>> change) {
        return acquireInTime(context, deadlineNanos).thenCompose(lock -> lock.runAndRelease(change));
    }

    /** Like {@link #holding}, but without a majority, the change runs without the lock. */
    static <T> CompletionStage<T> holdingIfPossible(
            ClusterContext context, long deadlineNanos, Function<Optional<ChangeLock>, CompletionStage<T>> change) {
        if (!context.quorum().isReachable()) {
            return change.apply(Optional.empty());
        }
        return acquireInTime(context, deadlineNanos)
                .thenApply(Optional::of)
                .exceptionallyCompose(error -> BUSY.equals(Futures.cause(error).getMessage())
                        ? CompletableFuture.failedFuture(error)
                        : CompletableFuture.completedFuture(Optional.empty()))
                .thenCompose(lock ->
                        lock.isPresent() ? lock.get().runAndRelease(_ -> change.apply(lock)) : change.apply(lock));
    }

    private <T> CompletionStage<T> runAndRelease(Function<ChangeLock, CompletionStage<T>> change) {
        return CompletableFuture.completedStage(this).thenCompose(change).whenComplete((result, error) -> release());
    }

    private static CompletionStage<ChangeLock> acquireInTime(ClusterContext context, long deadlineNanos) {
        long nowNanos = context.nowNanos();
        return MajorityWrite.unlessOutdated(
                context, () -> acquire(context, nowNanos + (deadlineNanos - nowNanos) / 2, 1));
    }

    private static CompletionStage<ChangeLock> acquire(ClusterContext context, long untilNanos, int attempt) {
        ChangeLock lock = new ChangeLock(context);
        long startNanos = context.nowNanos();
        ClaimRound round = lock.claimRound();
        return (attempt % ATTEMPTS_PER_FULL_ROUND == 0 ? round.runOnAll() : round.run())
                .thenApply(granted -> {
                    lock.extendFrom(startNanos);
                    lock.renewLater();
                    return lock;
                })
                .exceptionallyCompose(error -> {
                    lock.release(); // a minority may have granted it
                    if (!(Futures.cause(error) instanceof StaleGeneration)) {
                        return CompletableFuture.failedFuture(error);
                    }
                    if (context.nowNanos() - untilNanos >= 0) {
                        throw new NotReady(BUSY, Optional.of(MajorityWrite.RETRY_AFTER));
                    }
                    CompletableFuture<Boolean> paused = new CompletableFuture<>();
                    context.timer().after(RETRY, () -> paused.complete(true));
                    return paused.thenCompose(done -> acquire(context, untilNanos, attempt + 1));
                });
    }

    private ClaimRound claimRound() {
        return new ClaimRound(context, new GenerationClaim(ID, GENERATION, holder, HOLD), context.deadlineAfter(HOLD));
    }

    /** The voters start their timers later than this node, so its lease ends before theirs. */
    private void extendFrom(long startNanos) {
        heldUntilNanos = startNanos + HOLD.toNanos();
    }

    private boolean isHeld() {
        return heldUntilNanos - context.nowNanos() > 0;
    }

    private void renewLater() {
        context.timer().after(RENEWAL, () -> {
            if (released || context.isClosed()) {
                return;
            }
            long startNanos = context.nowNanos();
            claimRound().runOnAll().whenComplete((granted, error) -> {
                if (released) {
                    release(); // the renewal may have overtaken the release
                } else if (isHeld()) {
                    if (error == null) {
                        extendFrom(startNanos);
                    }
                    renewLater();
                }
            });
        });
    }

    /** Unlike a claim, a release goes to all nodes whatever the first one says. A node that misses it lets the lease expire. */
    private void release() {
        released = true;
        GenerationClaim none = new GenerationClaim(ID, GENERATION, holder, Duration.ZERO);
        context.replicas(context.view()).forEach(node -> node.persistent().claim(none, context.callDeadline()));
    }

    /** @throws NotReady if the lease has lapsed; call this before anything has changed */
    public void checkHeld() {
        if (!isHeld()) {
            throw new NotReady(
                    "this node lost its majority, so the change was not made; retry the call",
                    Optional.of(MajorityWrite.RETRY_AFTER));
        }
    }

    /** Runs the broadcast of a change to the ontologies, and fails with {@link NotReady} unless the next holder is certain to see it. */
    public CompletionStage<BroadcastResult> broadcast(Supplier<CompletionStage<BroadcastResult>> change) {
        checkHeld();
        Set<String> nodes = new HashSet<>(context.view().reachable().keySet());
        return change.get().thenApply(result -> {
            nodes.retainAll(context.view().reachable().keySet());
            result.missing().forEach(nodes::remove);
            checkReached(nodes);
            return result;
        });
    }

    /**
     * @param nodes those on which the change is in effect
     * @throws NotReady unless the next holder is certain to see the change
     */
    private void checkReached(Set<String> nodes) {
        if (!isHeld() || !context.quorum().allowsWrite(nodes)) {
            throw new NotReady(
                    "the change is in effect on " + String.join(", ", new TreeSet<>(nodes))
                            + ", but did not reach a majority in time, so another change may have overlooked it; check the ontologies",
                    Optional.empty());
        }
    }
}
