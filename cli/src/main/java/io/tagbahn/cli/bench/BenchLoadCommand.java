// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import io.tagbahn.bench.harness.ClusterStarter;
import io.tagbahn.bench.load.LoadBench;
import io.tagbahn.bench.load.LoadPlan;
import io.tagbahn.bench.load.LoadReport;
import io.tagbahn.bench.load.LoadRow;
import io.tagbahn.bench.load.Mix;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.model.HostPort;
import io.tagbahn.server.ring.Placement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tagbahn bench load}. */
@Command(
        name = "load",
        description = {
            "Measure throughput and latency.",
            "",
            "Loads a new or running cluster in a closed loop or at fixed rates. The baseline is an "
                    + "echo server that moves the same bytes through the same transport."
        },
        footer = {
            "",
            "At a fixed rate, latency counts from the scheduled send time, so pauses of a node show up.",
            "",
            "Examples:",
            "  tagbahn bench load --quick",
            "  tagbahn bench load --nodes 3 --operation tagDiscover=90,register=10 --sweep --out results",
            "  tagbahn bench load --registry 10.0.0.1:21300 --rate 1000,5000 --processes 2"
        })
final class BenchLoadCommand implements Callable<Integer> {

    private static final int COUNT_MAX = 1_000_000;

    private final Environment environment;

    @Option(
            names = "--registry",
            paramLabel = "HOST:PORT",
            split = ",",
            description =
                    "Load these running nodes, and deregister the test data afterwards. Default: start a cluster.")
    private List<HostPort> registry = List.of();

    @Option(names = "--nodes", paramLabel = "N", defaultValue = "1", description = "Start this many nodes. Default: 1.")
    private int nodes;

    @Option(
            names = "--replicas",
            paramLabel = "K",
            defaultValue = "3",
            converter = ReplicasConverter.class,
            description = "Store each entry on this many nodes, or on 'all'. Default: 3.")
    private int replicas;

    @Option(
            names = "--operation",
            paramLabel = "NAME[=SHARE],...",
            description = "Measure tagDiscover, discover, register, heartbeat, serviceNames, or a "
                    + "weighted mix. Repeat for separate runs. Default: tagDiscover.")
    private List<String> operations = List.of("tagDiscover");

    @Option(
            names = "--tags-per-call",
            paramLabel = "N",
            defaultValue = "1",
            description = "Put this many tags in each lookup or registration. Default: 1.")
    private int tagsPerCall;

    @Option(
            names = "--tags",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Register this many tags first. Default: 1000.")
    private int tags;

    @Option(
            names = "--zipf",
            paramLabel = "EXPONENT",
            defaultValue = "0",
            description = "Skew tag popularity: 0 is uniform; with 1, the n-th tag is "
                    + "queried 1/n as often as the first. Default: 0.")
    private double zipf;

    @Option(
            names = "--connections",
            paramLabel = "N",
            defaultValue = "16",
            description = "Open this many connections in total. Default: 16.")
    private int connections;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            defaultValue = "64",
            description = "Keep this many requests in flight per connection in a closed loop. Default: 64.")
    private int inFlight;

    @Option(
            names = "--rate",
            paramLabel = "N",
            split = ",",
            description = "Run an open loop at each of these requests per second "
                    + "(comma-separated). Default: a closed loop.")
    private List<Double> rates = List.of();

    @Option(
            names = "--sweep",
            description = "Find the knee: the highest fraction of closed-loop throughput that an open loop sustains.")
    private boolean sweep;

    @Option(
            names = "--knee-p99",
            paramLabel = "DURATION",
            description = "Count a rate as sustained up to this p99 latency. Default: 5ms.")
    private Duration kneeP99 = Duration.ofMillis(5);

    @Option(
            names = "--processes",
            paramLabel = "N",
            defaultValue = "1",
            description = "Generate load from this many processes. Default: 1.")
    private int processes;

    @Option(names = "--warm-up", paramLabel = "DURATION", description = "Warm up for this long. Default: 5s.")
    private @Nullable Duration warmUp;

    @Option(names = "--duration", paramLabel = "DURATION", description = "Run each load for this long. Default: 10s.")
    private @Nullable Duration length;

    @Option(names = "--quick", description = "Use short runs, usually under a minute in total.")
    private boolean quick;

    @Mixin
    private ResultFiles resultFiles = new ResultFiles();

    BenchLoadCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        LoadPlan plan = plan();
        List<LoadRow> rows = ProcessBenchmark.execute(
                environment,
                (children, progress) -> LoadBench.run(
                        plan,
                        ClusterStarter.launching(children),
                        InstantSource.system().millis(),
                        now -> {
                            children.checkStop();
                            environment.printStatus(now);
                        }));
        resultFiles.noteQuickRun(
                quick,
                "the nodes have not warmed up, so it understates throughput and overstates latency. It cannot confirm the figures in the manual");
        resultFiles.publish("load", new LoadReport(rows), environment);
        return ExitCode.DONE;
    }

    private LoadPlan plan() {
        requireBetween("--nodes", nodes, 1, 100);
        if (replicas == Placement.ALL) {
            replicas = nodes;
        }
        requireBetween("--replicas", replicas, 1, 64);
        requireBetween("--tags", tags, 1, COUNT_MAX);
        requireBetween("--tags-per-call", tagsPerCall, 1, Math.min(tags, 10_000));
        requireBetween("--processes", processes, 1, 64);
        requireBetween("--connections", connections, processes, 10_000);
        requireBetween("--in-flight", inFlight, 1, 8_192);
        if (!(zipf >= 0 && zipf <= 10)) {
            throw new UsageError("--zipf must be between 0 and 10, got " + zipf);
        }
        for (double rate : rates) {
            if (!(rate >= 1 && rate <= 10_000_000)) {
                throw new UsageError("--rate must be between 1 and 10000000, got " + rate);
            }
        }
        if (sweep && !rates.isEmpty()) {
            throw new UsageError("--sweep and --rate cannot be used together");
        }
        return new LoadPlan(
                registry,
                nodes,
                replicas,
                operations.stream().map(BenchLoadCommand::mix).toList(),
                tagsPerCall,
                tags,
                zipf,
                connections,
                inFlight,
                rates,
                sweep,
                kneeP99,
                processes,
                warmUp == null ? Duration.ofSeconds(quick ? 3 : 5) : warmUp,
                length == null ? Duration.ofSeconds(quick ? 2 : 10) : length);
    }

    private static Mix mix(String text) {
        try {
            return Mix.parse(text);
        } catch (IllegalArgumentException e) {
            throw new UsageError("--operation '" + text + "': " + e.getMessage());
        }
    }

    private static void requireBetween(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw new UsageError(option + " must be between " + min + " and " + max + ", got " + value);
        }
    }
}
