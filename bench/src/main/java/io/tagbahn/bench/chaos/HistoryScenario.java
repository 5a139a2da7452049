// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import io.tagbahn.bench.chaos.fixture.Figures;
import io.tagbahn.bench.chaos.fixture.Finding;
import io.tagbahn.bench.chaos.history.FaultInjector;
import io.tagbahn.bench.chaos.history.FaultSchedule;
import io.tagbahn.bench.chaos.history.FaultSchedule.Round;
import io.tagbahn.bench.chaos.history.OperationCounts;
import io.tagbahn.bench.chaos.history.RecordedService;
import io.tagbahn.bench.chaos.history.StallMonitor;
import io.tagbahn.bench.chaos.history.Testbed;
import io.tagbahn.bench.chaos.history.Workload;
import io.tagbahn.bench.process.RunFailure;
import io.tagbahn.bench.process.Waiting;
import io.tagbahn.history.History;
import io.tagbahn.history.Report;
import io.tagbahn.history.Violation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Injects a seeded mix of faults while clients write, read and watch, and then checks the recorded {@link History}. The
 * seed fixes the faults, but not how the clients' requests interleave with them.
 */
final class HistoryScenario implements Scenario {

    private static final int NODES = 5;
    private static final Duration DURATION = Duration.ofMinutes(5);
    private static final Duration QUICK_DURATION = Duration.ofSeconds(30);

    /** Short periods, so that a run passes through many of them. */
    private static final List<String> SETTINGS = List.of(
            "http.listen=off",
            "cluster.replicas=" + FaultSchedule.REPLICAS,
            "cluster.repair-interval=" + FaultInjector.REPAIR_INTERVAL.toSeconds() + "s",
            "lease.default=" + RecordedService.LEASE.toSeconds() + "s",
            "lease.tombstone=" + FaultSchedule.TOMBSTONE.toSeconds() + "s");

    @Override
    public String name() {
        return "history";
    }

    @Override
    public boolean runsByDefault() {
        return false;
    }

    @Override
    public List<Finding> run(ChaosRun run) {
        int nodes = run.nodesOr(NODES);
        List<Finding> findings = new ArrayList<>();
        try (Testbed testbed = new Testbed(
                run.launcher(),
                run.freshFolder(name()),
                FaultSchedule.hosts(nodes),
                run.history().faults(),
                SETTINGS)) {
            testbed.leftOut().forEach((kind, reason) -> {
                run.report("leaving out the fault " + kind.label() + ": " + reason);
                findings.add(Finding.skipped(name(), "the fault " + kind.label() + " " + reason));
            });
            if (!testbed.faults().isEmpty()) {
                testbed.startCluster(nodes);
                findings.addAll(record(run, testbed, nodes));
            }
        }
        return findings;
    }

    private List<Finding> record(ChaosRun run, Testbed testbed, int nodes) {
        Duration duration = run.history().duration().orElse(run.quick() ? QUICK_DURATION : DURATION);
        SplittableRandom random = run.random();
        FaultSchedule schedule = new FaultSchedule(random.nextLong(), testbed.faults(), nodes);
        OperationCounts counts = new OperationCounts();
        History history = new History(System::nanoTime);
        long originNanos = System.nanoTime();
        run.report("seed " + run.seed() + "; times count from " + Instant.now());
        Figures figures = new Figures()
                .with("what", "random faults")
                .with("seed", run.seed())
                .with("nodes", nodes);
        Optional<String> broken = Optional.empty();
        Duration elapsed;
        Duration relaxed;
        try (StallMonitor stalls = new StallMonitor(testbed, history);
                Workload workload = new Workload(testbed, history, counts, random)) {
            FaultInjector injector = new FaultInjector(
                    testbed,
                    history,
                    workload,
                    event -> run.report(String.format(
                            Locale.ROOT, "at %.3f s: %s", (System.nanoTime() - originNanos) / 1e9, event)));
            try {
                workload.start();
                inject(schedule, injector, duration);
                workload.finish();
            } catch (RunFailure e) {
                // The history so far may explain it.
                broken = Optional.of(String.valueOf(e.getMessage()));
            }
            relaxed = stalls.relaxed();
            elapsed = Duration.ofNanos(System.nanoTime() - originNanos);
            figures.withMillis("durationMillis", elapsed.toNanos())
                    .with("stalls", stalls.count())
                    .withMillis("relaxedByStallsMillis", relaxed.toNanos());
            testbed.faults().forEach(kind -> figures.with(kind.label() + "Faults", injector.injected(kind)));
        }
        counts.addTo(figures);
        counts.reportErrors(run::report);
        broken.ifPresent(reason -> figures.with("broken", reason));
        return findings(history.check(), figures, broken.isEmpty(), elapsed, relaxed);
    }

    private static void inject(FaultSchedule schedule, FaultInjector injector, Duration duration) {
        long endNanos = System.nanoTime() + duration.toNanos();
        do {
            Round round = schedule.next();
            if (!round.faults().isEmpty()) {
                injector.run(round);
            }
            Waiting.pause(round.calm());
        } while (System.nanoTime() - endNanos < 0);
    }

    /** Judges a run. Without a violation, it is inconclusive if its checks were relaxed for over a quarter of its time. */
    List<Finding> findings(Report report, Figures figures, boolean finished, Duration elapsed, Duration relaxed) {
        List<Finding> findings = new ArrayList<>();
        for (Violation violation : report.violations()) {
            findings.add(new Finding(name(), Map.of("violation", violation.toString()), "", Finding.Outcome.FAILED));
        }
        figures.with("writesUnknown", report.unknownWrites())
                .with("readsIncomplete", report.incompleteReads())
                .with("checkedPresent", report.mustHold())
                .with("checkedAbsent", report.mustLack())
                .with("checkedExcluded", report.excluded())
                .with("violations", report.violationCount());
        boolean consistent = finished && report.violationCount() == 0;
        boolean conclusive = relaxed.compareTo(elapsed.dividedBy(4)) <= 0;
        if (consistent && !conclusive) {
            figures.with(
                    "inconclusive", "stalls relaxed the checks for over a quarter of the run; use a less busy machine");
        }
        findings.add(Finding.of(
                name(),
                figures,
                "every result that is not marked as incomplete agrees with the acknowledged writes",
                consistent && conclusive && report.mustHold() > 0));
        return findings;
    }
}
