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
    private static final Duration AGAIN = Duration.ofMillis(100);
    private static final Duration AGAIN_MAX = Duration.ofSeconds(1);
    private static final int DOUBLINGS_MAX = 4;
    private static final Duration SWEEP_DEADLINE = Duration.ofMinutes(1);
    /** How long to keep trying a member that only other nodes can reach. */
    private static final Duration UNREACHABLE_MAX = Duration.ofSeconds(30);

    private static final Logger log = LoggerFactory.getLogger(StateTransfer.class);

    private final Ownership state;
    private final LocalStore replica;
    private final Replicas peers;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private final RandomGenerator random;
    private long filling;
    private Set<String> unfinished = Set.of();
    /** The nodes that have data to copy. */
    private Set<String> sources = Set.of();
    /** The sources whose own data may be incomplete for the ring. */
    private Set<String> doubtful = Set.of();
    /** True if unconfirmed data must be dropped when the copy ends. */
    private boolean sweeping;

    private @Nullable ClusterView target;

    /** @param random jitters retries */
    public StateTransfer(
            Ownership state,
            LocalStore replica,
            Replicas peers,
            Scheduler timer,
            LongSupplier ticker,
            RandomGenerator random) {
        this.state = state;
        this.replica = replica;
        this.peers = peers;
        this.timer = timer;
        this.ticker = ticker;
        this.random = random;
    }

    /** Cancels the transfer in progress. Local data stays unconfirmed until a later transfer confirms it. */
    synchronized void abandon() {
        filling++;
        target = null;
        sweeping = true;
    }

    /** Starts a transfer, replacing any that is in progress. */
    void fill(ClusterView view) {
        Set<String> others = new LinkedHashSet<>(view.reachable().keySet());
        others.remove(view.self());
        long mine;
        synchronized (this) {
            mine = ++filling;
            target = view;
            unfinished = new LinkedHashSet<>(others);
            sources = new LinkedHashSet<>();
            doubtful = new HashSet<>();
        }
        if (others.isEmpty()) {
            filled(view, mine);
        } else {
            timer.after(BEGIN_AFTER.plus(BEGIN_AFTER_EACH.multipliedBy(others.size())), () -> {
                long nowNanos = ticker.getAsLong();
                others.forEach(other -> agree(new Waiting(view, other, mine, AGAIN, nowNanos)));
            });
        }
    }

    /** Starts copying, now that all nodes send this one their writes. */
    private void copy(ClusterView view, long mine) {
        List<String> from;
        synchronized (this) {
            if (mine != filling) {
                return;
            }
            from = List.copyOf(sources);
            unfinished = new LinkedHashSet<>(sources);
        }
        if (from.isEmpty()) {
            filled(view, mine);
        }
        from.forEach(source -> page(new Page(view, source, ScanCursor.START, mine, 0)));
    }

    /**
     * Ends a transfer whose source has left the view. The next view starts a new one, even if the source is back by
     * then.
     */
    private synchronized void giveUp(long mine) {
        if (mine == filling) {
            target = null;
        }
    }

    private boolean isOver(long mine) {
        return !isLast(mine);
    }

    /**
     * The wait for one node to see the same ring.
     *
     * @param heardNanos time of its last response, or of the first request
     */
    private record Waiting(ClusterView view, String other, long filling, Duration again, long heardNanos) {

        Waiting next(long newHeardNanos) {
            Duration twice = again.multipliedBy(2);
            return new Waiting(view, other, filling, twice.compareTo(AGAIN_MAX) < 0 ? twice : AGAIN_MAX, newHeardNanos);
        }
    }

    private void agree(Waiting waiting) {
        ClusterView view = waiting.view();
        String other = waiting.other();
        Optional<Replica> asked = peers.get(other, state.view());
        if (isOver(waiting.filling())) {
            return;
        }
        if (asked.isEmpty()) {
            giveUp(waiting.filling());
            return;
        }
        asked.get().hello(ticker.getAsLong() + PAGE_DEADLINE.toNanos()).whenComplete((node, error) -> {
            long nowNanos = ticker.getAsLong();
            if (error == null && node.ring() == view.hash()) {
                note(view, other, node, waiting.filling());
                copyIfAllAgree(view, other, waiting.filling());
            } else if (error != null && nowNanos - waiting.heardNanos() > UNREACHABLE_MAX.toNanos()) {
                // Other nodes can reach it, or it would not be a member. Anti-entropy delivers the writes it
                // coordinates.
                log.warn("node {} is unreachable from this node; continuing state transfer without it", other);
                copyIfAllAgree(view, other, waiting.filling());
            } else if (!isOver(waiting.filling())) {
                Waiting next = waiting.next(error == null ? nowNanos : waiting.heardNanos());
                timer.after(waiting.again(), () -> agree(next));
            }
        });
    }

    private void copyIfAllAgree(ClusterView view, String other, long mine) {
        if (isDone(other, mine)) {
            copy(view, mine);
        }
    }

    /**
     * A page request.
     *
     * @param failures failed attempts so far
     */
    private record Page(ClusterView view, String source, ScanCursor place, long filling, int failures) {

        Page next(ScanCursor newPlace) {
            return new Page(view, source, newPlace, filling, 0);
        }

        Page again() {
            return new Page(view, source, place, filling, Math.min(DOUBLINGS_MAX, failures + 1));
        }
    }

    private void page(Page page) {
        Optional<Replica> from = peers.get(page.source(), state.view());
        if (isOver(page.filling())) {
            return;
        }
        if (from.isEmpty()) {
            giveUp(page.filling());
            return;
        }
        String self = page.view().self();
        from.get()
                .copies(self, page.place(), ticker.getAsLong() + PAGE_DEADLINE.toNanos())
                .whenComplete((copies, error) -> {
                    if (isOver(page.filling())) {
                        return;
                    }
                    if (error != null || copies.node().ring() != page.view().hash()) {
                        // A node with another ring would omit entries that it thinks we do not own.
                        later(page);
                    } else {
                        take(page, copies);
                    }
                });
    }

    /** Retries with jitter, so that nodes waiting for the same source do not retry in step. */
    private void later(Page page) {
        timer.after(untilAgain(page.failures()), () -> page(page.again()));
    }

    private Duration untilAgain(int failures) {
        long mostNanos = Math.min(AGAIN_MAX.toNanos(), AGAIN.toNanos() << failures);
        return Duration.ofNanos(mostNanos / 2 + random.nextLong(mostNanos / 2));
    }

    private void take(Page page, CopyPage copies) {
        ClusterView view = page.view();
        boolean isSure = copies.node().whole().contains(view.hash());
        if (!isSure) {
            doubt(page.source(), page.filling());
        }
        replica.take(
                        copies.changes(),
                        change -> isSure && view.homes(change.id()).contains(page.source())
                                ? LocalStore.Source.HOME
                                : LocalStore.Source.HEARSAY,
                        ticker.getAsLong() + PAGE_DEADLINE.toNanos())
                .whenComplete((done, error) -> {
                    if (error != null) {
                        later(page);
                    } else if (copies.next().isPresent()) {
                        page(page.next(copies.next().get()));
                    } else if (isDone(page.source(), page.filling())) {
                        sweep(view, page.filling(), 0);
                    }
                });
    }

    private synchronized void doubt(String source, long mine) {
        if (mine == filling) {
            doubtful.add(source);
        }
    }

    // ------------------------------------------------------------ dropping unconfirmed data

    private void sweep(ClusterView view, long mine, int failures) {
        Set<String> sure = new HashSet<>();
        synchronized (this) {
            if (mine != filling) {
                return;
            }
            if (sweeping) {
                sure.addAll(sources);
                sure.removeAll(doubtful);
            }
        }
        if (sure.isEmpty()) {
            filled(view, mine);
            return;
        }
        replica.walk(ticker.getAsLong() + SWEEP_DEADLINE.toNanos(), (store, bucket, now) -> {
                    for (InstanceSnapshot held : store.unconfirmed(bucket, now)) {
                        if (isDenied(view.futureHomes(held.id()), sure)) {
                            store.apply(new Change.Removal(held.id(), held.generation(), true), now);
                        }
                    }
                })
                .whenComplete((done, error) -> {
                    if (error != null) {
                        timer.after(
                                untilAgain(failures), () -> sweep(view, mine, Math.min(DOUBLINGS_MAX, failures + 1)));
                    } else {
                        filled(view, mine);
                    }
                });
    }

    /**
     * Returns true if a quorum of the homes supplied complete data, and so would have sent the instance if it existed.
     */
    private static boolean isDenied(Collection<String> homes, Set<String> sure) {
        return homes.stream().filter(sure::contains).count() > homes.size() / 2;
    }

    private synchronized void note(ClusterView view, String other, ReplicaStatus node, long mine) {
        ClusterMember member = view.reachable().get(other);
        // Gossip may lag behind the other node's stage, so trust its own report.
        if (mine == filling && (node.filled() || member == null || member.stage() != NodeStage.JOINING)) {
            sources.add(other);
        }
    }

    /** Marks a node as done in the current phase. Returns true if it was the last. */
    private synchronized boolean isDone(String node, long mine) {
        return mine == filling && unfinished.remove(node) && unfinished.isEmpty();
    }

    /** Returns true if the transfer in progress is for the same members and rings. */
    synchronized boolean isFor(ClusterView view) {
        ClusterView of = target;
        return of != null
                && of.nextRing().equals(view.nextRing())
                && of.readRing().equals(view.readRing())
                && of.reachable().keySet().equals(view.reachable().keySet());
    }

    /** Returns true if no transfer has started after the one with this number. */
    synchronized boolean isLast(long mine) {
        return mine == filling;
    }

    private void filled(ClusterView view, long mine) {
        synchronized (this) {
            if (mine != filling) {
                return;
            }
            sweeping = false;
            target = null; // a later transfer for the same ring must start afresh
        }
        log.info(
                "state transfer finished; {} other nodes see this node",
                view.reachable().size() - 1);
        state.filled(view, mine);
    }
}
