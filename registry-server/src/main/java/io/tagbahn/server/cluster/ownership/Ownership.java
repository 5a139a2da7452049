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

    private static final Duration BEAT = Duration.ofMillis(100);
    /** How often a bootstrapped node polls its readiness conditions. */
    private static final Duration UNTIL_KNOWN = Duration.ofMillis(20);

    /** Minimum time between two state transfers caused by missed writes. Restarting more often gains nothing. */
    private static final Duration DOUBTS_APART = Duration.ofSeconds(2);

    private static final Duration WALK_DEADLINE = Duration.ofMinutes(1);

    /** Minimum time between two view updates. When many nodes join or leave, the notifications arrive one by one. */
    private static final Duration UPDATES_APART = Duration.ofMillis(20);

    private static final Logger log = LoggerFactory.getLogger(Ownership.class);

    private final String self;
    private final Membership membership;
    private final ClusterConfig config;
    private final LocalStore replica;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private final AtomicBoolean updateWaits = new AtomicBoolean();
    private volatile long nextUpdateNanos;
    private final AtomicReference<ClusterView> view = new AtomicReference<>();
    private final List<Recent> recent = new ArrayList<>();
    private final List<Ring> past = new ArrayList<>();
    private final LostMembers losses = new LostMembers();
    private final DroppedCopies shortfall = new DroppedCopies(ClusterView.HOMES);
    private volatile boolean unsure;
    private volatile long unsureUntilNanos;
    /** Set if this node was alone when it learned that it may have missed writes. */
    private boolean doubted;
    /** Earliest time for the next state transfer caused by missed writes. */
    private long nextDoubtNanos;
    /** True while such a transfer waits for that time. */
    private boolean doubtWaits;

    private volatile Coverage coverage;
    private volatile CoveredRings whole = CoveredRings.NONE;
    private volatile boolean filled;
    private volatile boolean refitted = true;
    private @Nullable Replicas peers;
    private @Nullable StateTransfer filler;
    private BooleanSupplier knowsOntologies = () -> true;
    private Runnable reunion = () -> {};
    /** True from the healing of a partition until only one ring is in use. */
    private boolean reuniting;

    private long refits;
    private boolean started;
    private boolean awaitingOntologies;
    private volatile boolean closed;

    private record Recent(Ring ring, long untilNanos) {}

    public Ownership(
            String self,
            Membership membership,
            ClusterConfig config,
            LocalStore replica,
            Scheduler timer,
            LongSupplier ticker) {
        this.self = self;
        this.membership = membership;
        this.config = config;
        this.replica = replica;
        this.timer = timer;
        this.ticker = ticker;
        this.coverage = Coverage.nothing(self);
        this.nextDoubtNanos = ticker.getAsLong();
        this.nextUpdateNanos = ticker.getAsLong();
        replica.onRefusal(shortfall::refused);
        view.set(ClusterView.of(self, membership.members(), config.replicas(), List.of(), List.of()));
    }

    /**
     * Sets the listener that runs when a partition has healed and the ring is stable again. Call before {@link #start}.
     * The listener must not block.
     */
    public void onReunion(Runnable listener) {
        reunion = listener;
    }

    /**
     * Starts following the membership. The node stays JOINING until it is bootstrapped and the readiness condition
     * holds.
     */
    public void start(Replicas reached, StateTransfer filling, BooleanSupplier ontologiesKnown) {
        peers = reached;
        filler = filling;
        knowsOntologies = ontologiesKnown;
        membership.onChange(this::updateLater);
        membership.onTakenForDead(() -> later(() -> doubtAll("other members declared this node dead")));
        update();
        beat(ticker.getAsLong());
    }

    /**
     * Detects pauses of this process. Other nodes do not wait for a stalled node, so it cannot know which writes it
     * missed.
     */
    private void beat(long beforeNanos) {
        timer.after(BEAT, () -> {
            long nowNanos = ticker.getAsLong();
            if (nowNanos - beforeNanos - BEAT.toNanos() > config.peerTimeout().toNanos()) {
                doubtAll("this process was paused for "
                        + Duration.ofNanos(nowNanos - beforeNanos).toMillis() + " ms");
            }
            beat(nowNanos);
        });
    }

    /** Marks all local data as unconfirmed and restarts state transfer, because this node may have missed writes. */
    private synchronized void doubtAll(String why) {
        ClusterView now = view();
        doubted = now.isAlone();
        if (!doubted) {
            log.warn("{}; restarting state transfer", why);
            coverage = Coverage.nothing(self);
            whole = CoveredRings.NONE;
            filled = false;
            replica.write(ticker.getAsLong() + WALK_DEADLINE.toNanos(), (store, at) -> {
                store.markAllUnconfirmed();
                return null;
            });
            Objects.requireNonNull(filler).abandon();
            long waitNanos = nextDoubtNanos - ticker.getAsLong();
            if (waitNanos <= 0) {
                fillForDoubt();
            } else if (!doubtWaits) {
                doubtWaits = true;
                timer.after(Duration.ofNanos(waitNanos), this::fillForDoubt);
            }
        }
    }

    private synchronized void fillForDoubt() {
        doubtWaits = false;
        nextDoubtNanos = ticker.getAsLong() + DOUBTS_APART.toNanos();
        Objects.requireNonNull(filler).fill(view());
    }

    /**
     * Returns the members that appear as READY without having joined: a partition separated them from this node until
     * now.
     */
    private List<ClusterMember> reunited(ClusterView before, ClusterView now) {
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
    private void settleLosses() {
        if (losses.take(Math.max(config.replicas(), ClusterView.HOMES))) {
            Duration until = replica.leaseDefault();
            log.warn("too many nodes were lost at once; results are marked degraded for {} s", until.toSeconds());
            unsure = true;
            long untilNanos = ticker.getAsLong() + until.toNanos();
            unsureUntilNanos = untilNanos;
            timer.after(until, () -> unsure = unsureUntilNanos != untilNanos);
        }
    }

    /** Returns true if data may be missing from the whole cluster, not only from this node. */
    public boolean isUnsure() {
        return unsure;
    }

    /**
     * Coalesces membership changes, so that fifty simultaneous joins cause few updates. A single change is applied at
     * once.
     */
    private void updateLater() {
        if (updateWaits.compareAndSet(false, true)) {
            long nowNanos = ticker.getAsLong();
            timer.after(Duration.ofNanos(Math.max(0, nextUpdateNanos - nowNanos)), () -> {
                updateWaits.set(false);
                nextUpdateNanos = ticker.getAsLong() + UPDATES_APART.toNanos();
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
        return unsure || shortfall.isLacking() ? Coverage.nothing(self) : coverage;
    }

    /** Returns the status that this node attaches to every response. */
    public ReplicaStatus node() {
        ClusterView now = view();
        boolean lacking = shortfall.isLacking();
        return new ReplicaStatus(
                now.hash(), filled && !lacking, replica.isHolding(), unsure || lacking ? List.of() : whole.hashes());
    }

    /** Returns true if state transfer has finished. The store may still have dropped copies for lack of capacity. */
    public boolean isFilled() {
        return filled;
    }

    public DroppedCopies shortfall() {
        return shortfall;
    }

    /** Records the result of another node's anti-entropy comparison with this one. */
    public void compared(String other, int rank, long refusalsBefore, boolean agrees) {
        shortfall.compared(other, rank, refusalsBefore, agrees, others(view()));
    }

    private Set<String> others(ClusterView of) {
        Set<String> others = new HashSet<>(of.reachable().keySet());
        others.remove(self);
        return others;
    }

    /** Returns true if the store may contain entries that this node does not own. */
    public boolean mayHoldOthers() {
        return !refitted || !view().isStable();
    }

    synchronized void update() {
        long nowNanos = ticker.getAsLong();
        recent.removeIf(ring -> ring.untilNanos() - nowNanos <= 0);
        List<ClusterMember> members = membership.members();
        ClusterView before = view();
        ClusterView bare = before.changed(members, List.of(), List.of());
        Ring read = bare.readRing();
        if (!read.equals(before.readRing())) {
            past.add(0, before.readRing());
            if (past.size() > PAST_MAX) {
                past.remove(PAST_MAX);
            }
            actOn(before.readRing(), nowNanos);
        }
        if (!bare.nextRing().equals(before.nextRing()) && !before.nextRing().equals(before.readRing())) {
            // Other nodes may already have made the previous pending ring their current one.
            actOn(before.nextRing(), nowNanos);
        }
        ClusterView now =
                bare.changed(members, recent.stream().map(Recent::ring).toList(), past);
        // Update the coverage first: no reader may see the new ring together with the bootstrapped flag of the old one.
        cover(before, now);
        view.set(now);
        if (filled && now.isStable() && !now.isFilling()) {
            settleLosses();
        }
        Objects.requireNonNull(peers).keepOnly(now.reachable());
        shortfall.keepOnly(others(now));
        if (!started || !now.writeRings().equals(before.writeRings())) {
            started = true;
            refit(now);
        } else {
            goOn();
        }
        List<ClusterMember> back = reunited(before, now);
        reuniting |= !back.isEmpty();
        if (doubted && !now.isAlone()) {
            doubtAll("other members declared this node dead while it was alone");
        } else if (back.stream().anyMatch(member -> !before.knows(member.id()))) {
            doubtAll("a partition has healed");
        }
        if (reuniting && now.isStable()) {
            reuniting = false;
            reunion.run();
        }
    }

    /** Continues after a view change that left the rings as they were, so work in progress stays valid. */
    private void goOn() {
        if (refitted) {
            refitted(refits);
        }
    }

    /** Keeps sending writes to the owners on a previous ring for the settle period. */
    private void actOn(Ring ring, long nowNanos) {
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
    private Set<Ring> actedOn(ClusterView now) {
        long sinceNanos = ticker.getAsLong() + config.settle().dividedBy(2).toNanos();
        Set<Ring> rings = new HashSet<>(List.of(now.readRing(), now.nextRing()));
        for (Recent ring : recent) {
            if (ring.untilNanos() - sinceNanos > 0) {
                rings.add(ring.ring());
            }
        }
        return rings;
    }

    private void cover(ClusterView before, ClusterView now) {
        boolean staysOn = now.nextRing().member(self).isPresent();
        if (staysOn && !now.nextRing().members().containsAll(before.nextRing().members())) {
            // A member left, so this node may own more than before.
            coverage = coverage.and(now.toFill());
            filled = false;
        }
        if (staysOn && filled && now.isStable()) {
            coverage = Coverage.filled(self, now.toFill());
        }
        whole = staysOn ? whole.seenBy(before, now, actedOn(now)) : whole;
        losses.see(before, now);
        if (!now.nextRing().equals(before.nextRing())) {
            log.info(
                    "the ring has {} members: {}",
                    now.nextRing().size(),
                    now.nextRing().members().stream().map(RingMember::id).toList());
        }
    }

    /**
     * Applies an ownership change to the store: posts the newly owned entries of local records, and drops postings that
     * this node no longer owns.
     */
    private void refit(ClusterView now) {
        refitted = false;
        long refit = ++refits;
        long deadlineNanos = ticker.getAsLong() + WALK_DEADLINE.toNanos();
        CompletionStage<Void> owned = replica.write(deadlineNanos, (store, at) -> {
            if (now.isAlone() || now.ownsAllForWrites()) {
                store.ownAll(!now.isAlone());
            } else {
                store.own(now::ownsForWrites, true);
            }
            return null;
        });
        owned.thenCompose(done -> replica.walk(deadlineNanos, (store, bucket, at) -> {
                    for (InstanceSnapshot held : store.snapshots(bucket, Optional.empty(), at)) {
                        store.releasePosted(held.id(), at);
                    }
                }))
                .whenComplete((done, error) -> {
                    if (error == null) {
                        later(() -> refitted(refit));
                    } else if (!closed) {
                        log.warn(
                                "could not apply an ownership change; will retry: {}",
                                Futures.cause(error).toString());
                        timer.after(config.settle(), this::update);
                    }
                });
    }

    private synchronized void refitted(long refit) {
        if (refit != refits) {
            return; // superseded by a newer view
        }
        refitted = true;
        ClusterView now = view();
        if (filled) {
            ready();
        } else if (!doubtWaits && !Objects.requireNonNull(filler).isFor(now)) {
            filler.fill(now);
        }
    }

    /**
     * Reports that state transfer has finished for a view.
     *
     * @param filling the transfer's sequence number; ignored if a newer transfer has started
     */
    void filled(ClusterView of, long filling) {
        later(() -> fill(of, filling));
    }

    private synchronized void fill(ClusterView of, long filling) {
        boolean last = Objects.requireNonNull(filler).isLast(filling);
        if (last && of.nextRing().equals(view().nextRing())) {
            settleLosses();
            coverage = coverage.or(of.toFill());
            whole = whole.filledFor(of);
            filled = true;
            ready();
        }
    }

    /**
     * Advances this node's stage. It stays JOINING until the readiness conditions hold, and FILLED until no member is
     * JOINING.
     */
    private void ready() {
        ClusterView now = view();
        ClusterMember me = now.reachable().get(self);
        if (me == null) {
            return;
        }
        if (me.stage() == NodeStage.JOINING && !knowsOntologies.getAsBoolean()) {
            if (!awaitingOntologies) {
                awaitingOntologies = true;
                timer.after(UNTIL_KNOWN, this::readyIfFilled);
            }
        } else if (me.stage() == NodeStage.JOINING) {
            log.info("this node has the data it owns");
            later(() -> membership.announce(NodeStage.FILLED));
        } else if (me.stage() == NodeStage.FILLED && !now.isFilling()) {
            later(() -> membership.announce(NodeStage.READY));
        }
    }

    private synchronized void readyIfFilled() {
        awaitingOntologies = false;
        if (filled && refitted) {
            ready();
        }
    }

    /** Suppresses warnings about work that fails because the node is stopping. */
    public void close() {
        closed = true;
    }

    /** Returns true if this node is on the current ring, so that other nodes read from it. */
    public boolean isReady() {
        ClusterView now = view();
        return now.readRing().member(self).isPresent() && !now.isJoining(self);
    }
}
