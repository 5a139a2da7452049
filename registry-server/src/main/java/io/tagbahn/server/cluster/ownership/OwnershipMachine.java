// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.cluster.view.ReplicaPlan;
import io.tagbahn.server.ring.Placement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state machine that decides what this node owns, for which part of that it has complete data, and when it copies
 * the rest. It does no I/O and reads no clock: events and the time go in, effects come out. Not thread-safe.
 *
 * <p>Its main state is the {@link Phase}:
 *
 * <pre>
 * Incomplete   --the store follows the rings--------------------> Transferring
 * Transferring --the transfer finishes--------------------------> Complete
 * Transferring --rings or members change, or writes were missed--> Incomplete
 * Transferring --some data is out of reach-----------------------> Incomplete
 * Complete     --its share grows, or writes were missed----------> Incomplete
 * any          --this node leaves-------------------------------> Departed
 * </pre>
 *
 * <p>Whether a read is complete depends on the {@link Coverage} alone. Only a finished transfer extends it, and every
 * change of view may shrink it.
 */
final class OwnershipMachine {

    /** The time allowed for reading the requests that waited during a pause. */
    static final Duration BACKLOG = Duration.ofMillis(500);

    /** Minimum time between two state transfers caused by missed writes. Restarting more often gains nothing. */
    private static final Duration RETRANSFER_INTERVAL_MIN = Duration.ofSeconds(2);

    /** Whether this node has the data for its share of the pending ring. */
    private sealed interface Phase {
        record Incomplete(long notBeforeNanos) implements Phase {}

        record Transferring(long id, ClusterView view) implements Phase {}

        record Complete() implements Phase {}

        record Departed() implements Phase {}
    }

    /** Whether the store's postings follow the rings that receive writes. */
    private sealed interface Store {
        record Outdated(long notBeforeNanos) implements Store {}

        record Updating(long id) implements Store {}

        record UpToDate() implements Store {}
    }

    /** Whether this node may have missed writes, and so deletions. */
    private enum Trust {
        CONFIRMED,
        /** It was paused or declared dead with no other member in sight. That matters once one appears. */
        SUSPECT_WHILE_ALONE,
        /** It was paused or declared dead, and the others may still be using a ring without it. */
        CUT_OFF,
        /** It receives writes again. The next transfer drops what no home confirms. */
        UNCONFIRMED
    }

    /** This node's way into the ring, as far as this machine has driven it. */
    private enum Startup {
        FEATURES_LOADING,
        FEATURES_READY,
        ANNOUNCED_FILLED,
        ANNOUNCED_READY
    }

    private final String self;
    private final ClusterConfig config;
    private final Duration leaseDefault;

    private final RingHistory rings;
    private final ReplicaAgreement agreement;
    private final LostMembers losses = new LostMembers();
    private final ReturningMembers returning = new ReturningMembers();
    private final List<OwnershipEffect> effects = new ArrayList<>();

    private Phase phase;
    private Store store;
    private Trust trust = Trust.CONFIRMED;
    private Startup startup = Startup.FEATURES_LOADING;
    private List<ClusterMember> members;
    private ReplicaPlan announcedPlan;
    private ClusterView view;
    private Coverage coverage;
    private OptionalLong dataLostUntilNanos = OptionalLong.empty();
    private OptionalLong ringsChangeNanos = OptionalLong.empty();
    /** True from the healing of a partition until only one ring is in use. */
    private boolean healing;

    /** Whether other members may have data that this node has yet to copy for the first time, or could not receive. */
    private boolean lacksData = true;

    private long lastStepNanos;
    private long resumingUntilNanos;
    private long nextRetransferNanos;
    private long lastId;

    /** @param leaseDefault the time in which heartbeats restore lost registrations */
    OwnershipMachine(
            String self, List<ClusterMember> members, ClusterConfig config, Duration leaseDefault, long nowNanos) {
        this.self = self;
        this.config = config;
        this.leaseDefault = leaseDefault;

        this.rings = new RingHistory(config.settle());
        this.members = members;
        this.agreement = new ReplicaAgreement(self, config);
        this.announcedPlan = ReplicaPlan.initial(config.replicas());
        this.view = ClusterView.of(self, members, agreement.adopted(announcedPlan, members));
        this.coverage = Coverage.nothing(self);
        this.phase = new Phase.Incomplete(nowNanos);
        this.store = new Store.Outdated(nowNanos);
        this.lastStepNanos = nowNanos;
        this.resumingUntilNanos = nowNanos;
        this.nextRetransferNanos = nowNanos;
    }

