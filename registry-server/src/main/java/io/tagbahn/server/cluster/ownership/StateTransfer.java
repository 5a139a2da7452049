// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CopyPage;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.store.InstanceSnapshot;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * State transfer: copies the data this node owns from each node of the current ring, page by page.
 *
 * <p>First, all other nodes must see the same ring as this one. From then on they send it the writes for what it owns,
 * so it misses nothing during the copy. A write that began earlier has either reached the source by then, or is sent to
 * the owners on the new ring before it completes (see {@code WriteFanOut}).
 *
 * <p>If this node may have missed deletions, its existing data is unconfirmed. At the end it drops each instance that
 * no home confirmed, provided that a quorum of the instance's homes supplied complete data.
 *
 * <p>A failed page is retried with jittered backoff until the view changes, which starts a new transfer. The node
 * receives a record from every node that has it, so up to three times.
 */
public final class StateTransfer {

    /**
     * Delay before a transfer starts, so that a burst of joins does not restart it for each one. It grows with the
     * cluster, because all-to-all connection setup delays the gossip.
     */
    private static final Duration BEGIN_AFTER = Duration.ofMillis(100);

    private static final Duration BEGIN_AFTER_EACH = Duration.ofMillis(8);

    private static final Duration PAGE_DEADLINE = Duration.ofSeconds(5);
    private static final Duration RETRY_MIN = Duration.ofMillis(100);
    private static final Duration RETRY_MAX = Duration.ofSeconds(1);
    private static final int DOUBLINGS_MAX = 4;
    private static final Duration SWEEP_DEADLINE = Duration.ofMinutes(1);
    /** How long to keep trying a member that only other nodes can reach. */
    private static final Duration UNREACHABLE_MAX = Duration.ofSeconds(30);

    private static final Logger log = LoggerFactory.getLogger(StateTransfer.class);

    private final Ownership ownership;
    private final LocalStore local;
    private final Replicas peers;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private final RandomGenerator random;
    private long sequence;
    private Set<String> unfinished = Set.of();
    /** The nodes that have data to copy. */
    private Set<String> sources = Set.of();
    /** The sources whose own data may be incomplete for the ring. */
    private Set<String> incomplete = Set.of();
    /** True if unconfirmed data must be dropped when the copy ends. */
    private boolean sweeping;

    private @Nullable ClusterView target;

    /** @param random jitters retries */
    public StateTransfer(
            Ownership ownership,
            LocalStore local,
            Replicas peers,
            Scheduler timer,
            LongSupplier ticker,
            RandomGenerator random) {
        this.ownership = ownership;
        this.local = local;
        this.peers = peers;
        this.timer = timer;
        this.ticker = ticker;
        this.random = random;
    }

    /** Cancels the transfer in progress. Local data stays unconfirmed until a later transfer confirms it. */
    synchronized void abandon() {
        sequence++;
        target = null;
        sweeping = true;
    }

    /** Starts a transfer, replacing any that is in progress. */
    void start(ClusterView view) {
        Set<String> others = new LinkedHashSet<>(view.reachable().keySet());
        others.remove(view.self());
        long transfer;
        synchronized (this) {
            transfer = ++sequence;
            target = view;
            unfinished = new LinkedHashSet<>(others);
            sources = new LinkedHashSet<>();
            incomplete = new HashSet<>();
        }
        if (others.isEmpty()) {
            finish(view, transfer);
        } else {
            timer.after(BEGIN_AFTER.plus(BEGIN_AFTER_EACH.multipliedBy(others.size())), () -> {
                long nowNanos = ticker.getAsLong();
                others.forEach(other -> awaitSameRing(new Waiting(view, other, transfer, RETRY_MIN, nowNanos)));
            });
        }
    }

