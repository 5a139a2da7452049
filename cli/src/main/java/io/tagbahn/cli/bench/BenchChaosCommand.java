// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.bench.chaos.Chaos;
import io.tagbahn.bench.chaos.fixture.Finding;
import io.tagbahn.bench.chaos.history.FaultKind;
import io.tagbahn.bench.chaos.history.HistoryOptions;
import io.tagbahn.bench.process.Launcher;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.Folders;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.UsageError;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tagbahn bench chaos}. */
@Command(
        name = "chaos",
        description = {
            "Test a cluster under failures.",
            "",
            "Starts node processes, then kills, freezes, starves and partitions "
                    + "them, and prints each result with its target."
        },
        footer = {
            "",
            "Scenarios: kill, pause, stuck, starve, burst, rejoin, partition (needs root), lookups, amnesia, outage,",
            "router, lease, churn, everywhere, upgrade (needs --from). Only if named: crashes, persistent, history.",
            "Exits with 1 if a scenario misses its target, and with 0 if all pass or are skipped.",
            "",
            "Examples:",
            "  tagbahn bench chaos --quick",
            "  tagbahn bench chaos --scenario kill --nodes 20 --out results",
            "  tagbahn bench chaos --scenario history --duration 30m --seed 7",
            "  tagbahn bench chaos --scenario upgrade --from /opt/tagbahn-1.0"
        })
final class BenchChaosCommand implements Callable<Integer> {

    private static final int NODES_MIN = 3;
    private static final int NODES_MAX = 100;
    private static final int TRIALS_MAX = 10_000;
    private static final int REGISTRATIONS_MAX = 500_000;
    private static final int OUTAGE_MAX = 3_600;
    private static final Duration DURATION_MAX = Duration.ofHours(1);
    private static final String UPGRADE = "upgrade";
    private static final String QUICK_NOTE =
            "the scenarios ran at the same time with few trials, and some timing targets were not checked. A pass cannot confirm the figures in the manual";

    private final Environment environment;

    @Option(
            names = "--scenario",
            paramLabel = "NAME",
            description = "Run this scenario. Repeatable. Default: all but crashes, persistent and history.")
    private List<String> scenarios = new ArrayList<>();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Start this many nodes per cluster. Default: depends on the scenario.")
    private @Nullable Integer nodes;

    @Option(
            names = "--trials",
            paramLabel = "N",
            description = "Run this many trials. Default: depends on the scenario.")
    private @Nullable Integer trials;

    @Option(
            names = "--outage",
            paramLabel = "SECONDS",
            description =
                    "Stop the registry for this long in the outage and router scenarios. Default: 60, or 10 with --quick.")
    private @Nullable Integer outage;