    OwnershipState state() {
        return new OwnershipState(
                view,
                view.hasPlacementConflict() ? Coverage.nothing(self) : coverage,
                phase instanceof Phase.Complete,
                store instanceof Store.UpToDate,
                dataLostUntilNanos.isPresent(),
                trust == Trust.CUT_OFF,
                resumingUntilNanos - lastStepNanos > 0);
    }

    /** Returns true if only {@link OwnershipEvent.FeaturesReady} keeps this node from announcing that it has its data. */
    boolean awaitsFeatures() {
        return startup == Startup.FEATURES_LOADING && phase instanceof Phase.Complete;
    }

    /** Returns how long after the last step the next one is due, with a tick if nothing else happens. */
    Duration untilNextTick(Duration interval) {
        long nanos = interval.toNanos();
        if (ringsChangeNanos.isPresent()) {
            nanos = Math.min(nanos, ringsChangeNanos.getAsLong() - lastStepNanos);
        }
        return Duration.ofNanos(nanos);
    }

    List<OwnershipEffect> step(OwnershipEvent event, long nowNanos) {
        if (event instanceof OwnershipEvent.Paused && dataLostUntilNanos.isPresent()) {
            // No heartbeat could restore a registration during the pause.
            dataLostUntilNanos = OptionalLong.of(dataLostUntilNanos.getAsLong() + nowNanos - lastStepNanos);
        }
        passTime(nowNanos);
        handle(event, nowNanos);
        proceed(nowNanos);
        List<OwnershipEffect> result = List.copyOf(effects);
        effects.clear();
        return result;
    }

    private void passTime(long nowNanos) {
        lastStepNanos = nowNanos;
        if (isDue(ringsChangeNanos, nowNanos) || returning.isOutdated(nowNanos)) {
            updateView(view.plan(), nowNanos);
        }
        if (isDue(dataLostUntilNanos, nowNanos)) {
            dataLostUntilNanos = OptionalLong.empty();
        }
    }

    private static boolean isDue(OptionalLong atNanos, long nowNanos) {
        return atNanos.isPresent() && nowNanos - atNanos.getAsLong() >= 0;
    }

    private void handle(OwnershipEvent event, long nowNanos) {
        switch (event) {
            case OwnershipEvent.MembersChanged changed -> {
                members = changed.members();
                updateView(view.plan(), nowNanos);
            }
            case OwnershipEvent.Paused paused -> {
                resumingUntilNanos = nowNanos + BACKLOG.toNanos();
                missedWrites(paused.reason(), Trust.CUT_OFF, nowNanos);
            }
            case OwnershipEvent.DeclaredDead _ ->
                missedWrites("a member that could not reach this node declared it dead", Trust.CUT_OFF, nowNanos);
            case OwnershipEvent.Rejoined _ -> {
                missedWrites("this node could not exchange writes with the others", Trust.CUT_OFF, nowNanos);
                if (view.reachable().size() == 1) {
                    loseData(nowNanos); // the nodes that had those writes are gone
                } else {
                    lacksData = true;
                }
            }
            case OwnershipEvent.Merged merged -> {
                returning.removeAll(merged.members());
                updateView(view.plan(), nowNanos);
            }
            case OwnershipEvent.Departing _ -> {
                becomeIncomplete(nowNanos);
                phase = new Phase.Departed();
                coverage = Coverage.nothing(self);
            }
            case OwnershipEvent.FeaturesReady _ -> {
                if (startup == Startup.FEATURES_LOADING) {
                    startup = Startup.FEATURES_READY;
                }
            }
            case OwnershipEvent.StoreUpdated updated -> {
                if (isUpdating(updated.id())) {
                    store = new Store.UpToDate();
                }
            }
            case OwnershipEvent.StoreUpdateFailed failed -> {
                if (isUpdating(failed.id())) {
                    store = new Store.Outdated(nowNanos + config.settle().toNanos());
                }
            }
            case OwnershipEvent.RingsAgreed agreed -> {
                if (isTransferring(agreed.id())) {
                    trust = trust == Trust.CUT_OFF ? Trust.UNCONFIRMED : trust;
                }
            }
            case OwnershipEvent.TransferIncomplete incomplete -> {
                if (isTransferring(incomplete.id())) {
                    lacksData = true;
                    becomeIncomplete(nowNanos);
                }
            }
            case OwnershipEvent.TransferFinished finished -> {
                if (isTransferring(finished.id())) {
                    finishTransfer(finished.sourceLostData(), nowNanos);
                }
            }
            case OwnershipEvent.Tick _ -> {} // Every step lets time pass.
        }
    }

