// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import io.tagbahn.bench.scale.ReadBench;
import io.tagbahn.bench.scale.ReadReport;
import io.tagbahn.bench.scale.ReadRow;
import io.tagbahn.bench.scale.ScaleBench;
import io.tagbahn.bench.scale.ScalePlan;
import io.tagbahn.bench.scale.ScaleReport;
import io.tagbahn.bench.scale.ScaleResults;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.server.ring.Placement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tagbahn bench scale}. */
@Command(
        name = "scale",
        description = {
            "Measure how costs grow with data and cluster size.",
            "",
            "Reports time, CPU, messages and memory of registrations, heartbeats and "
                    + "lookups, up to 100,000 instances with 1,000,000 tags on one and on five "
                    + "nodes, and extrapolates to larger clusters."
        },
        footer = {
            "",
            "The full run needs about 4 GB of memory and takes about half an hour on two processors.",
            "",
            "Examples:",
            "  tagbahn bench scale --quick",
            "  tagbahn bench scale --out results",
            "  tagbahn bench scale --reads --nodes 3,9",
            "  tagbahn bench scale --nodes 3 --instances 1000,10000"
        })
final class BenchScaleCommand implements Callable<Integer> {

    private final Environment environment;

    @Option(
            names = "--tags",
            paramLabel = "N",
            split = ",",
            description = "Test these numbers of tags per instance (comma-separated). Default: 1,10,100,1000.")
    private List<Integer> tags = List.of();

    @Option(
            names = "--instances",
            paramLabel = "N",
            split = ",",
            description = "Test these numbers of instances with ten tags each (comma-separated). The last is "
                    + "also used for heartbeats. Default: 100,1000,10000,100000.")
    private List<Integer> instances = List.of();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            split = ",",
            description = "Test these cluster sizes (comma-separated). Default: 1,2,3,4,5.")
    private List<Integer> nodes = List.of();

    @Option(
            names = "--replicas",
            paramLabel = "K",
            split = ",",
            converter = ReplicasConverter.class,
            description = "Test these replica counts (comma-separated), or 'all'. Default: 1,2,3,5.")
    private List<Integer> replicas = List.of();

    @Option(names = "--duration", paramLabel = "DURATION", description = "Run each load for this long. Default: 2s.")
    private @Nullable Duration length;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            description = "Warm up each operation on each cluster for this long. Default: 8s.")
    private @Nullable Duration warmUp;

    @Option(
            names = "--heartbeats",
            paramLabel = "DURATION",
            description = "Run each of the seven heartbeat measurements for this long. Default: 60s.")
    private @Nullable Duration heartbeatDuration;

    @Option(
            names = "--reads",
            description = "Measure repeated HTTP reads by cluster size instead, with wrk. The warm-up is repeated once "
                    + "per node, and the clusters then take turns for five rounds. "
                    + "Defaults: --nodes 1,3,5,9 --replicas 3 --duration 2s --warm-up 10s.")
    private boolean reads;

    @Option(names = "--quick", description = "Use fewer, shorter runs and finish in about two minutes.")
    private boolean quick;

    @Mixin
    private ResultFiles resultFiles = new ResultFiles();

    BenchScaleCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (reads) {
            return measureReads();
        }
        ScalePlan plan = plan();
        ScaleResults results = ProcessBenchmark.execute(
                environment,
                (children, progress) -> ScaleBench.run(
                        plan, children.folder(), InstantSource.system().millis(), environment.nanos(), progress));
        resultFiles.noteQuickRun(
                quick,
                "the registries are small and the nodes have not warmed up, so it cannot show how CPU and memory grow with size");
        resultFiles.publish("scale", new ScaleReport(plan, results), environment);
        return ExitCode.DONE;
    }

    private int measureReads() {
        ReadBench bench = readBench();
        List<ReadRow> rows = ProcessBenchmark.execute(
                environment,
                (children, progress) ->
                        bench.run(children, InstantSource.system().millis(), environment.nanos(), progress));
        resultFiles.noteQuickRun(quick, "the nodes have not warmed up, so their CPU includes much JIT compilation");
        resultFiles.publish("scale-reads", new ReadReport(rows, bench.replicas()), environment);
        return ExitCode.DONE;
    }

    private ReadBench readBench() {
        if (!tags.isEmpty() || !instances.isEmpty() || heartbeatDuration != null) {
            throw new UsageError("--tags, --instances and --heartbeats do not apply to --reads; omit them");
        }
        if (replicas.size() > 1) {
            throw new UsageError("--replicas takes only one value with --reads");
        }
        ReadBench defaults = quick ? ReadBench.quick() : ReadBench.full();
        try {
            return new ReadBench(
                    nodes.isEmpty() ? defaults.nodes() : nodes,
                    replicas.isEmpty() ? defaults.replicas() : replicas.get(0),
                    defaults.rounds(),
                    length == null ? defaults.length() : length,
                    warmUp == null ? defaults.warmUp() : warmUp);
        } catch (IllegalArgumentException e) {
            throw new UsageError("--" + e.getMessage());
        }
    }

    private ScalePlan plan() {
        ScalePlan defaults = quick ? ScalePlan.quick() : ScalePlan.full();
        int largest = Collections.max(nodes.isEmpty() ? defaults.nodes() : nodes);
        List<Integer> counts = replicas.stream()
                .map(count -> count == Placement.ALL ? largest : count)
                .distinct()
                .toList();
        try {
            return new ScalePlan(
                    tags.isEmpty() ? defaults.tags() : tags,
                    instances.isEmpty() ? defaults.instances() : instances,
                    nodes.isEmpty() ? defaults.nodes() : nodes,
                    counts.isEmpty() ? defaults.replicas() : counts,
                    length == null ? defaults.length() : length,
                    warmUp == null ? defaults.warmUp() : warmUp,
                    heartbeatDuration == null ? defaults.beatLength() : heartbeatDuration);
        } catch (IllegalArgumentException e) {
            throw new UsageError("--" + e.getMessage());
        }
    }
}
