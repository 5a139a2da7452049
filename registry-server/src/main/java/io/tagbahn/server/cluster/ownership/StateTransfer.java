// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Backoff;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.HeldShare;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.protocol.ApplyOutcome;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CopyPage;
import io.tagbahn.server.protocol.RecoveryStatus;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.protocol.TransferScope;
import io.tagbahn.server.replication.CopyDigests;
import io.tagbahn.server.ring.Placement;
import io.tagbahn.text.Plural;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * State transfer: copies the data this node owns from each node of the current ring, page by page.
 *
 * <p>First, all other nodes must see the same rings as this one. From then on they send it the writes for what it owns,
 * so it misses nothing during the copy. A write that began earlier has either reached the source by then, or is sent to
 * the owners on the new ring before it completes (see {@code WriteFanOut}).
 *
 * <p>It then reads the sources in two passes. In the first, one home sends each copy. In the second, the other homes send digests
 * of theirs, and this node fetches those that it still lacks. A write that only one home has therefore arrives too. If this
 * node is complete for an earlier ring, both passes cover just what its share has gained.
 *
 * <p>Meanwhile it pulls the persistent registrations of all nodes. Even a node that is still joining has them on disk.
 *
 * <p>Last, it asks the homes about every local copy that the transfer has not confirmed. If this node may have missed
 * deletions, or has read the postings of nodes that may have, it drops those that a quorum of their homes does not know.
 *
 * <p>A failed page is retried with jittered backoff until the transfer is cancelled. The transfer goes on without a member that
 * stays unreachable, but counts as finished only if each record has another home to copy it from.
 */
public final class StateTransfer {

    /**
     * Delay before a transfer starts, so that a burst of joins does not restart it for each one. It grows with the
     * cluster, because all-to-all connection setup delays the gossip.
     */
    private static final Duration BEGIN_AFTER = Duration.ofMillis(100);

    private static final Duration BEGIN_AFTER_EACH = Duration.ofMillis(8);