    private boolean isUpdating(long id) {
        return store instanceof Store.Updating updating && updating.id() == id;
    }

    private boolean isTransferring(long id) {
        return phase instanceof Phase.Transferring transfer && transfer.id() == id;
    }

    /** Starts whatever the state now calls for. */
    private void proceed(long nowNanos) {
        if (phase instanceof Phase.Complete && store instanceof Store.UpToDate && !view.isJoining(self)) {
            ReplicaPlan advanced = agreement.advanced(view.plan(), members);
            if (!advanced.equals(view.plan())) {
                updateView(advanced, nowNanos);
            }
        }
        if (store instanceof Store.Outdated outdated && nowNanos - outdated.notBeforeNanos() >= 0) {
            store = new Store.Updating(++lastId);
            effects.add(new OwnershipEffect.UpdateStore(lastId, view));
        }
        if (!(store instanceof Store.UpToDate)) {
            return;
        }
        if (phase instanceof Phase.Incomplete incomplete && nowNanos - incomplete.notBeforeNanos() >= 0) {
            boolean sweep = trust == Trust.CUT_OFF || trust == Trust.UNCONFIRMED;
            if (sweep) {
                nextRetransferNanos = nowNanos + RETRANSFER_INTERVAL_MIN.toNanos();
            }
            phase = new Phase.Transferring(++lastId, view);
            Optional<Placement> held = sweep ? Optional.empty() : coverage.widestRing();
            effects.add(new OwnershipEffect.StartTransfer(lastId, view, sweep, held));
        } else if (phase instanceof Phase.Complete) {
            announce();
        }
    }

    // ------------------------------------------------------------ views

    private void updateView(ReplicaPlan ownPlan, long nowNanos) {
        ClusterView before = view;
        if (phase instanceof Phase.Complete) {
            losses.noteHandovers(before);
        }
        view = rings.next(
                before,
                members,
                agreement.adopted(ownPlan, members),
                returning.observe(before, members, nowNanos),
                nowNanos);
        if (!view.plan().equals(announcedPlan)) {
            announcedPlan = view.plan();
            effects.add(new OwnershipEffect.AnnouncePlan(announcedPlan));
        }
        long changeNanos = rings.nanosUntilChange(nowNanos);
        ringsChangeNanos =
                changeNanos == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(nowNanos + changeNanos);
        coverage = coverage.afterViewChange(before, view, rings.inUse(view, nowNanos));
        if (!view.writeRings().equals(before.writeRings()) && !receivesSameWrites(before)) {
            store = new Store.Outdated(nowNanos);
        }
        if (phase instanceof Phase.Transferring transfer ? !isSameLayout(transfer.view(), view) : mayOwnMore(before)) {
            becomeIncomplete(nowNanos);
        }
        if ((before.hasPlacementConflict() && !view.hasPlacementConflict())
                || view.plan().conflictsWith(before.plan(), view.reachable().size())) {
            missedWrites(
                    "members used different numbers of replicas",
                    trust == Trust.CUT_OFF ? trust : Trust.UNCONFIRMED,
                    nowNanos);
        }
        countLosses(before, nowNanos);
        detectHealing(before, nowNanos);
    }

    private static boolean isSameLayout(ClusterView one, ClusterView other) {
        return one.layout() == other.layout()
                && one.pending().equals(other.pending())
                && one.current().equals(other.current())
                && one.reachable().keySet().equals(other.reachable().keySet());
    }

