// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.history.Cause;
import io.tagbahn.history.History;
import io.tagbahn.history.Partition;
import io.tagbahn.history.Report;
import io.tagbahn.history.Restoration;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.ReplicaPlan;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.ring.Placement;
import io.tagbahn.server.sim.SwimCluster;
import io.tagbahn.server.store.LeaseTerms;
import io.tagbahn.server.store.SelfPreservationConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A seeded mix of faults under a {@link HistoryWorkload}.
 *
 * <p>Faults come in episodes. An episode kills, pauses or stalls at most two nodes, and may overlap with joins and
 * leaves. The next one begins as soon as all nodes have their data, often while previous rings are still in use.
 */
final class HistoryScenario {

    private static final int NODES = 5;
    private static final int NODES_MIN = 4;
    private static final int NODES_MAX = 7;
    private static final int EPISODES = 3;
    static final Duration TOMBSTONE = Duration.ofSeconds(20);
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(60);
    /** From the end of a partition: the merge of the member lists, the settle period and an anti-entropy round. */
    private static final Duration CONVERGENCE = Duration.ofSeconds(20);

    /** A node's watchdog reports a stall within this share of the peer timeout. */
    private static final Duration STALL_NOTICED =
            SimulatedCluster.CALL_TIMEOUT.multipliedBy(7).dividedBy(10);

    /** Small enough for the few leases of the workload. */
    private static final SelfPreservationConfig SELF_PRESERVATION = new SelfPreservationConfig(60, 6, 2);

    final SimulatedCluster cluster;
    final HistoryWorkload workload;
    final HistoryCauses causes;

    private final History history;
    private final SplittableRandom random;
    private final Set<SimulatedNode> leaving = new HashSet<>();
    /** The nodes that should be running once the episode has ended. */
    private int expected;

    private int nextNode;
    private int faultsPending;

    HistoryScenario(long seed, int replicas) {
        LeaseTerms defaults = NodeConfig.defaults().lease();
        this.cluster = new SimulatedCluster(
                seed,
                replicas,
                new LeaseTerms(
                        HistoryWorkload.LEASE,
                        defaults.leaseMin(),
                        defaults.leaseMax(),
                        TOMBSTONE,
                        defaults.operatorStatus(),
                        SelfPreservationConfig.DEFAULT));
        this.history = new History(cluster::nowNanos);
        this.workload = new HistoryWorkload(cluster, history);
        this.random = cluster.random.split();
        this.causes = new HistoryCauses(history, cluster);
        cluster.servicesNeedTokens = seed % 3 == 2;
        cluster.anonymous = Optional.of(Access.anonymousRule(List.of("*"))); // for DNS
        cluster.writerDelayNanosMax = SimulatedCluster.MILLI;
        cluster.members.weight(4);
        cluster.withServices = true;
        cluster.checkpoints.enable();
        cluster.loadNanosMax = 1_500 * SimulatedCluster.MILLI;
        cluster.selfPreservation = SELF_PRESERVATION;
        cluster.echoes = 0.02;
        cluster.echoAfterMax = TOMBSTONE.dividedBy(4);
    }

    /** Runs the random scenario of a seed. Half of the seeds use three replicas, and a third require tokens. */
    static Report random(long seed) {
        return afterEpisodes(seed).finish();
    }

    static HistoryScenario afterEpisodes(long seed) {
        return afterEpisodes(seed, 1);
    }

    /** Runs a multiple of the usual number of episodes. */
    static HistoryScenario afterEpisodes(long seed, int times) {
        HistoryScenario scenario = new HistoryScenario(seed, Math.min(3, 1 + (int) (seed % 4)));
        scenario.start();
        for (int i = 0; i < times * EPISODES; i++) {
            scenario.episode();
        }
        return scenario;
    }

    /** Starts the nodes a moment apart, and the workload. */
    void start() {
        join();
        awaitRecovery();
        if (cluster.servicesNeedTokens) {
            cluster.node("n0").tokens.replicate(List.of(HistoryClients.TOKEN.token()), cluster.deadline());
        }
        workload.start();
        while (expected < NODES) {
            cluster.run(upTo(1_500));
            join();
        }
        awaitRecovery();
    }

