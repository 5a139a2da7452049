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
 * This node's view of the cluster and what follows from it: which entries it owns, which it holds in full.
 *
 * <p>Each change of the membership makes a new view. Where the node may have got more to own, it is filled from the
 * others; until that is done, it says of each such entry that it may not hold all of it.
 */
public final class Ownership {

    /** Rings that others may still act on. */
    private static final int RECENT_MAX = 16;

    /** Rings by which lists of all entries may be put together while nodes are being filled for the present one. */
    private static final int PAST_MAX = 4;

    private static final Duration BEAT = Duration.ofMillis(100);
    /** How often a node that is filled looks whether it has its ontologies. */
    private static final Duration UNTIL_KNOWN = Duration.ofMillis(20);

    /** The least time between two fillings for doubts: nothing is gained by beginning again and again. */
    private static final Duration DOUBTS_APART = Duration.ofSeconds(2);

    private static final Duration WALK_DEADLINE = Duration.ofMinutes(1);

    /** Between two updates that news of members cause: where many come or go, their news come one by one. */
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
    /** This node was alone when it learned that it may have missed something. */
    private boolean doubted;
    /** When the next doubt may cause a filling. */
    private long nextDoubtNanos;
    /** Whether a filling waits for that time. */
    private boolean doubtWaits;

    private volatile Coverage coverage;
    private volatile CoveredRings whole = CoveredRings.NONE;
    private volatile boolean filled;
    private volatile boolean refitted = true;
    private @Nullable Replicas peers;
    private @Nullable StateTransfer filler;
    private BooleanSupplier knowsOntologies = () -> true;
    private Runnable reunion = () -> {};
    /** Nodes are back that were apart, and not all act on the present ring alone. */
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
     * Has something run once all agree again on who owns what after members were apart; before it starts. It must not
     * block.
     */
    public void onReunion(Runnable listener) {
        reunion = listener;
    }

    /** Takes part from now on. */
    public void start(Replicas reached, StateTransfer filling, BooleanSupplier ontologiesKnown) {
        peers = reached;
        filler = filling;
        knowsOntologies = ontologiesKnown;
        membership.onChange(this::updateLater);
        membership.onTakenForDead(() -> later(() -> doubtAll("others took this node for dead")));
        update();
        beat(ticker.getAsLong());
    }

    /**
     * Looks out for pauses of this process: others don't wait for a node that has stopped answering, and it doesn't know
     * what it was not told of.
     */
    private void beat(long beforeNanos) {
        timer.after(BEAT, () -> {
            long nowNanos = ticker.getAsLong();
            if (nowNanos - beforeNanos - BEAT.toNanos() > config.peerTimeout().toNanos()) {
                doubtAll("this process stood still for "
                        + Duration.ofNanos(nowNanos - beforeNanos).toMillis() + " ms");
            }
            beat(nowNanos);
        });
    }