    /** Returns true if the new rings give this node nothing more, and it still serves the old ones, as while another node joins. */
    private boolean receivesSameWrites(ClusterView before) {
        return !before.isAlone()
                && view.writeRings().containsAll(before.writeRings())
                && view.writeRings().stream()
                        .allMatch(ring -> before.writeRings().contains(ring)
                                || before.pending().includesShare(self, ring));
    }

    private boolean mayOwnMore(ClusterView before) {
        return view.pendingRing().contains(self) && !before.pending().includesShare(self, view.pending());
    }

    private void becomeIncomplete(long notBeforeNanos) {
        if (phase instanceof Phase.Transferring) {
            effects.add(new OwnershipEffect.CancelTransfer());
        }
        if (phase instanceof Phase.Transferring || phase instanceof Phase.Complete) {
            phase = new Phase.Incomplete(notBeforeNanos);
        }
    }

    private void countLosses(ClusterView before, long nowNanos) {
        if (losses.observe(before, view) >= ClusterView.HOMES) {
            loseData(nowNanos);
        } else if (phase instanceof Phase.Complete && view.isStable() && !view.hasJoiningMembers()) {
            losses.reset();
        }
    }

    /** Marks results as degraded for one default lease. By then heartbeats have restored every live instance. */
    private void loseData(long nowNanos) {
        dataLostUntilNanos = OptionalLong.of(nowNanos + leaseDefault.toNanos());
        losses.reset();
        effects.add(new OwnershipEffect.DataLost(leaseDefault));
    }

    private void detectHealing(ClusterView before, long nowNanos) {
        List<ClusterMember> back = members.stream()
                .filter(member -> ReturningMembers.isBack(member, before))
                .toList();
        healing |= !back.isEmpty();
        if (trust == Trust.SUSPECT_WHILE_ALONE && !view.isAlone()) {
            missedWrites("this node was paused or declared dead while it was alone", Trust.UNCONFIRMED, nowNanos);
        } else if (back.stream().anyMatch(member -> !before.knows(member.id()))) {
            missedWrites("a partition has healed", trust == Trust.CUT_OFF ? trust : Trust.UNCONFIRMED, nowNanos);
        }
        if (healing && view.isStable()) {
            healing = false;
            effects.add(new OwnershipEffect.PartitionHealed());
        }
    }

    // ------------------------------------------------------------ state transfer

    /** Gives up all coverage, because other nodes do not wait for one that does not respond. */
    private void missedWrites(String reason, Trust newTrust, long nowNanos) {
        if (view.isAlone()) {
            trust = Trust.SUSPECT_WHILE_ALONE;
            return;
        }
        trust = newTrust;
        coverage = Coverage.nothing(self);
        becomeIncomplete(nextRetransferNanos - nowNanos > 0 ? nextRetransferNanos : nowNanos);
        effects.add(new OwnershipEffect.MissedWrites(reason));
    }

    private void finishTransfer(boolean sourceLostData, long nowNanos) {
        // Members that were running saw the losses themselves.
        boolean lost = (sourceLostData && view.isJoining(self)) || (lacksData && LostMembers.areAllSourcesGone(view));
        if (lost && dataLostUntilNanos.isEmpty()) {
            loseData(nowNanos);
        }
        lacksData = false;
        losses.reset();
        coverage = coverage.afterTransfer(view);
        phase = new Phase.Complete();
        trust = trust == Trust.SUSPECT_WHILE_ALONE ? trust : Trust.CONFIRMED;
    }

    /** A node stays JOINING until it has its data and its features are ready, and FILLED until no member is JOINING. */
    private void announce() {
        ClusterMember me = view.reachable().get(self);
        if (me == null) {
            return;
        }
        if (me.stage() == NodeStage.JOINING && startup == Startup.FEATURES_READY) {
            startup = Startup.ANNOUNCED_FILLED;
            effects.add(new OwnershipEffect.Announce(NodeStage.FILLED));
        } else if (me.stage() == NodeStage.FILLED && startup != Startup.ANNOUNCED_READY && !view.hasJoiningMembers()) {
            startup = Startup.ANNOUNCED_READY;
            effects.add(new OwnershipEffect.Announce(NodeStage.READY));
        }
    }
}
