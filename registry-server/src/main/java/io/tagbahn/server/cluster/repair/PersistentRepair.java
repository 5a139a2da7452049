// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.repair;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.OlderNodes;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.store.Buckets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Anti-entropy for persistent registrations, which every node stores in full. Thread-safe.
 *
 * <p>A node compares digests with one other node per second, in turn, and at once with a node that has appeared, whose
 * disk may hold anything. It pulls the buckets that differ. If there is no difference, that costs one small call.
 */
public final class PersistentRepair {

    private static final Duration TICK = Duration.ofMillis(250);
    private static final int TICKS_PER_TURN = 4;
    private static final Duration CALL_DEADLINE = Duration.ofSeconds(5);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(PersistentRepair.class);

    private final Ownership ownership;
    private final LocalStore local;
    private final Replicas peers;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private volatile boolean closed;

    // Confined to the scheduler.
    private final Set<String> pulled = new HashSet<>();
    private final Set<String> pulling = new HashSet<>();
    private int ticks;

    /** The last queued transfer. They run one by one, so that an empty node does not copy everything from every node. */
    private final AtomicReference<CompletionStage<?>> lastTransfer =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    public PersistentRepair(
            Ownership ownership, LocalStore local, Replicas peers, Scheduler timer, LongSupplier ticker) {
        this.ownership = ownership;
        this.local = local;
        this.peers = peers;
        this.timer = timer;
        this.ticker = ticker;
    }

    public void start() {
        timer.after(TICK, this::tick);
    }

    private void tick() {
        if (closed) {
            return;
        }
        timer.after(TICK, this::tick);
        ClusterView view = ownership.view();
        List<Replica> others = others(view);
        pulled.removeIf(node -> !view.reachable().containsKey(node));
        if (others.isEmpty() || !ownership.isBootstrapped()) {
            return;
        }
        others.stream().filter(node -> !pulled.contains(node.id())).forEach(node -> run(node, this::pull));
        if (++ticks % TICKS_PER_TURN == 0) {
            // Each node starts its turns elsewhere, so that they do not all ask the same one.
            int turn = ticks / TICKS_PER_TURN + view.self().hashCode();
            run(others.get(Math.floorMod(turn, others.size())), this::pullLasting);
        }
    }

    private List<Replica> others(ClusterView view) {
        return view.reachable().keySet().stream()
                .filter(node -> !node.equals(view.self()))
                .flatMap(node -> peers.get(node, view).stream())
                .filter(node -> !node.isStalled())
                .toList();
    }

    private void run(Replica node, Function<Replica, CompletionStage<Void>> pull) {
        if (pulling.add(node.id())) {
            pull.apply(node)
                    .whenComplete((done, error) -> timer.execute(() -> {
                        pulling.remove(node.id());
                        if (error == null) {
                            pulled.add(node.id());
                        } else {
                            log.debug(
                                    "cannot pull the persistent registrations of node {}: {}",
                                    node.id(),
                                    error.toString());
                        }
                    }));
        }
    }

    /**
     * Pulls from all other nodes, so that this one has every write that was acknowledged before.
     *
     * @return fails with {@link NotReady} unless a majority responded and this node has joined
     */
    public CompletionStage<Void> pullFromMajority() {
        ClusterView view = ownership.view();
        if (view.voters() > 1 && view.isJoining(view.self())) {
            // It may not know all members yet, and its own disk may be empty.
            return CompletableFuture.failedFuture(new NotReady(
                    "this node is still joining its cluster, so persistent registrations may be missing",
                    Optional.of(RETRY_AFTER)));
        }
        AtomicInteger responded = new AtomicInteger(1);
        return Futures.all(others(view).stream()
                        .map(node -> pull(node).thenRun(responded::incrementAndGet))
                        .toList())
                .thenRun(() -> {
                    if (responded.get() <= view.voters() / 2) {
                        throw new NotReady(
                                "only " + responded + " of " + view.voters()
                                        + " nodes responded, so persistent registrations may be missing",
                                Optional.of(RETRY_AFTER));
                    }
                });
    }

    /** Merges everything that another node has now. */
    public CompletionStage<Void> pull(Replica node) {
        return differences(node)
                .thenCompose(buckets ->
                        buckets.isEmpty() ? CompletableFuture.completedFuture(null) : transfer(node, buckets));
    }

    /** Like {@link #pull}, but waits first, so that buckets which differ only by writes in flight are not copied. */
    private CompletionStage<Void> pullLasting(Replica node) {
        return differences(node).thenCompose(buckets -> {
            if (buckets.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Void> waited = new CompletableFuture<>();
            timer.after(TICK, () -> waited.complete(null));
            return waited.thenCompose(done -> transfer(node, buckets));
        });
    }

    /** Once earlier transfers have ended, copies those of the buckets that still differ. */
    private CompletionStage<Void> transfer(Replica node, List<Integer> buckets) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Set<Integer> wanted = Set.copyOf(buckets);
        return lastTransfer
                .getAndSet(ended)
                .thenCompose(done -> differences(node))
                .thenCompose(different ->
                        copy(node, different.stream().filter(wanted::contains).toList(), Optional.empty()))
                .whenComplete((done, error) -> ended.complete(null));
    }

    /** Returns the buckets whose digests differ, in order. A node of an earlier release has no persistent registrations. */
    private CompletionStage<List<Integer>> differences(Replica node) {
        return local.write(deadline(), (store, now) -> store.persistent().digest())
                .thenCompose(digest -> node.persistent().digests(digest, deadline()))
                .exceptionallyCompose(error -> OlderNodes.lacksMethod(error)
                        ? CompletableFuture.completedFuture(List.of())
                        : CompletableFuture.failedFuture(error))
                .thenCompose(theirs -> theirs.isEmpty()
                        ? CompletableFuture.completedFuture(List.of())
                        : local.write(deadline(), (store, now) -> {
                            List<Long> ours = store.persistent().digests();
                            return Buckets.ALL.stream()
                                    .filter(bucket -> !ours.get(bucket).equals(theirs.get(bucket)))
                                    .toList();
                        }));
    }

    private CompletionStage<Void> copy(Replica node, List<Integer> buckets, Optional<InstanceId> after) {
        if (buckets.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return node.persistent()
                .page(buckets, after, deadline())
                .thenCompose(page -> local.write(deadline(), (store, now) -> {
                    page.copies().forEach(copy -> store.persistent().merge(copy, now));
                    return page.next();
                }))
                .thenCompose(
                        next -> next.isEmpty() ? CompletableFuture.completedFuture(null) : copy(node, buckets, next));
    }

    private long deadline() {
        return ticker.getAsLong() + CALL_DEADLINE.toNanos();
    }

    public void close() {
        closed = true;
    }
}
