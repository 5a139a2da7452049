// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Isolation;
import io.tagbahn.server.cluster.view.LinkReport;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.cluster.view.Quorum;
import io.tagbahn.server.cluster.view.ReplicaPlan;
import io.tagbahn.server.protocol.RecoveryStatus;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.ring.Placement;
import io.tagbahn.server.ring.RingMember;
import io.tagbahn.text.Plural;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's view of the cluster, and the entries for which it has complete data. It drives the {@link
 * OwnershipMachine} on the scheduler and carries out its effects. Any thread may read.
 */
public final class Ownership {

    /** How often a bootstrapped node polls its readiness conditions. */
    private static final Duration READINESS_POLL = Duration.ofMillis(20);

    private static final Duration JOINING_RETRY_AFTER = Duration.ofMillis(250);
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
    private final Coverage nothing;
    private final Voters voters;
    private final CatchUpTracker freshness;
    private final LeaseRecovery recovery;
    private final DroppedCopies droppedCopies = new DroppedCopies(ClusterView.HOMES);
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private Runnable partitionHealedListener = () -> {};
    private BiConsumer<ClusterView, ClusterView> viewListener = (before, after) -> {};
    private volatile BooleanSupplier caughtUp = () -> true;
    private volatile @Nullable Driver running;
    private volatile OwnershipState state;
    private volatile boolean closed;
    private volatile boolean missingWrites;
    private volatile Isolation isolation = Isolation.NONE;
    private volatile OptionalLong lastWithdrawalNanos = OptionalLong.empty();

    /** Whether requests from before the end of a pause may still be in {@link CatchUpTracker#hold}. */
    private volatile boolean backlogHeld;

    public Ownership(
            String self,
            Membership membership,
            ClusterConfig config,
            LocalStore local,
            VoterStore voterStore,
            Scheduler timer,
            LongSupplier ticker) {
        this.self = self;
        this.membership = membership;
        this.config = config;
        this.local = local;
        this.timer = timer;
        this.ticker = ticker;
        this.nothing = Coverage.nothing(self);
        this.recovery = new LeaseRecovery(local, () -> caughtUp.getAsBoolean(), ticker);
        this.state = newMachine().state();
        this.voters = new Voters(state.view(), config, voterStore, timer, ticker);
        this.freshness = new CatchUpTracker(this, config.peerTimeout(), timer, ticker);
        local.onRejection(droppedCopies::rejected);
        local.memory().restoresWhen(recovery::isIncomplete);
        local.memory().inheritsWhen(() -> !state.bootstrapped() && !state.view().isJoining(self));
    }

    private List<ClusterMember> members() {
        return LinkReport.applyWithdrawals(self, membership.members());
    }

    private OwnershipMachine newMachine() {
        return new OwnershipMachine(self, members(), config, local.leaseDefault(), ticker.getAsLong());
    }

    /**
     * Sets the listener that runs when a partition has healed and the ring is stable again. Call before {@link #start}.
     * The listener must not block.
     */
    public void onPartitionHealed(Runnable listener) {
        partitionHealedListener = listener;
    }

    /** Sets the listener that gets each previous and new view. Call before {@link #start}. It must not block. */
    public void onViewChanged(BiConsumer<ClusterView, ClusterView> listener) {
        viewListener = listener;
    }

    /** Sets the condition that this node has caught up with a majority since it started. It must not take a lock. */
    public void caughtUpWhen(BooleanSupplier condition) {
        caughtUp = condition;
    }

    /**
     * Starts following the membership. The node stays JOINING until it is bootstrapped and the readiness condition
     * holds.
     */
    public void start(ClusterContext context, StateTransfer transfers, BooleanSupplier readiness) {
        Replicas peers = context.peers();
        recovery.start(context, readiness);
        Driver driver =
                new Driver(newMachine(), context, transfers, () -> readiness.getAsBoolean() && !recovery.isStarting());
        freshness.tick(ticker.getAsLong()); // the time before the start is no pause of the machine
        running = driver;
        voters.start(peers);
        membership.onChange(driver::membersChanged);
        membership.onDeclaredDead(() -> driver.post(new OwnershipEvent.DeclaredDead()));
        driver.step(new OwnershipEvent.MembersChanged(members()));
    }