    /** Starts copying, now that all nodes send this one their writes. */
    private void copy(ClusterView view, long transfer) {
        List<String> from;
        synchronized (this) {
            if (transfer != sequence) {
                return;
            }
            from = List.copyOf(sources);
            unfinished = new LinkedHashSet<>(sources);
        }
        if (from.isEmpty()) {
            finish(view, transfer);
        }
        from.forEach(source -> page(new Page(view, source, ScanCursor.START, transfer, 0)));
    }

    /**
     * Ends a transfer whose source has left the view. The next view starts a new one, even if the source is back by
     * then.
     */
    private synchronized void giveUp(long transfer) {
        if (transfer == sequence) {
            target = null;
        }
    }

    private boolean isSuperseded(long transfer) {
        return !isLast(transfer);
    }

    /**
     * The wait for one node to see the same ring.
     *
     * @param respondedNanos time of its last response, or of the first request
     */
    private record Waiting(ClusterView view, String other, long sequence, Duration delay, long respondedNanos) {

        Waiting next(long newRespondedNanos) {
            Duration twice = delay.multipliedBy(2);
            return new Waiting(
                    view, other, sequence, twice.compareTo(RETRY_MAX) < 0 ? twice : RETRY_MAX, newRespondedNanos);
        }
    }

    private void awaitSameRing(Waiting waiting) {
        ClusterView view = waiting.view();
        String other = waiting.other();
        Optional<Replica> peer = peers.get(other, ownership.view());
        if (isSuperseded(waiting.sequence())) {
            return;
        }
        if (peer.isEmpty()) {
            giveUp(waiting.sequence());
            return;
        }
        peer.get().hello(ticker.getAsLong() + PAGE_DEADLINE.toNanos()).whenComplete((node, error) -> {
            long nowNanos = ticker.getAsLong();
            if (error == null && node.ring() == view.hash()) {
                addSource(view, other, node, waiting.sequence());
                copyIfAllAgree(view, other, waiting.sequence());
            } else if (error != null && nowNanos - waiting.respondedNanos() > UNREACHABLE_MAX.toNanos()) {
                // Other nodes can reach it, or it would not be a member. Anti-entropy delivers the writes it
                // coordinates.
                log.warn("node {} is unreachable from this node; continuing state transfer without it", other);
                copyIfAllAgree(view, other, waiting.sequence());
            } else if (!isSuperseded(waiting.sequence())) {
                Waiting next = waiting.next(error == null ? nowNanos : waiting.respondedNanos());
                timer.after(waiting.delay(), () -> awaitSameRing(next));
            }
        });
    }

    private void copyIfAllAgree(ClusterView view, String other, long transfer) {
        if (isDone(other, transfer)) {
            copy(view, transfer);
        }
    }

    /**
     * A page request.
     *
     * @param failures failed attempts so far
     */
    private record Page(ClusterView view, String source, ScanCursor cursor, long sequence, int failures) {

        Page next(ScanCursor newCursor) {
            return new Page(view, source, newCursor, sequence, 0);
        }

        Page retried() {
            return new Page(view, source, cursor, sequence, Math.min(DOUBLINGS_MAX, failures + 1));
        }
    }

    private void page(Page page) {
        Optional<Replica> from = peers.get(page.source(), ownership.view());
        if (isSuperseded(page.sequence())) {
            return;
        }
        if (from.isEmpty()) {
            giveUp(page.sequence());
            return;
        }
        String self = page.view().self();
        from.get()
                .copies(self, page.cursor(), ticker.getAsLong() + PAGE_DEADLINE.toNanos())
                .whenComplete((copies, error) -> {
                    if (isSuperseded(page.sequence())) {
                        return;
                    }
                    if (error != null || copies.node().ring() != page.view().hash()) {
                        // A node with another ring would omit entries that it thinks we do not own.
                        retry(page);
                    } else {
                        merge(page, copies);
                    }
                });
    }

    /** Retries with jitter, so that nodes waiting for the same source do not retry in step. */
    private void retry(Page page) {
        timer.after(backoff(page.failures()), () -> page(page.retried()));
    }