    Report finish() {
        workload.stopWriting();
        cluster.run(HistoryReads.WATCH_DELAY.plusSeconds(1));
        workload.reads.finishWatches();
        return history.check();
    }

    void episode() {
        cluster.run(upTo(random.nextBoolean() ? 1_000 : 7_000));
        if (random.nextInt(3) == 0) {
            skewClock();
        }
        if (random.nextInt(4) == 0) {
            fillDisk();
        }
        switch (random.nextInt(20)) {
            case 0, 1 -> partition();
            case 2, 7 -> restartAll();
            case 3 -> silenceServices();
            case 4, 5, 6 -> stutterAfterJoin();
            default -> mixedFaults();
        }
        awaitRecovery();
        cluster.fullDisks.clear();
    }

    /** Restarts each node with another number of replicas. Faults strike in between, and while the number changes. */
    void changeReplicas(int replicas) {
        history.event("ask for " + Placement.format(replicas) + " replicas");
        cluster.replicas = replicas;
        List<SimulatedNode> outdated = cluster.running();
        for (SimulatedNode node : outdated) {
            awaitRecovery();
            if (node.isRunning()) {
                stopAndRestart(node);
                if (node != outdated.get(outdated.size() - 1) && random.nextInt(3) == 0) {
                    after(upTo(2_000), this::killOrPause);
                }
            }
        }
        await("begin", () -> plans().anyMatch(plan -> plan.to() == replicas));
        after(upTo(500), this::killOrPause);
        awaitRecovery();
        await("end", () -> plans().allMatch(plan -> !plan.isChanging() && plan.to() == replicas));
    }

    private void stopAndRestart(SimulatedNode node) {
        if (random.nextBoolean()) {
            kill(node);
        } else {
            history.event("stop " + node.id);
            causes.leaves(node);
            cluster.leave(node.id);
            expected--;
            cluster.runUntil(() -> !node.isRunning(), RECOVERY_MAX);
        }
        cluster.run(upTo(2_000));
        restart(node);
    }

    /**
     * Restarts a node gracefully under heavy traffic. Another node hears late that the handover has begun, which delays it, and
     * keeps asking the leaving node until after it has stopped.
     */
    void restartWhileGossipIsLost(SimulatedNode node, SimulatedNode uninformed) {
        history.event("stop " + node.id);
        causes.leaves(node);
        cluster.members.network().cutDatagramsTo(SwimCluster.address(uninformed.number));
        node.cluster.decommission().beginLeaving();
        workload.burst(Duration.ofMillis(300));
        cluster.members.network().heal();
        cluster.runUntil(() -> !uninformed.cluster.view().pendingRing().contains(node.id), RECOVERY_MAX);

        cluster.members.network().cutDatagramsTo(SwimCluster.address(uninformed.number));
        cluster.leave(node.id);
        expected--;
        while (node.isRunning()) {
            workload.burst(Duration.ofMillis(200));
        }
        workload.burst(Duration.ofMillis(100));
        cluster.members.network().heal();

        restart(node);
        awaitRecovery();
    }

    private Stream<ReplicaPlan> plans() {
        return cluster.running().stream().map(node -> node.cluster.view().plan());
    }

    private void await(String step, BooleanSupplier condition) {
        if (!cluster.runUntil(condition, RECOVERY_MAX)) {
            throw new AssertionError(cluster.members.seedText() + ": the change of replicas did not " + step);
        }
    }

    private void killOrPause() {
        if (random.nextInt(3) == 0) {
            pause();
        } else {
            SimulatedNode node = anyNode();
            kill(node);
            after(upTo(3_000), () -> restart(node));
        }
    }

    private void mixedFaults() {
        int spreadMillis = List.of(1, 1, 500, 4_000).get(random.nextInt(4));
        for (int i = Math.min(2, random.nextInt(4)); i > 0; i--) {
            List<Runnable> faults = List.of(this::pause, this::stallThread, this::killAndRestart, this::killAndRestart);
            after(upTo(spreadMillis), faults.get(random.nextInt(faults.size())));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            after(upTo(4_000), random.nextBoolean() ? this::join : this::leave);
        }
    }