    /** Completes once this node has its data or knows other nodes. Until then, no node can give it a complete result. */
    public CompletableFuture<Void> started() {
        return started;
    }

    /** Gives up all coverage before it returns, so that reads go to other owners while this node stops. */
    void depart() {
        Driver driver = running;
        if (driver != null) {
            driver.step(new OwnershipEvent.Departing());
        }
    }

    /**
     * Reports that a thread on which the data depends makes no progress. Until {@link #recovered} is called with the same
     * name, this node is not ready, refuses requests, and tells other nodes that its data is incomplete. Never blocks.
     */
    public void stalled(String thread) {
        freshness.stalled(thread);
    }

    /** Ends a {@linkplain #stalled stall}. The node then catches up, as after a pause. Never blocks. */
    public void recovered(String thread) {
        timer.execute(() -> {
            Driver driver = running;
            if (driver != null) {
                driver.step(new OwnershipEvent.Paused("thread " + thread + " had stalled"));
            }
            freshness.recovered(thread);
        });
    }

    /** Ends a withdrawal, if there is one, and catches up with the other nodes. Call on the scheduler. */
    void rejoin() {
        Objects.requireNonNull(running).step(new OwnershipEvent.Rejoined());
        freshness.rejoin();
    }

    void setMissingWrites(boolean missing) {
        missingWrites = missing;
    }

    /** Returns true while this node serves although it cannot exchange writes with another. Its data is incomplete meanwhile. */
    public boolean isMissingWrites() {
        return missingWrites;
    }

    void setIsolation(Isolation latest) {
        isolation = latest;
    }

    public Isolation isolation() {
        return isolation;
    }

    /** Returns true if this node has joined, and has finished a state transfer since it was last paused or cut off. */
    boolean hasCopiedData() {
        return !view().isJoining(self) && !state.coverage().rings().isEmpty();
    }

    public ClusterView view() {
        return state.view();
    }

    public Voters voters() {
        return voters;
    }

    public CatchUpTracker freshness() {
        return freshness;
    }

    public Quorum quorum() {
        return voters.quorum();
    }

    /**
     * Returns true if this node's persistent registrations and status overrides may be outdated, because it has not met a
     * majority since it started. A cluster that has only leases does not depend on a majority.
     */
    public boolean isStale() {
        return !caughtUp.getAsBoolean() && local.hasDurableState();
    }

    public Coverage coverage() {
        return coverage(current());
    }

    private Coverage coverage(OwnershipState now) {
        return now.dataLost() || missingWrites || recovery.isIncomplete() || droppedCopies.isLacking() || isStale()
                ? nothing
                : now.coverage();
    }

    /** After a pause, requests that waited in sockets may be served before the machine's next step notices it. */
    private OwnershipState current() {
        // In this order, because a step publishes its state before it ends the pause.
        return freshness.mayMissWrites() ? state.interrupted() : state;
    }

    /** Returns the status that this node attaches to every response. */
    public ReplicaStatus status() {
        OwnershipState now = current();
        return status(now, coverage(now));
    }

    /** Returns the status for the response to {@code hello}. */
    public ReplicaStatus fullStatus() {
        ReplicaStatus status = status();
        Driver driver = running;
        return status.withMerging(driver != null && driver.merge.isSending())
                .withRecovery(new RecoveryStatus(
                        status.recovery().leftMillis(),
                        local.restored().own(),
                        status.recovery().reached()));
    }

    /** Returns the status for the response to a read of one namespace. */
    public ReplicaStatus status(Namespace namespace) {
        return narrowed(status(), namespace);
    }

