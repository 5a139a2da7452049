// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.history.History;
import io.tagbahn.history.Report;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.health.probe.Prober;
import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Seeded restarts of a whole cluster under a {@link DurableWorkload}.
 *
 * <p>In each episode some nodes stop early and miss writes, and then the others stop too. Random groups of them start and
 * stop again, and new nodes may join such a group, before all are back. Unlike {@link HistoryScenario}, this tells the
 * checker of no partition and no loss, so every result that is not marked as incomplete must be right.
 */
final class RestartScenario {
    private static final int EPISODES = 2;
    private static final List<Integer> SIZES = List.of(1, 2, 3, 3, 3, 4, 5, 5);
    private static final int NODES_MAX = 5;
    /** Longer than a node waits for other members before it starts alone. */
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(90);

    private final SimulatedCluster cluster;
    private final History history;
    private final DurableWorkload workload;
    private final SplittableRandom random;
    /** The nodes that run or are starting. */
    private final Set<Integer> up = new TreeSet<>();

    private int size;

    private RestartScenario(long seed) {
        this.cluster = new SimulatedCluster(seed, seed % 4 == 0 ? 2 : 3);
        this.history = new History(cluster::nowNanos);
        this.workload = new DurableWorkload(cluster, history);
        this.random = cluster.random.split();
        this.size = SIZES.get(random.nextInt(SIZES.size()));
        cluster.prober = (node, instance) -> Prober.off().probe(instance);
        cluster.writerDelayNanosMax = SimulatedCluster.MILLI;
    }

    static Report random(long seed) {
        return new RestartScenario(seed).run();
    }

    private Report run() {
        cluster.startAll(size);
        IntStream.range(0, size).forEach(up::add);
        workload.start();
        serve();
        for (int i = 0; i < EPISODES; i++) {
            episode();
        }
        return history.check();
    }

    private void episode() {
        if (random.nextInt(3) == 0) {
            int node = random.nextInt(size);
            Duration skew = Duration.ofSeconds(random.nextInt(-60, 60));
            history.event("set the clock of n" + node + " to " + skew.toSeconds() + " s ahead");
            cluster.clockSkews.put(SwimCluster.id(node), skew);
        }
        if (size > 1 && random.nextInt(4) > 0) {
            stop(some(up, 1 + random.nextInt(size / 2)));
            serve();
        }
        stop(some(up, up.size()));
        for (int groups = random.nextInt(3); groups > 0; groups--) {
            start(some(down(), 1 + random.nextInt(size)));
            serve();
            if (size + 2 <= NODES_MAX && random.nextInt(3) == 0) {
                history.event("two new nodes join");
                size += 2;
                start(List.of(size - 2, size - 1));
                serve();
            }
            if (random.nextBoolean()) {
                stop(some(up, up.size()));
            }
        }
        start(some(down(), size));
        serve();
    }

    private List<Integer> down() {
        return IntStream.range(0, size)
                .filter(node -> !up.contains(node))
                .boxed()
                .toList();
    }

    /** Returns up to this many of the nodes, in random order. */
    private List<Integer> some(Collection<Integer> nodes, int count) {
        List<Integer> left = new ArrayList<>(nodes);
        List<Integer> chosen = new ArrayList<>();
        while (chosen.size() < count && !left.isEmpty()) {
            chosen.add(left.remove(/* index */ random.nextInt(left.size())));
        }
        return chosen;
    }

    /** Returns the longest time between two starts or stops of a group, in milliseconds. */
    private int spreadMillis() {
        return List.of(1, 1, 100, 1_500).get(random.nextInt(4));
    }

    private void start(List<Integer> nodes) {
        workload.majorityUp(false);
        int spreadMillis = spreadMillis();
        for (int node : nodes) {
            history.event("start n" + node);
            cluster.start(node, IntStream.range(0, size).toArray());
            up.add(node);
            cluster.run(Duration.ofMillis(random.nextInt(spreadMillis)));
        }
    }

    private void stop(List<Integer> nodes) {
        workload.majorityUp(false);
        int spreadMillis = spreadMillis();
        boolean graceful = random.nextInt(3) == 0;
        for (int node : nodes) {
            history.event((graceful ? "shut down n" : "kill n") + node);
            if (graceful) {
                cluster.leave(SwimCluster.id(node));
            } else {
                cluster.kill(SwimCluster.id(node));
            }
            up.remove(node);
            cluster.run(Duration.ofMillis(random.nextInt(spreadMillis)));
        }
        await(() -> cluster.members.running().size() == up.size(), "stop");
    }

    /** Waits until the running nodes have met, and lets them serve requests for a while. */
    private void serve() {
        await(this::haveMet, "meet");
        CompletableFuture<?> export = cluster.running()
                .get(0)
                .cluster
                .persistentRegistrations(Namespace.DEFAULT, Optional.empty(), cluster.deadline())
                .toCompletableFuture();
        await(export::isDone, "answer an export");
        if (up.size() == size && export.isCompletedExceptionally()) {
            throw new AssertionError(cluster.members.seedText() + ": all nodes are up, but find no majority");
        }
        // After a graceful shutdown, half of the nodes are not enough: the last ones may have gone on alone.
        workload.majorityUp(2 * up.size() > size && !export.isCompletedExceptionally());
        cluster.run(Duration.ofMillis(random.nextInt(500, 4_000)));
    }

    private boolean haveMet() {
        List<SimulatedNode> running = cluster.running();
        return running.size() == up.size()
                && running.stream()
                        .allMatch(node -> node.cluster.view().reachable().size() == up.size()
                                && node.cluster.view().currentRing().size() == up.size()
                                && !node.cluster.view().hasJoiningMembers()
                                && node.cluster.ownership().isBootstrapped());
    }

    private void await(BooleanSupplier condition, String what) {
        if (!cluster.runUntil(condition, RECOVERY_MAX)) {
            throw new AssertionError(
                    cluster.members.seedText() + ": the nodes did not " + what + " within " + RECOVERY_MAX);
        }
    }
}