    private void after(Duration delay, Runnable fault) {
        faultsPending++;
        cluster.at(delay, () -> {
            faultsPending--;
            fault.run();
        });
    }

    private Duration upTo(int millis) {
        return Duration.ofMillis(random.nextInt(millis));
    }

    private SimulatedNode anyNode() {
        List<SimulatedNode> nodes = cluster.running();
        return nodes.get(random.nextInt(nodes.size()));
    }

    /** Runs until every expected node is ready and has the data for the same ring. Old rings may still be in use. */
    void awaitRecovery() {
        if (!cluster.runUntil(this::hasRecovered, RECOVERY_MAX)) {
            throw new AssertionError(
                    cluster.members.seedText() + ": the cluster did not recover within " + RECOVERY_MAX);
        }
    }

    private boolean hasRecovered() {
        List<SimulatedNode> running = cluster.running();
        return faultsPending == 0
                && running.size() == expected
                && running.stream().allMatch(node -> {
                    ClusterView view = node.cluster.view();
                    return view.reachable().size() == expected
                            && view.currentRing().size() == expected
                            && node.cluster.ownership().isBootstrapped()
                            && !node.cluster.ownership().isRestoring();
                });
    }

    // ------------------------------------------------------------ faults

    void join() {
        if (expected < NODES_MAX) {
            history.event("start n" + nextNode);
            causes.startsOrStops("n" + nextNode);
            cluster.start(nextNode++);
            expected++;
        }
    }

    void leave() {
        SimulatedNode node = anyNode();
        if (expected > NODES_MIN
                && cluster.running().size() > NODES_MIN
                && node.cluster.isReady()
                && leaving.add(node)) {
            history.event("leave " + node.id);
            causes.leaves(node);
            cluster.leave(node.id);
            expected--;
        }
    }

    void kill(SimulatedNode node) {
        history.event("kill " + node.id);
        causes.fails(node.id, Duration.ZERO);
        cluster.kill(node.id);
        expected--;
    }

    void restart(SimulatedNode node) {
        history.event("restart " + node.id);
        causes.startsOrStops(node.id);
        cluster.start(node.number);
        expected++;
    }

    private void killAndRestart() {
        SimulatedNode node = anyNode();
        if (leaving.contains(node)) {
            return;
        }
        if (random.nextInt(4) == 0) {
            history.event("power off " + node.id);
            causes.fails(node.id, Duration.ZERO);
            cluster.crash(node.id);
            expected--;
        } else {
            kill(node);
        }
        if (expected >= NODES_MIN && random.nextInt(3) == 0) {
            return;
        }
        boolean wiped = random.nextInt(3) == 0;
        after(upTo(random.nextInt(8) == 0 ? 30_000 : 5_000), () -> {
            if (wiped) {
                history.event("erase the disk of " + node.id);
                cluster.disks.remove(node.id);
                cluster.voterStores.remove(node.id);
                cluster.ontologyFiles.remove(node.id);
                cluster.leaseEvents.remove(node.id);
                cluster.checkpoints.erase(node.id);
                cluster.members.disk(node.number).wipe();
            }
            restart(node);
        });
    }

    private void pause() {
        SimulatedNode node = anyNode();
        Duration length = upTo(random.nextBoolean() ? 600 : 8_000);
        history.event("pause " + node.id + " for " + length.toMillis() + " ms");
        node.process.pause(length);
        causes.fails(node.id, length);
        // A resumed node needs a moment to notice the pause.
        after(length.plusSeconds(1), () -> {});
    }

    /** Stops one thread of a node, while its other threads go on. */
    private void stallThread() {
        SimulatedNode node = anyNode();
        SimulatedThreads.Job[] jobs = SimulatedThreads.Job.values();
        SimulatedThreads.Job job = jobs[random.nextInt(jobs.length)];
        Duration length = upTo(random.nextBoolean() ? 600 : 12_000);
        history.event("stall the thread " + job + " of " + node.id + " for " + length.toMillis() + " ms");
        node.threads.stall(job, length);
        causes.fails(node.id, length);
        if (job.isWatched() && length.compareTo(STALL_NOTICED) > 0) {
            node.later(STALL_NOTICED, () -> node.cluster.ownership().stalled(job.name()));
            node.later(length, () -> node.cluster.ownership().recovered(job.name()));
        }
        after(length.plusSeconds(1), () -> {});
    }

