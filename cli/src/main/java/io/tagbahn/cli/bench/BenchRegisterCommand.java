// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import io.tagbahn.bench.harness.ClusterStarter;
import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.harness.RunningCluster;
import io.tagbahn.bench.thesis.RegisterBench;
import io.tagbahn.bench.thesis.RegisterBench.Plan;
import io.tagbahn.bench.thesis.RegisterReport;
import io.tagbahn.cli.command.NamespaceOption;
import io.tagbahn.cli.command.RegistryOptions;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tagbahn bench register}. */
@Command(
        name = "register",
        description = {
            "Compare single-name with multi-tag registration.",
            "",
            "The command registers the same tags one per call, 30 per call and all in one call, in alternating rounds after a warm-up."
                    + " It starts three nodes, unless you give --registry. That option's usual defaults do not apply here, so that you never load a cluster by accident.",
            "",
            "On your cluster, the instances have weight 0 and names that begin with 'tagbahn-bench-'. They are removed at the end, also after Ctrl-C."
                    + " If you kill the command, they expire after ten minutes, and count as lost services."
                    + " Prefer a namespace of their own, and a token with only the scopes read and register,"
                    + " because the audit log records each deregistration by an operator."
        },
        footer = {
            "",
            "Examples:",
            "  tagbahn bench register",
            "  tagbahn bench register --registry 127.0.0.1:21300 --tags 300 --out results"
        })
final class BenchRegisterCommand implements Callable<Integer> {

    private static final int NODES = 3;

    private final Environment environment;

    @Option(names = "--tags", paramLabel = "N", description = "Register this many tags, up to 10,000. Default: 1000.")
    private int tags = 1_000;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            description = "Keep at most this many calls in flight, up to 1,000. Default: 20.")
    private int inFlight = 20;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            description =
                    "Warm up for this long, and then measure for as long and at least five rounds. Default: 20s, or 4s with --registry.")
    private @Nullable Duration duration;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private ResultFiles figures = new ResultFiles();

    BenchRegisterCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        Plan plan = plan();
        RegisterReport report = ProcessBenchmark.execute(environment, (children, progress) -> {
            if (registry.namesNodes()) {
                return measure(plan, registry.apply(environment, namespace.target(environment)), progress);
            }
            progress.at(0, "starting three nodes");
            try (RunningCluster cluster = ClusterStarter.launching(children).start(NODES, NODES, List.of())) {
                return measure(
                        plan,
                        RegistryOptions.configOf(List.of(cluster.nodes().get(0).address())),
                        progress);
            }
        });
        figures.publish("register", report, environment);
        return ExitCode.DONE;
    }

    private Plan plan() {
        if (!registry.namesNodes() && (registry.hasOtherOptions() || namespace.isGiven())) {
            throw new UsageError(
                    "the token, TLS, timeout and namespace options apply to a running cluster; add --registry");
        }
        Duration usual = Duration.ofSeconds(registry.namesNodes() ? 4 : 20);
        return new Plan(
                "tagbahn-bench-" + UUID.randomUUID().toString().substring(0, 8) + "-",
                RoundOptions.requireBetween("--tags", tags, 1, 10_000),
                RoundOptions.requireBetween("--in-flight", inFlight, 1, 1_000),
                RoundOptions.wholeSeconds("--duration", duration == null ? usual : duration, 0));
    }

    private RegisterReport measure(Plan plan, RegistryClientConfig config, Progress progress) {
        RegistryClientConfig direct = config.withNodes(config.nodes().withoutFollowing())
                .withKept(config.kept().none());
        try (RegistryClient client = RegistryOptions.connect(direct)) {
            RegisterBench bench = new RegisterBench(plan, client, environment.stop()::check);
            try {
                return bench.run(progress);
            } finally {
                if (registry.namesNodes()) {
                    cleanUp(bench, plan);
                }
            }
        }
    }

    private void cleanUp(RegisterBench bench, Plan plan) {
        try {
            bench.cleanUp();
        } catch (RegistryException e) {
            environment.printWarning(
                    "services that begin with '" + plan.prefix() + "' may remain for ten minutes: " + e.getMessage());
        }
    }
}
