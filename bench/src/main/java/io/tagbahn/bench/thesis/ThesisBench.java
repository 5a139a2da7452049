// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.bench.harness.ClusterStarter;
import io.tagbahn.bench.harness.EchoProcess;
import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.harness.RunningCluster;
import io.tagbahn.bench.thesis.ThesisPlan.Setup;
import io.tagbahn.bench.thesis.ThesisRun.Sample;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Tag;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Warm runs of the experiments in the thesis's chapter 7: registering 1,000 tags, looking up 100 names and listing all
 * entries. Each run gets a new, empty cluster, but the JVMs are reused; see {@link ColdRuns} for new JVMs.
 */
public final class ThesisBench {

    private static final String TRIPLES = "/io/tagbahn/bench/dbpedia-1000.nt";

    /** Each warm-up cluster runs twice as many rounds as the previous one, up to this many doublings. */
    private static final int WARMING_DOUBLINGS_MAX = 4;

    private final ThesisPlan plan;
    private final ClusterStarter starter;
    private final RawExchange raw;
    private final LongSupplier ticker;
    private final Progress progress;
    private final Optional<ConsumerFlow> flow;
    private final Map<Setup, Map<Experiment, Times>> times = new LinkedHashMap<>();
    private boolean warm;
    private int clustersDone;

    private record Times(List<Sample> first, List<Sample> later) {}

    private ThesisBench(
            ThesisPlan plan, ClusterStarter starter, RawExchange raw, LongSupplier ticker, Progress progress) {
        this.plan = plan;
        this.starter = starter;
        this.raw = raw;
        this.ticker = ticker;
        this.progress = progress;
        this.flow = plan.experiments().contains(Experiment.CONSUMER_FLOW)
                ? Optional.of(ConsumerFlow.prepare())
                : Optional.empty();
    }

    /** Runs the plan and returns one row per experiment, cluster size and replica count. */
    public static List<ThesisRow> run(ThesisPlan plan, ClusterStarter starter, LongSupplier ticker, Progress progress) {
        try (RawExchange raw = new RawExchange(ticker)) {
            return new ThesisBench(plan, starter, raw, ticker, progress).run();
        }
    }

    /** The default input: 1,000 DBpedia triples. */
    public static List<Tag> triples() {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                Objects.requireNonNull(ThesisBench.class.getResourceAsStream(TRIPLES)), StandardCharsets.UTF_8))) {
            return lines.lines().map(Tag::parse).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<ThesisRow> run() {
        try (EchoProcess echo = EchoProcess.start();
                EventLoops loops = EventLoops.start("bench", 1, ticker)) {
            progress.at(0, "warming up");
            warmUp(loops, echo);
            // Interleave the setups, so that a busy period on the machine affects them all alike.
            for (int run = 1; run <= plan.runs(); run++) {
                for (Setup setup : plan.setups()) {
                    progress.at(share(0), "warm run " + run + " of " + plan.runs() + ": " + setup.label());
                    on(setup, loops, echo, experiments -> measure(setup, experiments));
                    clustersDone++;
                }
            }
            progress.at(1, "done");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start the echo server: " + e.getMessage(), e);
        }
        return rows();
    }

    /** The share of the estimated time that has been completed. */
    private double share(double warmPart) {
        double warmNanos = plan.warmUp().toNanos();
        double done = warm ? warmNanos : warmPart * warmNanos;
        return (done + (double) clustersDone * ThesisPlan.PER_CLUSTER.toNanos())
                / plan.estimatedTime().toNanos();
    }

    private void on(Setup setup, EventLoops loops, EchoProcess echoProcess, Consumer<ThesisRun> use) {
        try (RunningCluster cluster = starter.start(setup.nodes(), setup.replicas(), List.of());
                RpcClient node = Workload.connect(loops, cluster.nodes().get(0).address());
                RpcClient echo = Workload.connect(loops, echoProcess.address());
                RegistryClient consumer =
                        RegistryClient.connect(cluster.nodes().get(0).address().toString())) {
            Optional<Supplier<List<String>>> discovery = flow.map(prepared -> () -> prepared.discover(consumer));
            use.accept(new ThesisRun(new Workload(plan.tags()), discovery, node, echo, raw, ticker));
        }
    }

    /** Warms up on several clusters, because the JIT deoptimizes when a cluster stops or the setup changes. */
    private void warmUp(EventLoops loops, EchoProcess echo) {
        long startNanos = ticker.getAsLong();
        DoubleSupplier part = () -> (double) (ticker.getAsLong() - startNanos)
                / Math.max(1, plan.warmUp().toNanos());
        List<Setup> setups = plan.warming();
        for (int i = 0; !plan.warmUp().isZero() && part.getAsDouble() < 1; i++) {
            int rounds = 1 << Math.min(i, WARMING_DOUBLINGS_MAX);
            on(setups.get(i % setups.size()), loops, echo, run -> {
                for (int round = 0; round < rounds && part.getAsDouble() < 1; round++) {
                    run.warmUp();
                    progress.at(share(Math.min(1, part.getAsDouble())), "warming up");
                }
            });
        }
        warm = true;
    }

    private void measure(Setup setup, ThesisRun run) {
        Map<Experiment, Times> bySetup = times.computeIfAbsent(setup, key -> new EnumMap<>(Experiment.class));
        run.round()
                .forEach((experiment, sample) -> of(bySetup, experiment).first().add(sample));
        for (int i = 0; i < plan.samplesPerRun(); i++) {
            run.round()
                    .forEach((experiment, sample) ->
                            of(bySetup, experiment).later().add(sample));
        }
    }

    private static Times of(Map<Experiment, Times> bySetup, Experiment experiment) {
        return bySetup.computeIfAbsent(experiment, key -> new Times(new ArrayList<>(), new ArrayList<>()));
    }

    private List<ThesisRow> rows() {
        List<ThesisRow> rows = new ArrayList<>();
        for (Experiment experiment : plan.experiments()) {
            for (int nodes : plan.nodes()) {
                for (int replicas : plan.replicas()) {
                    rows.add(row(experiment, nodes, replicas));
                }
            }
        }
        return rows;
    }

    private ThesisRow row(Experiment experiment, int nodes, int replicas) {
        Times measured = of(Objects.requireNonNull(times.get(Setup.of(nodes, replicas))), experiment);
        return new ThesisRow(
                experiment,
                nodes,
                replicas,
                plan.runs(),
                summary(measured.later(), Sample::nanos),
                summary(measured.later(), Sample::floorNanos).medianMillis(),
                summary(measured.later(), Sample::rawNanos).medianMillis(),
                measured.later().stream().mapToInt(Sample::retries).sum(),
                summary(measured.first(), Sample::nanos).medianMillis());
    }

    private static Summary summary(List<Sample> samples, ToLongFunction<Sample> part) {
        return Summary.ofNanos(samples.stream().mapToLong(part).toArray());
    }
}