    private ReplicaStatus narrowed(ReplicaStatus status, Namespace namespace) {
        return status.selfPreserving() ? status.withSelfPreserving(local.isExpiryPaused(namespace)) : status;
    }

    private ReplicaStatus status(OwnershipState now, Coverage coverage) {
        return new ReplicaStatus(
                        now.view().hash(),
                        now.bootstrapped() && !recovery.isStarting() && !droppedCopies.isLacking() && !isStale(),
                        local.isExpiryPaused(),
                        coverage.hashes(),
                        OptionalLong.of(now.view().layout()),
                        recovery.status())
                .withFull(local.memory().full());
    }

    /** Returns true if this node is on the current ring, so that other nodes read from it. */
    public boolean isReady() {
        ClusterView view = view();
        return view.currentRing().contains(self) && !view.isJoining(self);
    }

    /** Returns true if state transfer has finished. The store may still have dropped copies for lack of capacity. */
    public boolean isBootstrapped() {
        return state.bootstrapped();
    }

    /** Returns true if data may be missing from the whole cluster, not only from this node. */
    public boolean isDegraded() {
        return state.dataLost() || recovery.isIncomplete();
    }

    /**
     * Like {@link #isDegraded}, and also true for one default lease after a restart that had no checkpoint to begin with. Lookups are
     * not marked in that case, but nothing that relies on the absence of instances is safe.
     */
    public boolean mayLackLeases() {
        return isDegraded() || recovery.hasForgottenLeases();
    }

    /** Returns true until this node has restored or discarded the checkpoint of its last run. */
    public boolean isRestoring() {
        return recovery.isStarting();
    }

    /** Returns true while results are incomplete, because they come from checkpoints that may lack the latest writes. */
    public boolean isRecovering() {
        return recovery.isIncomplete();
    }

    /** Returns when another member last left the ring because it withdrew. */
    public OptionalLong lastWithdrawalNanos() {
        return lastWithdrawalNanos;
    }

    /** Returns true for one default lease after too many nodes were lost at once. */
    public boolean hasLostData() {
        return state.dataLost();
    }

    /** Returns true if this node may lack most services, rather than only the latest registrations. */
    public boolean mayLackServices() {
        return isStale()
                || recovery.isRecoveringWithoutCheckpoint()
                || (isRecovering() && quorum().absent().size() >= ClusterView.HOMES);
    }

    /**
     * Returns a member's status as the copies that follow the whole registry take it. After a restart no node has more to offer,
     * so they load what there is. Whoever answers from such a copy must account for {@link #isDegraded} and {@link #isStale}.
     */
    public ReplicaStatus asBestKnown(ReplicaStatus member) {
        boolean lacksMajority = isStale() && isBootstrapped() && !isRestoring() && !quorum().isReachable();
        return lacksMajority || (member.bootstrapped() && member.recovery().isRecovering())
                ? new ReplicaStatus(
                        member.ring(),
                        true,
                        member.selfPreserving(),
                        List.of(member.ring()),
                        member.layout(),
                        member.recovery())
                : member;
    }

    /** Returns true if this is the only node of its cluster, and it has every registration. */
    boolean hasEverything() {
        return view().reachable().size() == 1
                && quorum().isOnly(self)
                && status().completeRings().contains(view().hash());
    }

    /**
     * Returns true if this node was paused or declared dead, and has not yet confirmed that the others see its rings.
     * Until then it may not know all the owners of a write.
     */
    public boolean isCutOff() {
        return current().cutOff();
    }

    /**
     * Returns true from the end of a pause until the backlog has been read. Requests that waited in a socket look fresh,
     * although their callers may have given up and made newer changes, so those without a version must be refused.
     */
    public boolean isResuming() {
        return current().resuming() || backlogHeld;
    }

    /** Returns the error for a write that is refused while this node is resuming or cut off. */
    public static NotReady refusalAfterPause() {
        return new NotReady(
                "this node was paused or cut off a moment ago, so the request may be outdated; retry it",
                Optional.of(OwnershipMachine.BACKLOG));
    }

