// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import io.tagbahn.bench.harness.Program;
import io.tagbahn.bench.paired.ComparisonReport;
import io.tagbahn.bench.paired.PairedRounds;
import io.tagbahn.bench.peers.PeerRow;
import io.tagbahn.bench.peers.PeersBench;
import io.tagbahn.bench.peers.PeersPlan;
import io.tagbahn.bench.process.Launcher;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.UsageError;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tagbahn bench peers}. */
@Command(
        name = "peers",
        description = {
            "Compare Tagbahn with Consul and etcd.",
            "",
            "Measures lookups, watches, registrations and memory in paired rounds, against the peers that are on "
                    + "the PATH. Uses wrk, dnsperf and HAProxy."
        },
        footer = {
            "",
            "A round lasts 1s and the warm-up 6s by default. The memory row includes the http row.",
            "The consul-api and deployment rows use only the first cluster size.",
            "A round of the deployment row is three times as long as the others.",
            "",
            "The multi-tag row runs alone. Each round fills new clusters with instances of ten tags.",
            "It reports the rate of the first fifth and of the last two fifths, and the memory after each.",
            "Its defaults are 3 nodes, 20 connections and 50000 instances, or 500 instances with --quick.",
            "",
            "Examples:",
            "  tagbahn bench peers --out results",
            "  tagbahn bench peers --row multi-tag --rounds 3",
            "  tagbahn bench peers --row http,dns --nodes 1 --peer consul --build /opt/tagbahn-1.0"
        })
final class BenchPeersCommand implements Callable<Integer> {

    private static final PairedRounds FULL = new PairedRounds(5, Duration.ofSeconds(1), Duration.ofSeconds(6));

    private final Environment environment;

    @Option(
            names = "--row",
            paramLabel = "ROW",
            split = ",",
            description = "Measure these rows (comma-separated): dns, http, memory, consul-api, watch, deployment, "
                    + "register, multi-tag. Default: all but multi-tag.")
    private List<String> rows = List.of();

    @Option(
            names = "--peer",
            paramLabel = "NAME",
            split = ",",
            description = "Compare with these peers (comma-separated): consul, etcd; or none. Default: both.")
    private List<String> peers = List.of();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            split = ",",
            description = "Use these cluster sizes (comma-separated). Default: 1,3, or 1 with --quick.")
    private @Nullable List<Integer> nodes;

    @Option(
            names = "--services",
            paramLabel = "N",
            description = "Register this many services of three instances. Default: 1000.")
    private @Nullable Integer services;

    @Option(
            names = "--instances",
            paramLabel = "N",
            description = "In the deployment row, give the service this many instances. Default: 1000. "
                    + "In the multi-tag row, register this many.")
    private @Nullable Integer instances;

    @Option(
            names = "--watchers",
            paramLabel = "N",
            description = "In the deployment row, connect this many watchers. Default: 500, or 20 with --quick.")
    private @Nullable Integer watchers;

    @Option(
            names = "--build",
            paramLabel = "DIR",
            description = "Also measure this unpacked distribution, under the name 'other'.")
    private @Nullable Path build;

    @Mixin
    private RoundOptions rounds = new RoundOptions();

    @Mixin
    private ResultFiles resultFiles = new ResultFiles();

    BenchPeersCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        Set<PeerRow> selected = selectedRows();
        boolean multiTag = selected.contains(PeerRow.MULTI_TAG);
        List<Integer> sizesDefault = multiTag ? List.of(3) : rounds.isQuick() ? List.of(1) : List.of(1, 3);
        List<Integer> sizes = nodes != null ? nodes : sizesDefault;
        sizes.forEach(size -> RoundOptions.requireBetween("--nodes", size, 1, 7));
        PeersPlan plan = new PeersPlan(
                Choices.selectOrNone("--peer", peers, List.of(Program.CONSUL, Program.ETCD)),
                selected,
                sizes.stream().distinct().toList(),
                RoundOptions.requireBetween("--services", services == null ? 1_000 : services, 10, 10_000),
                multiTag ? rounds.connections(20) : rounds.connections(),
                multiTag ? new PeersPlan.Deployment(0, 0) : deployment(selected),
                multiTag ? multiTagInstances() : 0,
                rounds.rounds(FULL),
                launchers());
        ComparisonReport report =
                ProcessBenchmark.execute(environment, (children, progress) -> PeersBench.run(plan, children, progress));
        resultFiles.noteQuickRun(rounds.isQuick(), RoundOptions.QUICK_NOTE);
        resultFiles.publish("peers", report, environment);
        return ExitCode.DONE;
    }

    private Set<PeerRow> selectedRows() {
        Set<PeerRow> selected = EnumSet.copyOf(Choices.select("--row", rows, List.of(PeerRow.values())));
        if (rows.isEmpty()) {
            selected.remove(PeerRow.MULTI_TAG);
        } else if (selected.contains(PeerRow.MULTI_TAG) && selected.size() > 1) {
            throw new UsageError("the multi-tag row runs alone; remove the other rows from --row");
        }
        return selected;
    }

    private int multiTagInstances() {
        if (services != null || watchers != null || rounds.hasDurations()) {
            throw new UsageError("--services, --watchers, --duration and --warm-up do not apply to the multi-tag row; "
                    + "set its size with --instances");
        }
        int instancesDefault = rounds.isQuick() ? 500 : 50_000;
        return RoundOptions.requireBetween(
                "--instances", instances == null ? instancesDefault : instances, 100, 100_000);
    }

    private PeersPlan.Deployment deployment(Set<PeerRow> selected) {
        if ((instances != null || watchers != null) && !selected.contains(PeerRow.DEPLOYMENT)) {
            throw new UsageError(
                    "--watchers applies only to the deployment row, and --instances also to multi-tag; name the row in --row");
        }
        int watchersDefault = rounds.isQuick() ? 20 : 500;
        return new PeersPlan.Deployment(
                RoundOptions.requireBetween("--instances", instances == null ? 1_000 : instances, 10, 5_000),
                RoundOptions.requireBetween("--watchers", watchers == null ? watchersDefault : watchers, 1, 4_000));
    }

    private Map<String, Path> launchers() {
        Optional<Path> other =
                Optional.ofNullable(build).map(ProcessBenchmark::launcherOf).map(Launcher::script);
        Map<String, Path> launchers = new LinkedHashMap<>();
        launchers.put("tagbahn", Launcher.own().script());
        other.ifPresent(launcher -> launchers.put("other", launcher));
        return launchers;
    }
}
