// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import io.tagbahn.bench.chaos.history.FaultSchedule.Fault;
import io.tagbahn.bench.chaos.history.FaultSchedule.Round;
import io.tagbahn.bench.chaos.history.Testbed.Host;
import io.tagbahn.bench.process.NodeProcess;
import io.tagbahn.bench.process.Waiting;
import io.tagbahn.history.History;
import io.tagbahn.history.Partition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Carries out rounds of faults. A round ends only when the cluster has recovered, however long that takes. */
public final class FaultInjector {

    /** The nodes' {@code cluster.repair-interval}. */
    public static final Duration REPAIR_INTERVAL = Duration.ofSeconds(4);

    /** From agreement on the members to agreement on the data: {@code cluster.settle} and 1.5 repair intervals. */
    static final Duration CONVERGENCE = Duration.ofSeconds(11);

    /** A node that resumes repeats its state transfer, but does not report when that is done. */
    private static final Duration CATCH_UP = Duration.ofSeconds(6);

    /** The threads that stall, in turn. */
    private static final List<String> THREADS =
            List.of("registry-writer", "cluster-timer", "watches", "gossip", "ontologies");

    private static final Duration STUTTER_PAUSE = Duration.ofMillis(500);
    private static final Duration STUTTER_RUN = Duration.ofMillis(100);

    private static final Set<FaultKind> CRASHES = Set.of(FaultKind.KILL, FaultKind.WIPE, FaultKind.DOWNTIME);

    private final Testbed testbed;
    private final History history;
    private final Workload workload;
    private final Consumer<String> log;
    private final Map<FaultKind, Integer> injected = new EnumMap<>(FaultKind.class);
    private final Map<Host, SuspendedThread> suspended = new HashMap<>();
    private Optional<Partition> partition = Optional.empty();

    public FaultInjector(Testbed testbed, History history, Workload workload, Consumer<String> log) {
        this.testbed = testbed;
        this.history = history;
        this.workload = workload;
        this.log = log;
    }

    public int injected(FaultKind kind) {
        return injected.getOrDefault(kind, 0);
    }

    public void run(Round round) {
        hosts(round, Set.of(FaultKind.JOIN)).forEach(testbed::install);
        if (round.has(FaultKind.DISK)) {
            hosts(round, Set.of(FaultKind.DISK)).forEach(host -> host.node().blockFileWrites(true));
            // Before any node fails, so that every node can be told.
            workload.extendOntology();
        }
        note(round.faults().stream().map(this::describe).collect(Collectors.joining(", ")) + " for "
                + round.length().toMillis() + " ms");
        List<Host> crashed = hosts(round, CRASHES);
        crashed.forEach(host -> host.serving(false));
        NodeProcess.killTogether(crashed.stream().map(Host::node).toList());
        round.faults().forEach(this::begin);
        hosts(round, Set.of(FaultKind.JOIN)).forEach(host -> testbed.start(host, testbed.serving()));
        workload.stir();
        endure(round);
        recover(round);
    }

    /** Lets the length of a round pass, in which some nodes may stutter. */
    private void endure(Round round) {
        List<Host> stuttering = hosts(round, Set.of(FaultKind.STUTTER));
        long endNanos = System.nanoTime() + round.length().toNanos();
        while (!stuttering.isEmpty() && endNanos - System.nanoTime() > STUTTER_PAUSE.toNanos()) {
            stuttering.forEach(Host::pause);
            Waiting.pause(STUTTER_PAUSE);
            stuttering.forEach(Host::resume);
            Waiting.pause(STUTTER_RUN);
        }
        Waiting.pause(Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())));
    }

    private void begin(Fault fault) {
        injected.merge(fault.kind(), 1, Integer::sum);
        Host host = testbed.host(fault.hosts().get(0));
        switch (fault.kind()) {
            case KILL, DOWNTIME, STUTTER, JOIN, DISK -> {}
            case WIPE -> testbed.wipe(host);
            case RESTART, LEAVE -> {
                host.serving(false);
                host.node().terminate();
            }
            case PAUSE -> host.pause();
            case STALL -> {
                String thread = THREADS.get((injected(FaultKind.STALL) - 1) % THREADS.size());
                note("suspend the thread " + thread + " of " + host.node().id());
                host.pausing(true);
                suspended.put(host, new SuspendedThread(host.debugger, thread));
            }
            case PARTITION -> {
                workload.partitioned(true);
                partition = Optional.of(history.partition(describe(fault)));
                testbed.lab().partition(fault.hosts(), fault.others());
            }
            case SKEW -> testbed.clocks().set(host.number, fault.skew());
        }
    }

    private void recover(Round round) {
        partition.ifPresent(each -> testbed.lab().heal());
        for (Host host : hosts(round, Set.of(FaultKind.PAUSE))) {
            note("resume " + host.node().id());
            host.resume();
        }
        suspended.forEach((host, thread) -> {
            note("resume the thread of " + host.node().id());
            thread.close();
            host.pausing(false);
        });
        suspended.clear();
        hosts(round, Set.of(FaultKind.RESTART, FaultKind.LEAVE))
                .forEach(host -> host.node().awaitEnd());
        List<Host> starting = new ArrayList<>(hosts(round, Set.of(FaultKind.JOIN)));
        for (Host host : hosts(round, Set.of(FaultKind.KILL, FaultKind.WIPE, FaultKind.DOWNTIME, FaultKind.RESTART))) {
            note("start " + host.node().id());
            testbed.start(host, testbed.serving());
            if (round.staggered()) {
                testbed.awaitReady(host);
            } else {
                starting.add(host);
            }
        }
        starting.forEach(testbed::awaitReady);
        hosts(round, Set.of(FaultKind.SKEW)).forEach(host -> testbed.clocks().set(host.number, Duration.ZERO));
        hosts(round, Set.of(FaultKind.DISK)).stream()
                .filter(Host::isRunning)
                .forEach(host -> host.node().blockFileWrites(false));
        testbed.awaitAgreement();
        if (partition.isPresent()) {
            partition.get().healed(CONVERGENCE);
            partition = Optional.empty();
            Waiting.pause(CONVERGENCE);
            workload.partitioned(false);
        } else if (!hosts(round, EnumSet.range(FaultKind.PAUSE, FaultKind.STALL))
                .isEmpty()) {
            Waiting.pause(CATCH_UP);
        }
        note("recovered");
    }

    private List<Host> hosts(Round round, Set<FaultKind> kinds) {
        return round.faults().stream()
                .filter(fault -> kinds.contains(fault.kind()))
                .map(fault -> testbed.host(fault.hosts().get(0)))
                .toList();
    }

    private String describe(Fault fault) {
        return fault.kind().label() + " " + ids(fault.hosts())
                + (fault.others().isEmpty() ? "" : " from " + ids(fault.others()))
                + (fault.skew().isZero() ? "" : " by " + fault.skew().toSeconds() + " s");
    }

    private String ids(List<Integer> hosts) {
        return hosts.stream().map(host -> testbed.host(host).node().id()).collect(Collectors.joining("+"));
    }

    private void note(String event) {
        history.event(event);
        log.accept(event);
    }
}