    /** Returns the error for a write that is refused because this node may not know all members yet. */
    public static NotReady refusalWhileJoining() {
        return new NotReady(
                "this node is still joining its cluster; retry later or on another node",
                Optional.of(JOINING_RETRY_AFTER));
    }

    /** Returns the scope of a scan that begins now. Data that state transfer adds later may be missing from it. */
    public ScanScope scanScope(Namespace namespace) {
        OwnershipState now = current();
        Coverage coverage = coverage(now);
        boolean settled =
                now.bootstrapped() && now.storeUpToDate() && now.view().isStable();
        // If the result is degraded anyway, as much as possible is better than nothing.
        boolean degraded = coverage.rings().isEmpty() || ReturningMembers.areSoleOwners(now.view());
        Predicate<String> reportable =
                settled ? entry -> true : degraded ? now.view()::ownsForWrites : coverage::covers;
        return new ScanScope(narrowed(status(now, coverage), namespace), coverage, reportable);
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

    boolean isClosed() {
        return closed;
    }

    /** Ends the periodic work, and suppresses warnings about work that fails because the node is stopping. */
    public void close() {
        closed = true;
        voters.close();
    }

    /** Feeds the machine, publishes its state and carries out its effects. */
    private final class Driver {
        private final OwnershipMachine machine;
        private final Replicas peers;
        private final PartitionMerge merge;
        private final StateTransfer transfers;
        private final BooleanSupplier readiness;
        private final AtomicBoolean updateScheduled = new AtomicBoolean();
        private volatile long nextUpdateNanos = ticker.getAsLong();
        private Scheduler.@Nullable Scheduled tick;
        private StateTransfer.@Nullable Run transfer;

        Driver(OwnershipMachine machine, ClusterContext context, StateTransfer transfers, BooleanSupplier readiness) {
            this.machine = machine;
            this.peers = context.peers();
            this.merge = new PartitionMerge(context, merged -> step(new OwnershipEvent.Merged(merged)));
            this.transfers = transfers;
            this.readiness = readiness;
        }

        /** Coalesces changes, so that fifty simultaneous joins cause few updates. A single change is applied at once. */
        void membersChanged() {
            if (updateScheduled.compareAndSet(false, true)) {
                timer.after(Duration.ofNanos(Math.max(0, nextUpdateNanos - ticker.getAsLong())), () -> {
                    updateScheduled.set(false);
                    nextUpdateNanos = ticker.getAsLong() + UPDATE_INTERVAL_MIN.toNanos();
                    step(new OwnershipEvent.MembersChanged(members()));
                });
            }
        }

        /** Queues an event. The membership and the store report on threads that must not be held up. */
        void post(OwnershipEvent event) {
            timer.execute(() -> step(event));
        }

        synchronized void step(OwnershipEvent event) {
            ClusterView before = view();
            long nowNanos = ticker.getAsLong();
            List<OwnershipEffect> effects = new ArrayList<>();
            freshness
                    .pauseBefore(nowNanos)
                    .ifPresent(pause -> effects.addAll(machine.step(
                            new OwnershipEvent.Paused("this process was paused for " + pause.toMillis() + " ms"),
                            nowNanos)));
            effects.addAll(machine.step(event, nowNanos));
            state = machine.state();
            backlogHeld = state.resuming() || (backlogHeld && freshness.hasHeldRequests());
            freshness.tick(nowNanos);
            if (view() != before) {
                viewChanged(before, view());
            }
            if ((isBootstrapped() && !recovery.isStarting()) || !view().isAlone()) {
                started.complete(null);
            }
            effects.forEach(this::carryOut);
            if (tick != null) {
                tick.cancel();
            }
            Duration delay = machine.untilNextTick(freshness.tickInterval());
            if (machine.awaitsFeatures() && readiness.getAsBoolean()) {
                step(new OwnershipEvent.FeaturesReady());
            } else {
                boolean poll = machine.awaitsFeatures() && READINESS_POLL.compareTo(delay) < 0;
                tick = timer.after(poll ? READINESS_POLL : delay, () -> step(new OwnershipEvent.Tick()));
            }
        }

        private void viewChanged(ClusterView before, ClusterView view) {
            if (before.all().stream().anyMatch(member -> member.isServing() && view.hasWithdrawn(member.id()))) {
                lastWithdrawalNanos = OptionalLong.of(ticker.getAsLong());
            }
            recovery.viewChanged(before, view);
            peers.keepOnly(view.reachable());
            voters.viewChanged(view);
            merge.viewChanged(view);
            viewListener.accept(before, view);
            droppedCopies.keepOnly(others(view));
            if (!view.pendingRing().equals(before.pendingRing())) {
                log.info(
                        "the ring has {}: {}",
                        Plural.of(view.pendingRing().size(), "member"),
                        view.pendingRing().members().stream()
                                .map(RingMember::id)
                                .toList());
            }
        }

        private void carryOut(OwnershipEffect effect) {
            switch (effect) {
                case OwnershipEffect.UpdateStore update -> updateStore(update.id(), update.view());
                case OwnershipEffect.MissedWrites missed -> {
                    log.warn("{}; restarting state transfer", missed.reason());
                }
                case OwnershipEffect.StartTransfer start ->
                    transfer = transfers.start(start, this::post, recovery::heard);
                case OwnershipEffect.CancelTransfer _ -> {
                    if (transfer != null) {
                        transfer.cancel();
                    }
                }
                case OwnershipEffect.Announce announce -> {
                    if (announce.stage() == NodeStage.FILLED) {
                        log.info("this node has the data it owns");
                    }
                    timer.execute(() -> membership.announce(announce.stage()));
                }
                case OwnershipEffect.AnnouncePlan announce -> {
                    logPlan(announce.plan());
                    timer.execute(() -> membership.announce(announce.plan()));
                }
                case OwnershipEffect.PartitionHealed _ -> partitionHealedListener.run();
                case OwnershipEffect.DataLost lost -> {
                    log.warn(
                            "too many nodes were lost at once; results are marked degraded for {} s",
                            lost.degradedFor().toSeconds());
                }
            }
        }

        private void logPlan(ReplicaPlan plan) {
            String to = Placement.format(plan.to());
            if (plan.isChanging()) {
                log.info(
                        "the number of replicas is changing from {} to {}{}",
                        Placement.format(plan.from()),
                        to,
                        plan.prepared() ? "; this node is prepared" : "");
            } else if (plan.to() == config.replicas()) {
                log.info("the number of replicas is {}", to);
            } else {
                log.warn(
                        "cluster.replicas is {} on this node; the cluster uses {} until every member asks for the same number",
                        Placement.format(config.replicas()),
                        to);
            }
        }

        private void updateStore(long id, ClusterView view) {
            long deadlineNanos = ticker.getAsLong() + WALK_DEADLINE.toNanos();
            local.write(deadlineNanos, (store, now) -> {
                        if (view.isAlone() || view.ownsAllForWrites()) {
                            store.ownAll(!view.isAlone());
                        } else {
                            store.own(view::ownsForWrites, true);
                        }
                        store.persistent()
                                .homeOf(instance -> view.homes(instance).contains(self));
                        return null;
                    })
                    .thenCompose(done -> local.walk(deadlineNanos, (store, bucket, now) -> {
                        store.persistent().project(bucket, now);
                        store.releasePosted(bucket, now);
                    }))
                    .whenComplete((done, error) -> {
                        if (error == null) {
                            post(new OwnershipEvent.StoreUpdated(id));
                        } else if (!closed) {
                            log.warn(
                                    "could not apply an ownership change; will retry: {}",
                                    Futures.cause(error).getMessage());
                            post(new OwnershipEvent.StoreUpdateFailed(id));
                        }
                    });
        }
    }
}