    /** Changes may have been made of which this node wasn't told. */
    private synchronized void doubtAll(String why) {
        ClusterView now = view();
        doubted = now.isAlone();
        if (!doubted) {
            log.warn("{}: it is filled anew", why);
            coverage = Coverage.nothing(self);
            whole = CoveredRings.NONE;
            filled = false;
            replica.write(ticker.getAsLong() + WALK_DEADLINE.toNanos(), (store, at) -> {
                store.doubtAll();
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

    /** Members that come as others do who have been members for long: they and this node were apart till now. */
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

    /** After too many nodes were lost together something may be missing until heartbeats have brought it back. */
    private void settleLosses() {
        if (losses.take(Math.max(config.replicas(), ClusterView.HOMES))) {
            Duration until = replica.leaseDefault();
            log.warn("too many nodes were lost together: answers count as incomplete for {} s", until.toSeconds());
            unsure = true;
            long untilNanos = ticker.getAsLong() + until.toNanos();
            unsureUntilNanos = untilNanos;
            timer.after(until, () -> unsure = unsureUntilNanos != untilNanos);
        }
    }

    /** Whether this node may be missing something that no other node has either. */
    public boolean isUnsure() {
        return unsure;
    }

    /**
     * Changes that come while an update waits for its turn are part of it: fifty that join at once are few updates. One
     * that comes alone is taken at once.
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

    /** All changes are made by the timer: a membership may tell of them on threads that others wait for. */
    private void later(Runnable change) {
        timer.after(Duration.ZERO, change);
    }

    public ClusterView view() {
        return Objects.requireNonNull(view.get());
    }

    public Coverage coverage() {
        return unsure || shortfall.isLacking() ? Coverage.nothing(self) : coverage;
    }

    /** What this node says of itself. */
    public ReplicaStatus node() {
        ClusterView now = view();
        boolean lacking = shortfall.isLacking();
        return new ReplicaStatus(
                now.hash(), filled && !lacking, replica.isHolding(), unsure || lacking ? List.of() : whole.hashes());
    }

    /** Whether this node was given all that it should hold; it may have had no room for some of it. */
    public boolean isFilled() {
        return filled;
    }

    public DroppedCopies shortfall() {
        return shortfall;
    }

    /** Another node has compared what this one holds. */
    public void compared(String other, int rank, long refusalsBefore, boolean agrees) {
        shortfall.compared(other, rank, refusalsBefore, agrees, others(view()));
    }

    private Set<String> others(ClusterView of) {
        Set<String> others = new HashSet<>(of.reachable().keySet());
        others.remove(self);
        return others;
    }

    /** Whether it may hold entries that it doesn't own. */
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
            // Others may have come to read it already.
            actOn(before.nextRing(), nowNanos);
        }
        ClusterView now =
                bare.changed(members, recent.stream().map(Recent::ring).toList(), past);
        // In this order: with the new ring, nobody may see that this node was filled for the one before.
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
            doubtAll("others took this node for dead while it was alone");
        } else if (back.stream().anyMatch(member -> !before.knows(member.id()))) {
            doubtAll("this node and others have found each other");
        }
        if (reuniting && now.isStable()) {
            reuniting = false;
            reunion.run();
        }
    }

    /** Where the rings are the same, what is under way stays right. */
    private void goOn() {
        if (refitted) {
            refitted(refits);
        }
    }

    /** Goes on for a while to act on a ring as well. */
    private void actOn(Ring ring, long nowNanos) {
        recent.add(new Recent(ring, nowNanos + config.settle().toNanos()));
        if (recent.size() > RECENT_MAX) {
            recent.remove(0);
        }
        timer.after(config.settle().dividedBy(2).plusMillis(1), this::update);
        timer.after(config.settle().plusMillis(1), this::update);
    }

    /**
     * The rings that all certainly act on. Others may have come to the present ones earlier than this node, and so they
     * let go of those before earlier, too; not by half the time that all act on them.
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
            // Somebody left: this node may own more than before.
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

    /** Posts what this node owns by now of the records that it holds, and lets go of what it doesn't. */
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
                    for (InstanceSnapshot held : store.held(bucket, Optional.empty(), at)) {
                        store.releasePosted(held.id(), at);
                    }
                }))
                .whenComplete((done, error) -> {
                    if (error == null) {
                        later(() -> refitted(refit));
                    } else if (!closed) {
                        log.warn(
                                "could not sort out what this node owns: {}",
                                Futures.cause(error).toString());
                        timer.after(config.settle(), this::update);
                    }
                });
    }

    private synchronized void refitted(long refit) {
        if (refit != refits) {
            return; // a newer view is being sorted out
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
     * The node has been given all that it should hold by a view.
     *
     * @param filling the number of what ended thereby; where another has begun since, it counts for nothing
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

    /** Says how far this node has come: it is not asked before it also knows the ontologies that are in force. */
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
            log.info("this node holds what it owns");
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

    /** From now on nothing of what it began is worth a word when it fails. */
    public void close() {
        closed = true;
    }

    /** Whether this node is asked by others. */
    public boolean isReady() {
        ClusterView now = view();
        return now.readRing().member(self).isPresent() && !now.isJoining(self);
    }
}