    /** Pauses an old node again and again, as an overloaded machine does, once a new node has taken over some of its records. */
    void stutterAfterJoin() {
        SimulatedNode node = anyNode();
        join();
        awaitRecovery();
        cluster.run(upTo(4_000).plusSeconds(4));
        history.event("let " + node.id + " stutter");
        for (int i = 0; i < 15; i++) {
            Duration length = upTo(400).plusMillis(300);
            causes.fails(node.id, length);
            node.process.pause(length);
            cluster.run(length.plus(upTo(random.nextBoolean() ? 10 : 200)).plusMillis(1));
        }
        history.event(node.id + " no longer stutters");
        cluster.run(Duration.ofSeconds(1));
    }

    /** Starts self-preservation, and ends it. */
    private void silenceServices() {
        history.event("stop all heartbeats");
        workload.renewing(false);
        Cause silence = history.cause(Cause.Effect.DEAD_INSTANCES);
        cluster.run(upTo(10_000).plusSeconds(10));
        history.event("resume the heartbeats");
        workload.renewing(true);
        silence.ended(HistoryWorkload.LEASE);
    }

    void partition() {
        List<String> side = new ArrayList<>();
        for (SimulatedNode node : cluster.running()) {
            if (random.nextBoolean()) {
                side.add(node.id);
                cluster.members.network().side(SwimCluster.address(node.number), 1);
            }
        }
        Partition partition = history.partition(side + " from the rest");
        Cause cause = causes.wholeCluster();
        cluster.run(upTo(15_000));
        cluster.members.network().heal();
        partition.healed(CONVERGENCE);
        cause.ended(CONVERGENCE);
        cluster.run(CONVERGENCE);
    }

    /**
     * Cuts the power of all nodes, whose checkpoints have different ages, and starts them in any order. The checker is told of
     * no loss: whatever the checkpoints lack or wrongly hold must be marked.
     */
    void restartAll() {
        for (SimulatedNode node : cluster.running()) {
            if (random.nextBoolean()) {
                after(upTo(12_000), () -> {
                    history.event("the checkpoint of " + node.id + " stops advancing");
                    cluster.checkpoints.freeze(node.id);
                });
            }
        }
        awaitRecovery();
        cluster.run(upTo(2_000));
        Restoration restoration = history.restoration();
        Cause recovery = causes.wholeCluster();
        powerCut();
        if (random.nextInt(4) == 0) {
            cluster.run(upTo(8_000));
            powerCut();
        }
        // A message that is delivered again restarts the lease.
        Duration lastLease = HistoryWorkload.LEASE.plus(cluster.echoAfterMax).plusSeconds(2);
        restoration.ended(lastLease);
        recovery.ended(lastLease);
        cluster.run(CONVERGENCE);
    }

    private void powerCut() {
        List<SimulatedNode> all = cluster.running();
        all.forEach(this::kill);
        int spreadMillis = List.of(1, 2_000, 15_000, 150_000).get(random.nextInt(4));
        for (SimulatedNode node : all) {
            if (random.nextInt(8) == 0) {
                history.event("damage the checkpoint of " + node.id);
                cluster.checkpoints.damage(node.id);
            }
            after(upTo(spreadMillis), () -> restart(node));
        }
        cluster.runUntil(() -> faultsPending == 0, Duration.ofMillis(spreadMillis));
        awaitRecovery();
    }

    private void skewClock() {
        SimulatedNode node = anyNode();
        Duration skew = Duration.ofSeconds(random.nextLong(-1, 2) * random.nextInt(random.nextBoolean() ? 5 : 3_600));
        history.event("set the clock of " + node.id + " to " + skew.toSeconds() + " s ahead");
        cluster.clockSkews.put(node.id, skew);
    }

    private void fillDisk() {
        SimulatedNode node = anyNode();
        history.event("fill the disk of " + node.id);
        cluster.fullDisks.add(node.id);
    }
}