    private static final Duration PAGE_DEADLINE = Duration.ofSeconds(5);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1));
    /**
     * Once the retry delay is this long, gossip has probably missed a node that still sees other rings. It must catch up
     * within half the settle period, or it stops writing to owners that the others still read from.
     */
    private static final Duration SYNCHRONIZE_FROM = Duration.ofMillis(800);

    private static final Duration WALK_DEADLINE = Duration.ofMinutes(1);
    /** Most instances that one request asks about. */
    private static final int IDS_MAX = 500;
    /** How long to keep trying a member that only other nodes can reach. */
    private static final Duration UNREACHABLE_MAX = Duration.ofSeconds(30);

    private static final Logger log = LoggerFactory.getLogger(StateTransfer.class);

    private final Supplier<ClusterView> latestView;
    private final Membership membership;
    private final LocalStore local;
    private final Replicas peers;
    private final Function<Replica, CompletionStage<Void>> pullPersistent;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private final RandomGenerator random;

    /**
     * @param pullPersistent merges another node's persistent registrations into this node's
     * @param random jitters retries
     */
    public StateTransfer(
            Supplier<ClusterView> latestView,
            Membership membership,
            LocalStore local,
            Replicas peers,
            Function<Replica, CompletionStage<Void>> pullPersistent,
            Scheduler timer,
            LongSupplier ticker,
            RandomGenerator random) {
        this.latestView = latestView;
        this.membership = membership;
        this.local = local;
        this.peers = peers;
        this.pullPersistent = pullPersistent;
        this.timer = timer;
        this.ticker = ticker;
        this.random = random;
    }

    /**
     * Starts a transfer that reports its progress to the listener, on any thread.
     *
     * @param recoveries gets the status of each other node, before the transfer finishes
     */
    Run start(
            OwnershipEffect.StartTransfer order,
            Consumer<OwnershipEvent> listener,
            BiConsumer<String, RecoveryStatus> recoveries) {
        Run run = new Run(order.view(), order.held(), recoveries);
        List<String> others = order.view().reachable().keySet().stream()
                .filter(node -> !node.equals(order.view().self()))
                .toList();
        CompletableFuture<Void> timeToBegin = new CompletableFuture<>();
        CompletionStage<Void> begun = timeToBegin;
        timer.after(
                others.isEmpty() ? Duration.ZERO : BEGIN_AFTER.plus(BEGIN_AFTER_EACH.multipliedBy(others.size())),
                () -> timeToBegin.complete(null));
        begun.thenCompose(done -> run.retried(() -> run.unconfirmed.markAll(walkDeadlineNanos())))
                .thenCompose(done ->
                        forEach(others, (other, agreed) -> run.awaitSameRings(other, 0, ticker.getAsLong(), agreed)))
                .thenCompose(done -> {
                    listener.accept(new OwnershipEvent.RingsAgreed(order.id()));
                    return run.copyAndVerify(others.stream()
                                    .filter(run.sources::contains)
                                    .toList())
                            .thenCombine(
                                    forEach(
                                            others.stream()
                                                    .filter(run.responsive::contains)
                                                    .toList(),
                                            run::pull),
                                    (copied, pulled) -> null);
                })
                .thenCompose(done -> order.sweep() || run.digestPass() == TransferScope.Pass.DIGESTS_WITH_POSTINGS
                        ? run.sweep()
                        : CompletableFuture.completedFuture(null))
                .whenComplete((done, error) -> {
                    if (error != null) {
                        log.error("state transfer failed", error);
                        return;
                    }
                    if (!run.hasReachedAllData(others)) {
                        log.warn("some data is only on nodes that this node cannot reach; repeating state transfer");
                        listener.accept(new OwnershipEvent.TransferIncomplete(order.id()));
                        return;
                    }
                    log.info(
                            "state transfer finished; this node is known to {}",
                            Plural.of(others.size(), "other node"));
                    listener.accept(new OwnershipEvent.TransferFinished(order.id(), run.sourceLostData));
                });
        return run;
    }

    /** Starts a task for each node. The stage completes once each task has run the callback that it was given. */
    private static CompletionStage<Void> forEach(List<String> nodes, BiConsumer<String, Runnable> task) {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (String node : nodes) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            all.add(done);
            task.accept(node, () -> done.complete(null));
        }
        return Futures.all(all);
    }

    private long walkDeadlineNanos() {
        return ticker.getAsLong() + WALK_DEADLINE.toNanos();
    }

    /** Returns a jittered delay, so that nodes waiting for the same source do not retry in step. */
    private Duration backoff(int failures) {
        return BACKOFF.pauseAtLeastHalf(failures, random);
    }

    /** One transfer for one view. Once it is cancelled, its steps stop and never report back. */
    final class Run {
        private final ClusterView view;
        private final Optional<HeldShare> held;
        private final BiConsumer<String, RecoveryStatus> recoveries;
        private final UnconfirmedCopies unconfirmed;
        private final DeferredPostings deferred = new DeferredPostings(local);
        /** The nodes that responded and see the same rings. */
        private final Set<String> responsive = ConcurrentHashMap.newKeySet();

        /** The nodes that have data to copy. */
        private final Set<String> sources = ConcurrentHashMap.newKeySet();
        /** The nodes that had their whole share of the current ring when they first responded. */
        private final Set<String> intact = ConcurrentHashMap.newKeySet();
        /** The nodes that had finished their own state transfer when they first responded. */
        private final Set<String> bootstrapped = ConcurrentHashMap.newKeySet();
        /** The sources that have left instances to the second pass. */
        private final Set<String> withDigests = ConcurrentHashMap.newKeySet();
        /** For each source, what its pages could confirm, by the complete rings that it reported with them. */
        private final Map<String, Map<List<Long>, Predicate<InstanceId>>> confirmations = new ConcurrentHashMap<>();

        private volatile boolean sourceLostData;
        /** Whether a returning member had records that their homes may lack. */
        private volatile boolean homesMayLackRecords;

        private volatile boolean cancelled;

        private Run(ClusterView view, Optional<Placement> held, BiConsumer<String, RecoveryStatus> recoveries) {
            this.recoveries = recoveries;
            this.view = view;
            this.held = held.map(ring -> HeldShare.of(view.self(), ring, view));
            this.unconfirmed = new UnconfirmedCopies(local, view);
        }

        void cancel() {
            cancelled = true;
        }

        /** A member that has left the view needs no handling, because that cancels the transfer. */
        private Optional<Replica> peer(String node) {
            return cancelled ? Optional.empty() : peers.get(node, latestView.get());
        }

        /** @param respondedNanos time of the node's last response, or of the first request */
        private void awaitSameRings(String other, int retries, long respondedNanos, Runnable agreed) {
            peer(other)
                    .ifPresent(peer -> peer.hello(deadlineNanos()).whenComplete((node, error) -> {
                        long nowNanos = ticker.getAsLong();
                        if (error == null && view.hasSameRings(node)) {
                            responsive.add(other);
                            if (node.completeRings().contains(ClusterView.hashOf(view.current()))) {
                                intact.add(other);
                            }
                            if (node.bootstrapped()) {
                                bootstrapped.add(other);
                            }
                            if (node.merging() && view.returning().contains(other)) {
                                homesMayLackRecords = true;
                            }
                            recoveries.accept(other, node.recovery());
                            // Gossip may lag behind the other node's stage, so trust its own report too.
                            // While no member is ready, the joining ones form the current ring and hold its writes.
                            if (node.bootstrapped()
                                    || !view.isJoining(other)
                                    || view.currentRing().contains(other)) {
                                sources.add(other);
                            }
                            agreed.run();
                        } else if (error != null
                                && nowNanos - respondedNanos
                                        >= patienceWith(other).toNanos()) {
                            // Other nodes can reach it, or it would not be a member. Anti-entropy delivers its writes.
                            log.warn(
                                    "node {} is unreachable from this node; continuing state transfer without it",
                                    other);
                            agreed.run();
                        } else {
                            Duration delay = BACKOFF.bound(retries);
                            if (error == null && delay.compareTo(SYNCHRONIZE_FROM) >= 0) {
                                membership.synchronize(other);
                            }
                            long responded = error == null ? nowNanos : respondedNanos;
                            timer.after(delay, () -> awaitSameRings(other, retries + 1, responded, agreed));
                        }
                    }));
        }

        /** Results may be marked during the wait, so it is short if the member knows that its links are broken. */
        private Duration patienceWith(String other) {
            return latestView.get().isImpaired(other) ? PAGE_DEADLINE : UNREACHABLE_MAX;
        }

        private boolean hasReachedAllData(List<String> others) {
            if (others.stream().allMatch(node -> responsive.contains(node) || view.isJoining(node))) {
                return true;
            }
            Set<String> homes = new HashSet<>(intact);
            homes.addAll(bootstrapped);
            held.ifPresent(share -> homes.add(view.self()));
            return new Placement(view.currentRing(), ClusterView.HOMES).coversAll(homes);
        }

        private CompletionStage<Void> copyAndVerify(List<String> from) {
            return copy(from, TransferScope.Pass.COPIES)
                    .thenCompose(done ->
                            copy(from.stream().filter(withDigests::contains).toList(), digestPass()))
                    .thenCompose(done -> retried(() -> deferred.merge(walkDeadlineNanos())))
                    .thenCompose(done -> retried(() -> unconfirmed.byHome(held, walkDeadlineNanos())))
                    .thenCompose(byHome -> forEach(
                            from,
                            (home, verified) -> fetchAll(
                                    home,
                                    byHome.getOrDefault(home, List.of()),
                                    CompletableFuture::completedFuture,
                                    verified)));
        }

        /** While a home is unreachable or lacks data, an owner's postings may be all that is left of a write. */
        private TransferScope.Pass digestPass() {
            boolean homesSuffice = view.currentRing().ids().stream()
                    .allMatch(node -> node.equals(view.self()) || intact.contains(node));
            return homesSuffice ? TransferScope.Pass.DIGESTS : TransferScope.Pass.DIGESTS_WITH_POSTINGS;
        }

        private void pull(String source, Runnable pulled) {
            retried(() -> peer(source).map(pullPersistent).orElseGet(CompletableFuture::new))
                    .thenRun(pulled);
        }

        private CompletionStage<Void> copy(List<String> from, TransferScope.Pass pass) {
            Optional<Placement> ring = held.map(HeldShare::owners);
            TransferScope scope = new TransferScope(
                    pass, ring.stream().mapToLong(ClusterView::hashOf).findFirst());
            return forEach(from, (source, copied) -> copy(source, scope, ScanCursor.START, copied));
        }

        private void copy(String source, TransferScope scope, ScanCursor cursor, Runnable copied) {
            fetch(source, peer -> peer.copies(view.self(), cursor, scope, deadlineNanos()), this::defer)
                    .thenAccept(page -> {
                        if (page.needsDigestPass()) {
                            withDigests.add(source);
                        }
                        Runnable proceed =
                                () -> page.next().ifPresentOrElse(next -> copy(source, scope, next, copied), copied);
                        mergeDigests(source, page)
                                .thenAccept(missing -> fetchAll(source, missing, this::defer, proceed));
                    });
        }

        private CompletionStage<List<Change>> defer(List<Change> changes) {
            return deferred.takeFrom(changes, deadlineNanos());
        }

        private CompletionStage<List<InstanceId>> mergeDigests(String source, CopyPage page) {
            Predicate<InstanceId> confirms = confirmedBy(source, page.node());
            return page.digests().isEmpty()
                    ? CompletableFuture.completedFuture(List.of())
                    : retried(() -> local.write(
                            deadlineNanos(), (store, now) -> CopyDigests.merge(page.digests(), confirms, store, now)));
        }

        private void fetchAll(
                String source,
                List<InstanceId> ids,
                Function<List<Change>, CompletionStage<List<Change>>> select,
                Runnable fetched) {
            if (ids.isEmpty()) {
                fetched.run();
                return;
            }
            List<InstanceId> batch = List.copyOf(ids.subList(0, Math.min(IDS_MAX, ids.size())));
            fetch(source, peer -> peer.copiesOf(view.self(), batch, deadlineNanos()), select)
                    .thenAccept(page -> {
                        int covered = page.next()
                                .flatMap(ScanCursor::after)
                                .map(last -> batch.indexOf(last) + 1)
                                .orElse(batch.size());
                        fetchAll(source, ids.subList(Math.max(1, covered), ids.size()), select, fetched);
                    });
        }

        /**
         * Requests a page and merges it into the store. The source must have the same rings, or it would omit the entries that it
         * thinks this node does not own.
         *
         * @param select returns the changes to merge
         */
        private CompletionStage<CopyPage> fetch(
                String source,
                Function<Replica, CompletionStage<CopyPage>> request,
                Function<List<Change>, CompletionStage<List<Change>>> select) {
            return retried(() -> peer(source)
                    .map(request)
                    .orElseGet(CompletableFuture::new)
                    .thenCompose(page -> !cancelled && view.hasSameRings(page.node())
                            ? select.apply(page.changes())
                                    .thenCompose(changes -> merge(source, page.node(), changes))
                                    .thenApply(done -> page)
                            : CompletableFuture.failedFuture(
                                    new NotReady("node " + source + " sees other rings", Optional.empty()))));
        }

        /** Repeats a step until it succeeds or the transfer is cancelled. */
        private <T> CompletionStage<T> retried(Supplier<CompletionStage<T>> step) {
            CompletableFuture<T> result = new CompletableFuture<>();
            attempt(step, 0, result);
            return result;
        }

        private <T> void attempt(Supplier<CompletionStage<T>> step, int failures, CompletableFuture<T> result) {
            if (!cancelled) {
                step.get().whenComplete((value, error) -> {
                    if (error == null) {
                        result.complete(value);
                    } else {
                        timer.after(backoff(failures), () -> attempt(step, failures + 1, result));
                    }
                });
            }
        }

        private CompletionStage<List<ApplyOutcome>> merge(String source, ReplicaStatus node, List<Change> changes) {
            if (node.hasLostData()) {
                sourceLostData = true;
            }
            Predicate<InstanceId> confirms = confirmations
                    .computeIfAbsent(source, first -> new ConcurrentHashMap<>())
                    .computeIfAbsent(node.completeRings(), rings -> confirmedBy(source, node));
            return changes.isEmpty()
                    ? CompletableFuture.completedFuture(List.of())
                    : local.merge(
                            changes,
                            change ->
                                    confirms.test(change.id()) ? LocalStore.Source.HOME : LocalStore.Source.UNCONFIRMED,
                            deadlineNanos());
        }

        /** Returns the instances whose latest state a source knows, because it is their home on a ring for which it is complete. */
        private Predicate<InstanceId> confirmedBy(String source, ReplicaStatus node) {
            if (node.completeRings().contains(view.hash())) {
                return id -> view.homes(id).contains(source);
            }
            // After a leave or a crash, the source is still copying its own new share.
            Placement ring = held.map(HeldShare::owners).orElse(view.current());
            return node.completeRings().contains(ClusterView.hashOf(ring))
                    ? HeldShare.of(source, ring, view)::hasRecord
                    : id -> false;
        }

        private CompletionStage<Void> sweep() {
            return retried(
                    () -> unconfirmed.sweep(held, this::wouldHaveConfirmed, () -> !cancelled, walkDeadlineNanos()));
        }

        private boolean wouldHaveConfirmed(String source, InstanceId id) {
            if (homesMayLackRecords || view.returning().contains(source)) {
                return false;
            }
            Collection<Predicate<InstanceId>> pages =
                    confirmations.getOrDefault(source, Map.of()).values();
            return !pages.isEmpty() && pages.stream().allMatch(confirms -> confirms.test(id));
        }

        private long deadlineNanos() {
            return ticker.getAsLong() + PAGE_DEADLINE.toNanos();
        }
    }
}
