// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import io.tagbahn.bench.harness.ClusterStarter;
import io.tagbahn.bench.harness.CompilationLog;
import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.harness.RunningCluster;
import io.tagbahn.bench.process.ChildProcesses;
import io.tagbahn.bench.thesis.AdaptiveSchedule;
import io.tagbahn.bench.thesis.FixedSchedule;
import io.tagbahn.bench.thesis.RegisterBench;
import io.tagbahn.bench.thesis.RegisterBench.Plan;
import io.tagbahn.bench.thesis.RegisterReport;
import io.tagbahn.bench.thesis.RoundSchedule;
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
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tagbahn bench register}. */
@Command(
        name = "register",
        resourceBundle = "io.tagbahn.cli.bench.register-help",
        description = {
            "Compare single-name with multi-tag registration.",
            "",
            "The command registers the same tags one per call, 30 per call and all in one call, in alternating rounds after a warm-up."
                    + " It starts three nodes that keep two replicas of each tag, unless you give --registry.",
            "",
            "On its own nodes, it warms up until the last ten seconds, and at least ten rounds, account for less than 3%% of their JIT compilations."
                    + " It then measures for at least 30 seconds, until the median ratio is known to within 5%%, with 95%% confidence."
                    + " To finish within three minutes, the warm-up ends by second 110 and the measurement by second 145, provided that it has five rounds."
                    + " A run is called noisy if the ratio is not known to within 25%%, or if the client had to repeat a call.",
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
    private static final int REPLICAS = 2;

    /** Short, because the cluster may be in use. */
    private static final Duration RUNNING_CLUSTER_DURATION = Duration.ofSeconds(4);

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
                    "Warm up for this long, and then measure for as long and at least five rounds. Default: until the result is steady, or 4s with --registry.")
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
        Optional<RoundSchedule> requested = Optional.ofNullable(duration).map(this::fixedSchedule);
        RegisterReport report = ProcessBenchmark.execute(environment, (children, progress) -> {
            if (!registry.namesNodes()) {
                return measureOwnCluster(plan, requested, children, progress).withLocalNodes();
            }
            RoundSchedule schedule = requested.orElseGet(() -> fixedSchedule(RUNNING_CLUSTER_DURATION));
            return measure(plan, schedule, registry.apply(environment, namespace.target(environment)), progress);
        });
        figures.publish("register", report, environment);
        return ExitCode.DONE;
    }

    private Plan plan() {
        if (!registry.namesNodes() && (registry.hasOtherOptions() || namespace.isGiven())) {
            throw new UsageError(
                    "the token, TLS, timeout and namespace options apply to a running cluster; add --registry");
        }
        return new Plan(
                "tagbahn-bench-" + UUID.randomUUID().toString().substring(0, 8) + "-",
                RoundOptions.requireBetween("--tags", tags, 1, 10_000),
                RoundOptions.requireBetween("--in-flight", inFlight, 1, 1_000));
    }

    private RoundSchedule fixedSchedule(Duration length) {
        return new FixedSchedule(environment.nanos(), RoundOptions.wholeSeconds("--duration", length, 0));
    }

    private RegisterReport measureOwnCluster(
            Plan plan, Optional<RoundSchedule> requested, ChildProcesses children, Progress progress) {
        long startNanos = environment.nanos().getAsLong();
        progress.at(0, "starting three nodes");
        try (RunningCluster cluster =
                ClusterStarter.launching(children).start(NODES, REPLICAS, List.of(CompilationLog.JVM_ARGUMENT))) {
            RoundSchedule schedule = requested.orElseGet(
                    () -> new AdaptiveSchedule(environment.nanos(), startNanos, () -> CompilationLog.bytes(cluster)));
            return measure(
                    plan,
                    schedule,
                    RegistryOptions.configOf(List.of(cluster.nodes().get(0).address())),
                    progress);
        }
    }

    private RegisterReport measure(Plan plan, RoundSchedule schedule, RegistryClientConfig config, Progress progress) {
        RegistryClientConfig direct = config.withNodes(config.nodes().withoutFollowing())
                .withKept(config.kept().none());
        try (RegistryClient client = RegistryOptions.connect(direct)) {
            RegisterBench bench = new RegisterBench(plan, client, environment.stop()::check);
            try {
                return bench.run(schedule, progress);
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