    private Duration backoff(int failures) {
        long mostNanos = Math.min(RETRY_MAX.toNanos(), RETRY_MIN.toNanos() << failures);
        return Duration.ofNanos(mostNanos / 2 + random.nextLong(mostNanos / 2));
    }

    private void merge(Page page, CopyPage copies) {
        ClusterView view = page.view();
        boolean isComplete = copies.node().completeRings().contains(view.hash());
        if (!isComplete) {
            markIncomplete(page.source(), page.sequence());
        }
        local.merge(
                        copies.changes(),
                        change -> isComplete && view.homes(change.id()).contains(page.source())
                                ? LocalStore.Source.HOME
                                : LocalStore.Source.HEARSAY,
                        ticker.getAsLong() + PAGE_DEADLINE.toNanos())
                .whenComplete((done, error) -> {
                    if (error != null) {
                        retry(page);
                    } else if (copies.next().isPresent()) {
                        page(page.next(copies.next().get()));
                    } else if (isDone(page.source(), page.sequence())) {
                        sweep(view, page.sequence(), 0);
                    }
                });
    }

    private synchronized void markIncomplete(String source, long transfer) {
        if (transfer == sequence) {
            incomplete.add(source);
        }
    }

    // ------------------------------------------------------------ dropping unconfirmed data

    private void sweep(ClusterView view, long transfer, int failures) {
        Set<String> complete = new HashSet<>();
        synchronized (this) {
            if (transfer != sequence) {
                return;
            }
            if (sweeping) {
                complete.addAll(sources);
                complete.removeAll(incomplete);
            }
        }
        if (complete.isEmpty()) {
            finish(view, transfer);
            return;
        }
        local.walk(ticker.getAsLong() + SWEEP_DEADLINE.toNanos(), (store, bucket, now) -> {
                    for (InstanceSnapshot stored : store.unconfirmed(bucket, now)) {
                        if (hasQuorum(view.pendingHomes(stored.id()), complete)) {
                            store.apply(new Change.Removal(stored.id(), stored.generation(), true), now);
                        }
                    }
                })
                .whenComplete((done, error) -> {
                    if (error != null) {
                        timer.after(
                                backoff(failures), () -> sweep(view, transfer, Math.min(DOUBLINGS_MAX, failures + 1)));
                    } else {
                        finish(view, transfer);
                    }
                });
    }

    /**
     * Returns true if a quorum of the homes supplied complete data, and so would have sent the instance if it existed.
     */
    private static boolean hasQuorum(Collection<String> homes, Set<String> complete) {
        return homes.stream().filter(complete::contains).count() > homes.size() / 2;
    }

    private synchronized void addSource(ClusterView view, String other, ReplicaStatus node, long transfer) {
        ClusterMember member = view.reachable().get(other);
        // Gossip may lag behind the other node's stage, so trust its own report.
        if (transfer == sequence && (node.bootstrapped() || member == null || member.stage() != NodeStage.JOINING)) {
            sources.add(other);
        }
    }

    /** Marks a node as done in the current phase. Returns true if it was the last. */
    private synchronized boolean isDone(String node, long transfer) {
        return transfer == sequence && unfinished.remove(node) && unfinished.isEmpty();
    }

    /** Returns true if the transfer in progress is for the same members and rings. */
    synchronized boolean isFor(ClusterView view) {
        ClusterView of = target;
        return of != null
                && of.pendingRing().equals(view.pendingRing())
                && of.currentRing().equals(view.currentRing())
                && of.reachable().keySet().equals(view.reachable().keySet());
    }

    /** Returns true if no transfer has started after the one with this number. */
    synchronized boolean isLast(long transfer) {
        return transfer == sequence;
    }

    private void finish(ClusterView view, long transfer) {
        synchronized (this) {
            if (transfer != sequence) {
                return;
            }
            sweeping = false;
            target = null; // a later transfer for the same ring must start afresh
        }
        log.info(
                "state transfer finished; {} other nodes see this node",
                view.reachable().size() - 1);
        ownership.transferFinished(view, transfer);
    }
}