    @Option(
            names = "--registrations",
            paramLabel = "N",
            description =
                    "Register this many instances in the persistent scenario. Default: 10000, or 1000 with --quick.")
    private @Nullable Integer registrations;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            description = "Inject faults for this long in the history scenario. Default: 5m, or 30s with --quick.")
    private @Nullable Duration duration;

    @Option(
            names = "--fault",
            paramLabel = "KIND",
            description =
                    "Inject this fault in the history scenario: kill, wipe, downtime, restart, pause, stutter, stall, "
                            + "join, leave, partition, skew or disk. Repeatable. Default: all.")
    private List<String> faults = new ArrayList<>();

    @Option(
            names = "--from",
            paramLabel = "DIR",
            description = "Upgrade from this unpacked distribution in the upgrade scenario.")
    private @Nullable Path from;

    @Option(
            names = "--build",
            paramLabel = "DIR",
            description = "Run the nodes from this unpacked distribution. Default: this one.")
    private @Nullable Path build;

    @Option(names = "--quick", description = "Run a few trials on three nodes, in about a minute.")
    private boolean quick;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description = "Seed the random choices. Default: 1.")
    private long seed;

    @HelpGroup(Section.OUTPUT)
    @Option(names = "--out", paramLabel = "DIR", description = "Save chaos.json and the node logs in this directory.")
    private @Nullable Path out;

    @Mixin
    private JsonOption json = new JsonOption();

    BenchChaosCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        check();
        HistoryOptions history = new HistoryOptions(Optional.ofNullable(duration), faultKinds());
        Optional<Launcher> previous = previousBuild();
        Launcher launcher = build == null ? Launcher.own() : ProcessBenchmark.launcherOf(build);
        Path outDir = out;
        Path folder = outDir == null ? Folders.temporary() : outDir;
        Chaos.Plan plan = new Chaos.Plan(
                scenarios,
                optional(nodes),
                optional(trials),
                quick,
                folder,
                seed,
                optional(outage),
                optional(registrations),
                history);
        try {
            List<Finding> findings = run(plan, launcher, previous);
            if (environment.stop().isRaised()) {
                environment.printStatus("interrupted before completion");
                return ExitCode.UNAVAILABLE;
            }
            JsonObject document = document(findings);
            if (quick) {
                document.addProperty("quickRun", QUICK_NOTE);
            }
            if (json.isEnabled()) {
                environment.out().json(document);
            } else if (quick) {
                environment.out().line("Quick run: " + QUICK_NOTE + ".");
            }
            if (outDir != null) {
                Folders.write(outDir.resolve("chaos.json"), document.toString() + "\n");
            }
            boolean failed = findings.stream().anyMatch(finding -> finding.outcome() == Finding.Outcome.FAILED);
            return failed ? ExitCode.NOTHING_FOUND : ExitCode.DONE;
        } finally {
            if (outDir == null) {
                Folders.remove(folder);
            }
        }
    }

    /** Runs on a separate thread, so that a signal can interrupt the run and stop the processes it started. */
    private List<Finding> run(Chaos.Plan plan, Launcher launcher, Optional<Launcher> previous) {
        environment.stop().enableGracefulStop();
        CompletableFuture<List<Finding>> run = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        run.complete(Chaos.run(plan, launcher, previous, environment::printStatus, this::print));
                    } catch (RuntimeException e) {
                        run.completeExceptionally(e);
                    }
                },
                "chaos");
        thread.start();
        environment.stop().awaitOr(run);
        if (environment.stop().isRaised()) {
            thread.interrupt();
            return run.handle((findings, error) -> List.<Finding>of()).join();
        }
        try {
            return run.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private Optional<Launcher> previousBuild() {
        Path distribution = from;
        if (distribution == null) {
            if (scenarios.contains(UPGRADE)) {
                throw new UsageError("--scenario " + UPGRADE + " requires --from DIR, a distribution of another build");
            }
            return Optional.empty();
        }
        return Optional.of(ProcessBenchmark.launcherOf(distribution));
    }

    private void check() {
        for (String scenario : scenarios) {
            if (!Chaos.names().contains(scenario)) {
                throw new UsageError(
                        "--scenario must be one of " + String.join(", ", Chaos.names()) + ", got '" + scenario + "'");
            }
        }
        if (nodes != null && (nodes < NODES_MIN || nodes > NODES_MAX)) {
            throw new UsageError("--nodes must be between " + NODES_MIN + " and " + NODES_MAX + ", got " + nodes);
        }
        if (outage != null && (outage < 1 || outage > OUTAGE_MAX)) {
            throw new UsageError("--outage must be between 1 and " + OUTAGE_MAX + ", got " + outage);
        }
        if (duration != null && (duration.toSeconds() < 1 || duration.compareTo(DURATION_MAX) > 0)) {
            throw new UsageError("--duration must be between 1s and " + DURATION_MAX.toHours() + "h");
        }
        if (registrations != null && (registrations < 1 || registrations > REGISTRATIONS_MAX)) {
            throw new UsageError(
                    "--registrations must be between 1 and " + REGISTRATIONS_MAX + ", got " + registrations);
        }
        if (trials != null && (trials < 1 || trials > TRIALS_MAX)) {
            throw new UsageError("--trials must be between 1 and " + TRIALS_MAX + ", got " + trials);
        }
    }

    private Set<FaultKind> faultKinds() {
        Map<String, FaultKind> known = new LinkedHashMap<>();
        EnumSet.allOf(FaultKind.class).forEach(kind -> known.put(kind.label(), kind));
        for (String fault : faults) {
            if (!known.containsKey(fault)) {
                throw new UsageError(
                        "--fault must be one of " + String.join(", ", known.keySet()) + ", got '" + fault + "'");
            }
        }
        if (!faults.isEmpty()) {
            known.keySet().retainAll(faults);
        }
        return Set.copyOf(known.values());
    }

    private static OptionalInt optional(@Nullable Integer value) {
        return value == null ? OptionalInt.empty() : OptionalInt.of(value);
    }

    private void print(Finding finding) {
        if (json.isEnabled()) {
            return;
        }
        String figures = finding.figures().entrySet().stream()
                .map(figure -> figure.getKey() + "=" + figure.getValue())
                .collect(Collectors.joining(" "));
        (finding.outcome() + "  " + finding.scenario() + "  " + figures).lines().forEach(environment.out()::line);
        if (!finding.aim().isEmpty()) {
            environment.out().line("        target: " + finding.aim());
        }
        environment.out().flush();
    }

    private static JsonObject document(List<Finding> findings) {
        JsonArray rows = new JsonArray();
        for (Finding finding : findings) {
            JsonObject row = new JsonObject();
            row.addProperty("scenario", finding.scenario());
            for (Map.Entry<String, Object> figure : finding.figures().entrySet()) {
                if (figure.getValue() instanceof Number number) {
                    row.addProperty(figure.getKey(), number);
                } else {
                    row.addProperty(figure.getKey(), figure.getValue().toString());
                }
            }
            row.addProperty("aim", finding.aim());
            row.addProperty("outcome", finding.outcome().name());
            rows.add(row);
        }
        JsonObject document = new JsonObject();
        document.add("machine", MachineInfo.here());
        document.add("rows", rows);
        return document;
    }
}
