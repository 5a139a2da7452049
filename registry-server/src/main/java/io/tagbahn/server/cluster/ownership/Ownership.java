// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.ring.Ring;
import io.tagbahn.server.ring.RingMember;
import io.tagbahn.server.store.InstanceSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains this node's view of the cluster, and tracks which entries the node owns and for which it has complete data.
 *
 * <p>Each membership change produces a new view. If the node may own more than before, it starts a
 * {@link StateTransfer} and reports the new entries as incomplete until that ends. It also repeats the transfer
 * whenever it may have missed writes: after it was declared dead, after a pause, and after it meets members from across
 * a partition.
 *
 * <p>Changes run on the scheduler. Any thread may read.
 */
public final class Ownership {

    /** Maximum previous rings that other nodes may still use. */
    private static final int RECENT_MAX = 16;

    /** Maximum previous rings that listings can fall back on during state transfer for the current one. */
    private static final int PAST_MAX = 4;

    private static final Duration PAUSE_CHECK_INTERVAL = Duration.ofMillis(100);
    /** How often a bootstrapped node polls its readiness conditions. */
    private static final Duration READINESS_POLL = Duration.ofMillis(20);

    /** Minimum time between two state transfers caused by missed writes. Restarting more often gains nothing. */
    private static final Duration RETRANSFER_INTERVAL_MIN = Duration.ofSeconds(2);

    private static final Duration WALK_DEADLINE = Duration.ofMinutes(1);

    /** Minimum time between two view updates. When many nodes join or leave, the notifications arrive one by one. */
    private static final Duration UPDATE_INTERVAL_MIN = Duration.ofMillis(20);

    private static final Logger log = LoggerFactory.getLogger(Ownership.class);

    private final String self;
    private final Membership membership;
    private final ClusterConfig config;
    private final LocalStore local;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private final AtomicBoolean updateScheduled = new AtomicBoolean();
    private volatile long nextUpdateNanos;
    private final AtomicReference<ClusterView> view = new AtomicReference<>();
    private final List<Recent> recent = new ArrayList<>();
    private final List<Ring> past = new ArrayList<>();
    private final LostMembers losses = new LostMembers();
    private final DroppedCopies droppedCopies = new DroppedCopies(ClusterView.HOMES);
    private volatile boolean degraded;
    private volatile long degradedUntilNanos;
    /** Set if this node was alone when it learned that it may have missed writes. */
    private boolean missedWritesWhileAlone;
    /** Earliest time for the next state transfer caused by missed writes. */
    private long nextRetransferNanos;
    /** True while such a transfer waits for that time. */
    private boolean retransferScheduled;

    private volatile Coverage coverage;
    private volatile CoveredRings coveredRings = CoveredRings.NONE;
    private volatile boolean bootstrapped;
    private volatile boolean ownershipApplied = true;
    private @Nullable Replicas peers;
    private @Nullable StateTransfer stateTransfer;
    private BooleanSupplier readiness = () -> true;
    private Runnable partitionHealedListener = () -> {};
    /** True from the healing of a partition until only one ring is in use. */
    private boolean healing;

    private long ownershipChanges;
    private boolean started;
    private boolean awaitingReadiness;
    private volatile boolean closed;

    private record Recent(Ring ring, long untilNanos) {}

    public Ownership(
            String self,
            Membership membership,
            ClusterConfig config,
            LocalStore local,
            Scheduler timer,
            LongSupplier ticker) {
        this.self = self;
        this.membership = membership;
        this.config = config;
        this.local = local;
        this.timer = timer;
        this.ticker = ticker;
        this.coverage = Coverage.nothing(self);
        this.nextRetransferNanos = ticker.getAsLong();
        this.nextUpdateNanos = ticker.getAsLong();
        local.onRejection(droppedCopies::rejected);
        view.set(ClusterView.of(self, membership.members(), config.replicas(), List.of(), List.of()));
    }

    /**
     * Sets the listener that runs when a partition has healed and the ring is stable again. Call before {@link #start}.
     * The listener must not block.
     */
    public void onPartitionHealed(Runnable listener) {
        partitionHealedListener = listener;
    }

    /**
     * Starts following the membership. The node stays JOINING until it is bootstrapped and the readiness condition
     * holds.
     */
    public void start(Replicas replicas, StateTransfer transfer, BooleanSupplier isReady) {
        peers = replicas;
        stateTransfer = transfer;
        readiness = isReady;
        membership.onChange(this::updateLater);
        membership.onDeclaredDead(() -> later(() -> markUnconfirmed("other members declared this node dead")));
        update();
        detectPauses(ticker.getAsLong());
    }

