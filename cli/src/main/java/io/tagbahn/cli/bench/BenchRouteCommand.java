// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import io.tagbahn.bench.harness.ClusterStarter;
import io.tagbahn.bench.harness.Program;
import io.tagbahn.bench.paired.ComparisonReport;
import io.tagbahn.bench.paired.PairedRounds;
import io.tagbahn.bench.process.Launcher;
import io.tagbahn.bench.route.RouteBench;
import io.tagbahn.bench.route.RoutePlan;
import io.tagbahn.bench.route.RouteRow;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tagbahn bench route}. */
@Command(
        name = "route",
        description = {
            "Compare the router with Traefik and HAProxy.",
            "",
            "Measures requests per second to one backend through each proxy, in paired rounds, with wrk. Then "
                    + "streams a large body through a router with a 128 MB heap."
        },
        footer = {
            "",
            "A round lasts 2s and the warm-up 15s by default.",
            "",
            "Examples:",
            "  tagbahn bench route --out results",
            "  tagbahn bench route --row requests --peer haproxy --connections 256"
        })
final class BenchRouteCommand implements Callable<Integer> {

    private static final PairedRounds FULL = new PairedRounds(5, Duration.ofSeconds(2), Duration.ofSeconds(15));

    private final Environment environment;

    @Option(
            names = "--row",
            paramLabel = "ROW",
            split = ",",
            description = "Measure these rows (comma-separated): requests, stream, selection, values. Default: all.")
    private List<String> rows = List.of();

    @Option(
            names = "--peer",
            paramLabel = "NAME",
            split = ",",
            description = "Compare with these proxies (comma-separated): traefik, haproxy; or none. Default: both.")
    private List<String> peers = List.of();

    @Option(names = "--stream-mib", paramLabel = "N", description = "Stream a body of this many MiB. Default: 1024.")
    private int streamMebibytes = 1_024;

    @Mixin
    private RoundOptions rounds = new RoundOptions();

    @Mixin
    private ResultFiles resultFiles = new ResultFiles();

    BenchRouteCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        RoutePlan plan = new RoutePlan(
                Choices.selectOrNone("--peer", peers, List.of(Program.TRAEFIK, Program.HAPROXY)),
                Set.copyOf(Choices.select("--row", rows, List.of(RouteRow.values()))),
                rounds.connections(),
                rounds.rounds(FULL),
                RoundOptions.requireBetween("--stream-mib", streamMebibytes, 1, 16_384),
                Launcher.own().script());
        ComparisonReport report = ProcessBenchmark.execute(
                environment,
                (children, progress) -> RouteBench.run(plan, ClusterStarter.launching(children), children, progress));
        resultFiles.noteQuickRun(rounds.isQuick(), RoundOptions.QUICK_NOTE);
        resultFiles.publish("route", report, environment);
        return ExitCode.DONE;
    }
}
