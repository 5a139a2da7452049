// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.bench.paired.Spread;
import io.tagbahn.bench.process.Launcher;
import io.tagbahn.bench.process.LocalCluster;
import io.tagbahn.bench.process.NodeProcess;
import io.tagbahn.bench.process.ProcessUsage;
import io.tagbahn.bench.process.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Kills a single node again and again under one fleet, and measures how long it takes until every watch is complete. */
final class FleetRestarts {

    private static final Duration RETURN_MAX = Duration.ofSeconds(90);

    /** Longer than a change takes to reach the checkpoint. */
    private static final Duration SETTLE = Duration.ofSeconds(8);

    /**
     * How long a node runs after a start from its checkpoint. By then, leases without a heartbeat have expired, and all watches
     * have unmarked results. Otherwise the next node would have less to do, because its marked results would be no news.
     */
    private static final Duration RECOVERY = Duration.ofSeconds(42);

    /** The earlier build starts from the checkpoint too, so both builds must be able to read it. */
    private enum Restart {
        EARLIER("earlier build"),
        EMPTY("empty directory"),
        CHECKPOINT("checkpoint");

        private final String label;

        Restart(String label) {
            this.label = label;
        }
    }

    /** The time from the kill until every watch is complete, and the new process's CPU time until then. */
    private record Cost(double seconds, double cpuSeconds) {}

    private final LocalCluster cluster;
    private final NodeProcess node;
    private final Fleet fleet;
    private final Launcher launcher;
    private final Optional<Launcher> earlier;
    private final Map<Restart, List<Cost>> costs = new EnumMap<>(Restart.class);
    private final List<String> failures = new ArrayList<>();

    FleetRestarts(LocalCluster cluster, Fleet fleet, Launcher launcher, Optional<Launcher> earlier) {
        this.cluster = cluster;
        this.node = cluster.node(0);
        this.fleet = fleet;
        this.launcher = launcher;
        this.earlier = earlier;
    }

    /** Returns the checks that failed. */
    List<String> run(int rounds) {
        Restart baseline = earlier.isPresent() ? Restart.EARLIER : Restart.EMPTY;
        Waiting.pause(SETTLE);
        for (int round = 1; round <= rounds; round++) {
            for (Restart restart : List.of(baseline, Restart.CHECKPOINT)) {
                Cost cost = measure("round " + round + ", " + restart.label, restart);
                costs.computeIfAbsent(restart, first -> new ArrayList<>()).add(cost);
            }
        }
        costs.forEach(this::printMedians);
        return failures;
    }

    private Cost measure(String name, Restart restart) {
        Fleet.Counts before = fleet.counts();
        node.build(restart == Restart.EARLIER ? earlier.orElseThrow() : launcher);
        long killedNanos = System.nanoTime();
        node.kill();
        long exitedNanos = System.nanoTime();
        if (restart == Restart.EMPTY) {
            cluster.forget(node);
        }
        node.start();
        node.awaitReady();
        long readyNanos = System.nanoTime();
        double readySeconds = (readyNanos - killedNanos) / 1e9;
        if (!fleet.awaitComplete(exitedNanos, RETURN_MAX)) {
            failures.add(name + ": some watches were still incomplete, so its figures are too low");
        }
        Cost cost = new Cost((System.nanoTime() - killedNanos) / 1e9, cpuSeconds());
        Duration recoveryLeft = RECOVERY.minusNanos(System.nanoTime() - readyNanos);
        Duration pause = restart != Restart.EMPTY && recoveryLeft.compareTo(SETTLE) > 0 ? recoveryLeft : SETTLE;
        Waiting.pause(pause);
        Fleet.Counts counts = fleet.counts().minus(before);
        System.out.printf(
                "%s: ready after %.1f s, complete after %.1f s and %.1f s of CPU (%.1f s of CPU %d s later)%n    %s%n",
                name, readySeconds, cost.seconds(), cost.cpuSeconds(), cpuSeconds(), pause.toSeconds(), counts);
        if (counts.drops() > 0) {
            failures.add(name + ": clients dropped live instances");
        }
        if (restart != Restart.EMPTY && counts.lostLeases() + counts.incompleteResults() > 0) {
            failures.add(name + ": leases were lost, or results lacked instances");
        }
        return cost;
    }

    private double cpuSeconds() {
        return ProcessUsage.cpu(node.pid()).toMillis() / 1e3;
    }

    private void printMedians(Restart restart, List<Cost> rounds) {
        System.out.printf(
                "median, %s: %.1f s, %.1f s of CPU%n",
                restart.label,
                Spread.of(rounds.stream().mapToDouble(Cost::seconds)).median(),
                Spread.of(rounds.stream().mapToDouble(Cost::cpuSeconds)).median());
        List<Cost> baseline = costs.get(Restart.EARLIER);
        if (baseline != null && restart != Restart.EARLIER) {
            System.out.printf(
                    "    of the earlier build's: time %s, CPU %s%n",
                    ratios(rounds, baseline, Cost::seconds), ratios(rounds, baseline, Cost::cpuSeconds));
        }
    }

    private static String ratios(List<Cost> rounds, List<Cost> baseline, ToDoubleFunction<Cost> figure) {
        Spread spread = Spread.of(IntStream.range(0, rounds.size())
                .mapToDouble(i -> 100 * figure.applyAsDouble(rounds.get(i)) / figure.applyAsDouble(baseline.get(i))));
        return "%.0f %% (%.0f to %.0f)".formatted(spread.median(), spread.min(), spread.max());
    }
}