    /**
     * Detects pauses of this process. Other nodes do not wait for a stalled node, so it cannot know which writes it
     * missed.
     */
    private void detectPauses(long beforeNanos) {
        timer.after(PAUSE_CHECK_INTERVAL, () -> {
            long nowNanos = ticker.getAsLong();
            if (nowNanos - beforeNanos - PAUSE_CHECK_INTERVAL.toNanos()
                    > config.peerTimeout().toNanos()) {
                markUnconfirmed("this process was paused for "
                        + Duration.ofNanos(nowNanos - beforeNanos).toMillis() + " ms");
            }
            detectPauses(nowNanos);
        });
    }

    /** Marks all local data as unconfirmed and restarts state transfer, because this node may have missed writes. */
    private synchronized void markUnconfirmed(String why) {
        ClusterView now = view();
        missedWritesWhileAlone = now.isAlone();
        if (!missedWritesWhileAlone) {
            log.warn("{}; restarting state transfer", why);
            coverage = Coverage.nothing(self);
            coveredRings = CoveredRings.NONE;
            bootstrapped = false;
            local.write(ticker.getAsLong() + WALK_DEADLINE.toNanos(), (store, at) -> {
                store.markAllUnconfirmed();
                return null;
            });
            Objects.requireNonNull(stateTransfer).abandon();
            long waitNanos = nextRetransferNanos - ticker.getAsLong();
            if (waitNanos <= 0) {
                retransfer();
            } else if (!retransferScheduled) {
                retransferScheduled = true;
                timer.after(Duration.ofNanos(waitNanos), this::retransfer);
            }
        }
    }

    private synchronized void retransfer() {
        retransferScheduled = false;
        nextRetransferNanos = ticker.getAsLong() + RETRANSFER_INTERVAL_MIN.toNanos();
        Objects.requireNonNull(stateTransfer).start(view());
    }

    /**
     * Returns the members that appear as READY without having joined: a partition separated them from this node until
     * now.
     */
    private List<ClusterMember> rejoinedMembers(ClusterView before, ClusterView now) {
        ClusterMember me = before.reachable().get(self);
        if (me == null || me.stage() == NodeStage.JOINING) {
            return List.of();
        }
        return now.reachable().values().stream()
                .filter(member ->
                        member.stage() == NodeStage.READY && !before.reachable().containsKey(member.id()))
                .toList();
    }

    /**
     * If too many nodes were lost together, marks results as degraded for one default lease. By then heartbeats have
     * restored every live instance.
     */
    private void degradeIfTooManyLost() {
        if (losses.resetAndReached(Math.max(config.replicas(), ClusterView.HOMES))) {
            Duration until = local.leaseDefault();
            log.warn("too many nodes were lost at once; results are marked degraded for {} s", until.toSeconds());
            degraded = true;
            long untilNanos = ticker.getAsLong() + until.toNanos();
            degradedUntilNanos = untilNanos;
            timer.after(until, () -> degraded = degradedUntilNanos != untilNanos);
        }
    }

    /** Returns true if data may be missing from the whole cluster, not only from this node. */
    public boolean isDegraded() {
        return degraded;
    }

    /**
     * Coalesces membership changes, so that fifty simultaneous joins cause few updates. A single change is applied at
     * once.
     */
    private void updateLater() {
        if (updateScheduled.compareAndSet(false, true)) {
            long nowNanos = ticker.getAsLong();
            timer.after(Duration.ofNanos(Math.max(0, nextUpdateNanos - nowNanos)), () -> {
                updateScheduled.set(false);
                nextUpdateNanos = ticker.getAsLong() + UPDATE_INTERVAL_MIN.toNanos();
                update();
            });
        }
    }

    /** Runs a change on the scheduler. The membership may notify on threads that must not be held up. */
    private void later(Runnable change) {
        timer.after(Duration.ZERO, change);
    }

    public ClusterView view() {
        return Objects.requireNonNull(view.get());
    }

    public Coverage coverage() {
        return degraded || droppedCopies.isLacking() ? Coverage.nothing(self) : coverage;
    }

