// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import io.tagbahn.bench.calls.AffinityBench;
import io.tagbahn.bench.calls.AffinityPlan;
import io.tagbahn.bench.calls.AffinityReport;
import io.tagbahn.bench.calls.AffinityRow;
import io.tagbahn.bench.harness.ClusterStarter;
import io.tagbahn.bench.process.Launcher;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.UsageError;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tagbahn bench affinity}. */
@Command(
        name = "affinity",
        description = {
            "Measure zone-aware routing.",
            "",
            "Sends requests through routers and five plain HTTP services in two zones, and compares calling any "
                    + "instance with calling a nearby one, also when a nearby instance is overloaded."
        },
        footer = {
            "",
            "Examples:",
            "  tagbahn bench affinity --quick",
            "  tagbahn bench affinity --rate 25,50 --delay 5ms --duration 1m --out results"
        })
final class BenchAffinityCommand implements Callable<Integer> {

    /** A request may cross between the zones ten times, so its timeout grows with the delay. */
    private static final int DELAYS_PER_TIMEOUT = 200;

    private final Environment environment;

    @Option(
            names = "--rate",
            paramLabel = "N",
            split = ",",
            description = "Send this many requests per second (comma-separated). Default: 25,50.")
    private List<Double> rates = List.of(25.0, 50.0);

    @Option(
            names = "--overload-rate",
            paramLabel = "N",
            description = "Use this rate in the overload case, in which one nearby instance "
                    + "handles about 38 requests per second. Default: 60.")
    private double overloadRate = 60;

    @Option(
            names = "--delay",
            paramLabel = "DURATION",
            description =
                    "Add this one-way delay between zones. Requests time out after 200 such delays, and no sooner than 1s. Default: 5ms.")
    private Duration delay = Duration.ofMillis(5);

    @Option(names = "--duration", paramLabel = "DURATION", description = "Run each load for this long. Default: 10s.")
    private @Nullable Duration length;

    @Option(names = "--quick", description = "Finish in under a minute.")
    private boolean quick;

    @Mixin
    private ResultFiles resultFiles = new ResultFiles();

    BenchAffinityCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        for (double rate : rates) {
            requireBetween("--rate", rate, 1, 1_000);
        }
        requireBetween("--overload-rate", overloadRate, 1, 1_000);
        requireBetween("--delay", (double) delay.toMillis(), 0, 1_000);
        AffinityPlan plan = new AffinityPlan(
                rates,
                overloadRate,
                length == null ? Duration.ofSeconds(quick ? 4 : 10) : length,
                Duration.ofMillis(5),
                delay,
                Duration.ofMillis(Math.max(1_000, delay.toMillis() * DELAYS_PER_TIMEOUT)));
        Path launcher = Launcher.own().script();
        List<AffinityRow> rows = ProcessBenchmark.execute(
                environment,
                (children, progress) ->
                        AffinityBench.run(plan, ClusterStarter.launching(children), launcher, children, progress));
        AffinityReport report = new AffinityReport(rows);
        resultFiles.noteQuickRun(
                quick,
                "the usual case shows the gain of near routing, but the overload is too short for the queues to settle. Its latencies and errors cannot confirm the manual");
        resultFiles.publish("affinity", report, environment);
        return ExitCode.DONE;
    }

    private static void requireBetween(String option, double value, double min, double max) {
        if (!(value >= min && value <= max)) {
            throw new UsageError(option + " must be between " + min + " and " + max + ", got " + value);
        }
    }
}
