// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import com.google.gson.JsonObject;
import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.harness.ReusedProcesses;
import io.tagbahn.bench.thesis.ColdRuns;
import io.tagbahn.bench.thesis.NodeCache;
import io.tagbahn.bench.thesis.ThesisBench;
import io.tagbahn.bench.thesis.ThesisPlan;
import io.tagbahn.bench.thesis.ThesisReport;
import io.tagbahn.bench.thesis.ThesisRow;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.cli.terms.TagsFile;
import io.tagbahn.cli.terms.TermOptions;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tagbahn bench thesis}. */
@Command(
        name = "thesis",
        description = {
            "Repeat the thesis's experiments and show its figures beside ours.",
            "",
            "The thesis's figures come from another machine. The experiments register 1,000 tags, discover"
                    + " 100 names and list all entries, with single-name and multi-tag calls. The last one is the whole"
                    + " consumer flow: list all tags, infer with Jena, fetch the hosts. Cold runs start new node"
                    + " processes and a new client JVM each time, as the thesis did. Warm runs start new, empty"
                    + " clusters in warmed-up JVMs. All single-name calls are sent at once, so the nodes may shed some of them."
        },
        footer = {
            "",
            "Examples:",
            "  tagbahn bench thesis --quick",
            "  tagbahn bench thesis --nodes 5 --replicas 1,5 --runs 5 --out results"
        })
final class BenchThesisCommand implements Callable<Integer> {

    private static final Duration QUICK_WARM_UP = Duration.ofSeconds(15);
    private static final int QUICK_NODES = 5;
    private static final int QUICK_SAMPLES = 3;
    private static final int COLD_RUNS = 2;

    private final Environment environment;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            split = ",",
            description = "Cluster sizes, separated by commas. Default: 2,3,4,5.")
    private List<Integer> nodes = List.of();

    @Option(
            names = "--replicas",
            paramLabel = "K",
            split = ",",
            description =
                    "Replica counts, separated by commas. A count above the cluster size means all nodes. Default: 1,5,10.")
    private List<Integer> replicas = List.of(1, 5, 10);

    @Option(
            names = "--runs",
            paramLabel = "N",
            description = "Warm runs per cluster size and replica count. Default: 10.")
    private @Nullable Integer runs;

    @Option(
            names = "--cold-runs",
            paramLabel = "N",
            description = "Cold runs per cluster size and replica count; 0 skips them. Each starts three clusters."
                    + " Default: 2, or --runs if that is less.")
    private @Nullable Integer coldRuns;

    @Option(names = "--samples", paramLabel = "N", description = "Timings of each operation per warm run. Default: 5.")
    private @Nullable Integer samples;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            description = "How long to warm up the JVMs before the warm runs. Default: 90s.")
    private @Nullable Duration warmUp;

    @Option(
            names = "--tags",
            paramLabel = "FILE",
            description =
                    "Up to 1,000 tags to register, one per line or as N-Triples. The consumer flow is skipped if none has the type dbo:Agent. Default: 1,000 DBpedia triples.")
    private @Nullable String tagsFile;

    @Option(
            names = "--quick",
            description =
                    "Use five nodes, a short warm-up, one warm run for each K and one cold run for the first K. This takes one to three minutes on two cores.")
    private boolean quick;

    @Option(
            names = "--details",
            description =
                    "Show every cluster size and replica count, with all statistics. The CSV and JSON always have them.")
    private boolean details;

    @Mixin
    private TermOptions termOptions = new TermOptions();

    @Mixin
    private ResultFiles figures = new ResultFiles();

    BenchThesisCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        ThesisPlan plan = plan();
        ColdRuns cold = coldRuns(plan);
        List<ThesisRow> rows = ProcessBenchmark.execute(
                environment, (children, progress) -> measure(plan, cold, children.folder(), progress));
        ThesisReport report = new ThesisReport(
                rows, details ? ThesisReport.Form.DETAILS : ThesisReport.Form.SUMMARY, NodeCache.own());
        figures.noteQuickRun(
                quick,
                "the JVMs are still compiling, so warm times can be several times those of a full run, and cold times come from one run. It cannot confirm the times or ratios in the manual");
        JsonObject document = report.json();
        document.addProperty("warmUpMillis", plan.warmUp().toMillis());
        figures.publish("thesis", document, report, environment);
        return ExitCode.DONE;
    }

    private List<ThesisRow> measure(ThesisPlan plan, ColdRuns cold, Path data, Progress progress) {
        double warmMillis = plan.estimatedTime().toMillis();
        double warmShare = warmMillis / (warmMillis + cold.estimatedTime().toMillis());
        List<ThesisRow> rows;
        try (ReusedProcesses clusters = new ReusedProcesses(data)) {
            rows = ThesisBench.run(plan, clusters, environment.nanos(), (share, now) -> {
                if (share < 1) {
                    progress.at(share * warmShare, now);
                }
            });
        }
        rows = cold.addTo(rows, data, (share, now) -> progress.at(warmShare + share * (1 - warmShare), now));
        progress.at(1, "done");
        return rows;
    }

    private ColdRuns coldRuns(ThesisPlan plan) {
        Integer count = coldRuns;
        if (count == null) {
            return new ColdRuns(plan, Math.min(COLD_RUNS, plan.runs()), quick ? 1 : Integer.MAX_VALUE);
        }
        if (count < 0 || count > ThesisPlan.RUNS_MAX) {
            throw new UsageError("--cold-runs must be between 0 and " + ThesisPlan.RUNS_MAX + ", got " + count);
        }
        return new ColdRuns(plan, count, Integer.MAX_VALUE);
    }

    private ThesisPlan plan() {
        within("--nodes", nodes, ThesisPlan.NODES_MAX);
        within("--replicas", replicas, ThesisPlan.NODES_MAX);
        within("--runs", runs == null ? List.of() : List.of(runs), ThesisPlan.RUNS_MAX);
        within("--samples", samples == null ? List.of() : List.of(samples), ThesisPlan.RUNS_MAX);
        List<Tag> tags;
        try {
            tags = tagsFile == null
                    ? ThesisBench.triples()
                    : TagsFile.read(tagsFile, environment.in(), termOptions.terms());
        } catch (InvalidArgument e) {
            throw new UsageError("--tags: " + e.field() + ": " + e.reason());
        }
        if (tags.isEmpty() || tags.size() > ThesisPlan.TAGS_MAX) {
            throw new UsageError(
                    "--tags must contain between 1 and " + ThesisPlan.TAGS_MAX + " tags, got " + tags.size());
        }
        Duration usual = quick ? QUICK_WARM_UP : Duration.ofSeconds(90);
        List<Integer> sizes = quick ? List.of(QUICK_NODES) : List.of(2, 3, 4, 5);
        return new ThesisPlan(
                nodes.isEmpty() ? sizes : nodes,
                replicas,
                runs == null ? (quick ? 1 : 10) : runs,
                samples == null ? (quick ? QUICK_SAMPLES : 5) : samples,
                warmUp == null ? usual : warmUp,
                tags);
    }

    private static void within(String option, List<Integer> values, int max) {
        for (int value : values) {
            if (value < 1 || value > max) {
                throw new UsageError(option + " must be between 1 and " + max + ", got " + value);
            }
        }
    }
}