    /** Returns the status that this node attaches to every response. */
    public ReplicaStatus status() {
        ClusterView now = view();
        boolean lacking = droppedCopies.isLacking();
        return new ReplicaStatus(
                now.hash(),
                bootstrapped && !lacking,
                local.isSelfPreserving(),
                degraded || lacking ? List.of() : coveredRings.hashes());
    }

    /** Returns true if state transfer has finished. The store may still have dropped copies for lack of capacity. */
    public boolean isBootstrapped() {
        return bootstrapped;
    }

    public DroppedCopies droppedCopies() {
        return droppedCopies;
    }

    /** Records the result of another node's anti-entropy comparison with this one. */
    public void compared(String other, int rank, long rejectionsBefore, boolean agrees) {
        droppedCopies.compared(other, rank, rejectionsBefore, agrees, others(view()));
    }

    private Set<String> others(ClusterView of) {
        Set<String> others = new HashSet<>(of.reachable().keySet());
        others.remove(self);
        return others;
    }

    /** Returns true if the store may contain entries that this node does not own. */
    public boolean mayStoreUnowned() {
        return !ownershipApplied || !view().isStable();
    }

    synchronized void update() {
        long nowNanos = ticker.getAsLong();
        recent.removeIf(ring -> ring.untilNanos() - nowNanos <= 0);
        List<ClusterMember> members = membership.members();
        ClusterView before = view();
        ClusterView bare = before.changed(members, List.of(), List.of());
        Ring read = bare.currentRing();
        if (!read.equals(before.currentRing())) {
            past.add(0, before.currentRing());
            if (past.size() > PAST_MAX) {
                past.remove(PAST_MAX);
            }
            keepWritingTo(before.currentRing(), nowNanos);
        }
        if (!bare.pendingRing().equals(before.pendingRing())
                && !before.pendingRing().equals(before.currentRing())) {
            // Other nodes may already have made the previous pending ring their current one.
            keepWritingTo(before.pendingRing(), nowNanos);
        }
        ClusterView now =
                bare.changed(members, recent.stream().map(Recent::ring).toList(), past);
        // Update the coverage first: no reader may see the new ring together with the bootstrapped flag of the old one.
        updateCoverage(before, now);
        view.set(now);
        if (bootstrapped && now.isStable() && !now.hasJoiningMembers()) {
            degradeIfTooManyLost();
        }
        Objects.requireNonNull(peers).keepOnly(now.reachable());
        droppedCopies.keepOnly(others(now));
        if (!started || !now.writeRings().equals(before.writeRings())) {
            started = true;
            applyOwnershipChange(now);
        } else {
            resume();
        }
        List<ClusterMember> back = rejoinedMembers(before, now);
        healing |= !back.isEmpty();
        if (missedWritesWhileAlone && !now.isAlone()) {
            markUnconfirmed("other members declared this node dead while it was alone");
        } else if (back.stream().anyMatch(member -> !before.knows(member.id()))) {
            markUnconfirmed("a partition has healed");
        }
        if (healing && now.isStable()) {
            healing = false;
            partitionHealedListener.run();
        }
    }

    /** Continues after a view change that left the rings as they were, so work in progress stays valid. */
    private void resume() {
        if (ownershipApplied) {
            onOwnershipApplied(ownershipChanges);
        }
    }

    /** Keeps sending writes to the owners on a previous ring for the settle period. */
    private void keepWritingTo(Ring ring, long nowNanos) {
        recent.add(new Recent(ring, nowNanos + config.settle().toNanos()));
        if (recent.size() > RECENT_MAX) {
            recent.remove(0);
        }
        timer.after(config.settle().dividedBy(2).plusMillis(1), this::update);
        timer.after(config.settle().plusMillis(1), this::update);
    }

    /**
     * Returns the rings that all nodes certainly still write to. Other nodes may have switched rings earlier than this
     * one, and so drop the old ones earlier, but not by more than half the settle period.
     */
    private Set<Ring> ringsInUse(ClusterView now) {
        long sinceNanos = ticker.getAsLong() + config.settle().dividedBy(2).toNanos();
        Set<Ring> rings = new HashSet<>(List.of(now.currentRing(), now.pendingRing()));
        for (Recent ring : recent) {
            if (ring.untilNanos() - sinceNanos > 0) {
                rings.add(ring.ring());
            }
        }
        return rings;
    }

