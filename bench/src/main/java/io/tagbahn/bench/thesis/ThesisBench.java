// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.bench.harness.ClusterStarter;
import io.tagbahn.bench.harness.EchoProcess;
import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.harness.RunningCluster;
import io.tagbahn.bench.thesis.ThesisPlan.Setup;
import io.tagbahn.bench.thesis.ThesisRun.Sample;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Tag;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * The experiments of the thesis's chapter 7: registering 1,000 tags one by one, in batches and at once, looking up 100
 * names one by one and at once, and listing all, on clusters of several sizes.
 */
public final class ThesisBench {

    private static final String TRIPLES = "/io/tagbahn/bench/dbpedia-1000.nt";
    private static final int CALLS_PENDING_MAX = 4_096;
    /** Each cluster of the warm-up has twice the rounds of the one before, so many times. */
    private static final int WARMING_DOUBLINGS_MAX = 4;

    /** About what a cluster takes from its start to its end. */
    private static final double CLUSTER_NANOS = 3e9;

    private final ThesisPlan plan;
    private final ClusterStarter starter;
    private final RawExchange raw;
    private final LongSupplier ticker;
    private final Progress progress;
    private final Map<Setup, Map<Experiment, Times>> times = new LinkedHashMap<>();
    private boolean warm;
    private int clustersDone;

    private record Times(List<Sample> cold, List<Sample> warm) {}

    private ThesisBench(
            ThesisPlan plan, ClusterStarter starter, RawExchange raw, LongSupplier ticker, Progress progress) {
        this.plan = plan;
        this.starter = starter;
        this.raw = raw;
        this.ticker = ticker;
        this.progress = progress;
    }

    /** Measures, which takes minutes. */
    public static List<ThesisRow> run(ThesisPlan plan, ClusterStarter starter, LongSupplier ticker, Progress progress) {
        try (RawExchange raw = new RawExchange(ticker)) {
            return new ThesisBench(plan, starter, raw, ticker, progress).run();
        }
    }

    /** The 1,000 triples of DBpedia that the measurements register. */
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
            // The machine may be busier at one time than at another: every setup has its runs all along.
            for (int run = 1; run <= plan.runs(); run++) {
                for (Setup setup : plan.setups()) {
                    progress.at(
                            share(0),
                            "run " + run + " of " + plan.runs() + ": " + setup.nodes() + " nodes, k = "
                                    + setup.replicas());
                    on(setup, loops, echo, experiments -> measure(setup, experiments));
                    clustersDone++;
                }
            }
            progress.at(1, "done");
        } catch (IOException e) {
            throw new UncheckedIOException("the echo could not be started: " + e.getMessage(), e);
        }
        return rows();
    }

    /** What is done, by the time that it takes. */
    private double share(double warmPart) {
        double warmNanos = plan.warmUp().toNanos();
        double done = warm ? warmNanos : warmPart * warmNanos;
        return (done + clustersDone * CLUSTER_NANOS) / (warmNanos + plan.clusters() * CLUSTER_NANOS);
    }

    private void on(Setup setup, EventLoops loops, EchoProcess echoProcess, Consumer<ThesisRun> use) {
        RpcClientConfig config =
                RpcClientConfig.builder().callsPendingMax(CALLS_PENDING_MAX).build();
        try (RunningCluster cluster = starter.start(setup.nodes(), setup.replicas(), List.of());
                RpcClient node = RpcClient.create(
                        loops, socket(cluster.nodes().get(0).address()), config, new SplittableRandom(1));
                RpcClient echo = RpcClient.create(loops, echoProcess.address(), config, new SplittableRandom(2))) {
            use.accept(new ThesisRun(plan.tags(), node, echo, raw, ticker));
        }
    }

    /** On several clusters: what was compiled for one is thrown away when the first ends, and when another kind begins. */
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
                .forEach((experiment, sample) -> of(bySetup, experiment).cold().add(sample));
        for (int i = 0; i < plan.samplesPerRun(); i++) {
            run.round()
                    .forEach((experiment, sample) ->
                            of(bySetup, experiment).warm().add(sample));
        }
    }

    private static Times of(Map<Experiment, Times> bySetup, Experiment experiment) {
        return bySetup.computeIfAbsent(experiment, key -> new Times(new ArrayList<>(), new ArrayList<>()));
    }

    private static InetSocketAddress socket(HostPort address) {
        return InetSocketAddress.createUnresolved(address.host().toString(), address.port());
    }

    private List<ThesisRow> rows() {
        List<ThesisRow> rows = new ArrayList<>();
        for (Experiment experiment : Experiment.values()) {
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
                summary(measured.warm(), Sample::nanos),
                summary(measured.warm(), Sample::floorNanos).medianMillis(),
                summary(measured.warm(), Sample::rawNanos).medianMillis(),
                measured.warm().stream().mapToInt(Sample::repeated).sum(),
                summary(measured.cold(), Sample::nanos).medianMillis());
    }

    private static Summary summary(List<Sample> samples, ToLongFunction<Sample> part) {
        return Summary.ofNanos(samples.stream().mapToLong(part).toArray());
    }
}