    private void updateCoverage(ClusterView before, ClusterView now) {
        boolean staysOn = now.pendingRing().member(self).isPresent();
        if (staysOn
                && !now.pendingRing().members().containsAll(before.pendingRing().members())) {
            // A member left, so this node may own more than before.
            coverage = coverage.and(now.transferPlacements());
            bootstrapped = false;
        }
        if (staysOn && bootstrapped && now.isStable()) {
            coverage = Coverage.transferred(self, now.transferPlacements());
        }
        coveredRings = staysOn ? coveredRings.afterViewChange(before, now, ringsInUse(now)) : coveredRings;
        losses.observe(before, now);
        if (!now.pendingRing().equals(before.pendingRing())) {
            log.info(
                    "the ring has {} members: {}",
                    now.pendingRing().size(),
                    now.pendingRing().members().stream().map(RingMember::id).toList());
        }
    }

    /**
     * Applies an ownership change to the store: posts the newly owned entries of local records, and drops postings that
     * this node no longer owns.
     */
    private void applyOwnershipChange(ClusterView now) {
        ownershipApplied = false;
        long sequence = ++ownershipChanges;
        long deadlineNanos = ticker.getAsLong() + WALK_DEADLINE.toNanos();
        CompletionStage<Void> owned = local.write(deadlineNanos, (store, at) -> {
            if (now.isAlone() || now.ownsAllForWrites()) {
                store.ownAll(!now.isAlone());
            } else {
                store.own(now::ownsForWrites, true);
            }
            return null;
        });
        owned.thenCompose(done -> local.walk(deadlineNanos, (store, bucket, at) -> {
                    for (InstanceSnapshot stored : store.snapshots(bucket, Optional.empty(), at)) {
                        store.releasePosted(stored.id(), at);
                    }
                }))
                .whenComplete((done, error) -> {
                    if (error == null) {
                        later(() -> onOwnershipApplied(sequence));
                    } else if (!closed) {
                        log.warn(
                                "could not apply an ownership change; will retry: {}",
                                Futures.cause(error).toString());
                        timer.after(config.settle(), this::update);
                    }
                });
    }

    private synchronized void onOwnershipApplied(long sequence) {
        if (sequence != ownershipChanges) {
            return; // superseded by a newer view
        }
        ownershipApplied = true;
        ClusterView now = view();
        if (bootstrapped) {
            advanceStage();
        } else if (!retransferScheduled
                && !Objects.requireNonNull(stateTransfer).isFor(now)) {
            stateTransfer.start(now);
        }
    }

    /**
     * Reports that state transfer has finished for a view.
     *
     * @param transfer the transfer's sequence number; ignored if a newer transfer has started
     */
    void transferFinished(ClusterView of, long transfer) {
        later(() -> completeTransfer(of, transfer));
    }

    private synchronized void completeTransfer(ClusterView of, long transfer) {
        boolean last = Objects.requireNonNull(stateTransfer).isLast(transfer);
        if (last && of.pendingRing().equals(view().pendingRing())) {
            degradeIfTooManyLost();
            coverage = coverage.or(of.transferPlacements());
            coveredRings = coveredRings.afterTransfer(of);
            bootstrapped = true;
            advanceStage();
        }
    }

    /**
     * Advances this node's stage. It stays JOINING until the readiness conditions hold, and FILLED until no member is
     * JOINING.
     */
    private void advanceStage() {
        ClusterView now = view();
        ClusterMember me = now.reachable().get(self);
        if (me == null) {
            return;
        }
        if (me.stage() == NodeStage.JOINING && !readiness.getAsBoolean()) {
            if (!awaitingReadiness) {
                awaitingReadiness = true;
                timer.after(READINESS_POLL, this::recheckReadiness);
            }
        } else if (me.stage() == NodeStage.JOINING) {
            log.info("this node has the data it owns");
            later(() -> membership.announce(NodeStage.FILLED));
        } else if (me.stage() == NodeStage.FILLED && !now.hasJoiningMembers()) {
            later(() -> membership.announce(NodeStage.READY));
        }
    }

    private synchronized void recheckReadiness() {
        awaitingReadiness = false;
        if (bootstrapped && ownershipApplied) {
            advanceStage();
        }
    }

    /** Suppresses warnings about work that fails because the node is stopping. */
    public void close() {
        closed = true;
    }

    /** Returns true if this node is on the current ring, so that other nodes read from it. */
    public boolean isReady() {
        ClusterView now = view();
        return now.currentRing().member(self).isPresent() && !now.isJoining(self);
    }
}
