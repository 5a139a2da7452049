// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

import io.tagbahn.bench.harness.CountingCluster;
import io.tagbahn.bench.harness.Program;
import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.process.ChildProcesses;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import io.tagbahn.server.ring.Placement;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Measures how the cost of repeated reads grows with the number of nodes. Concurrent reads on a node share their
 * confirmations, so each cluster is measured with a fixed load in total and with a fixed load per node.
 *
 * @param nodes cluster sizes, ascending
 * @param replicas of every cluster, or {@link Placement#ALL}
 * @param rounds how often the clusters take turns; a row is the round with the median CPU time
 * @param length measurement time per row and round
 * @param warmUp warm-up time per kind of read and per node, because the compilers of all nodes share the machine
 */
public record ReadBench(List<Integer> nodes, int replicas, int rounds, Duration length, Duration warmUp) {
    public ReadBench {
        nodes = List.copyOf(nodes);
        ScalePlan.check("nodes", nodes, ScalePlan.NODES_MAX);
        Placement.checkReplicas(replicas);
        if (length.toSeconds() < 1 || length.toNanosPart() != 0) {
            throw new IllegalArgumentException(
                    "duration must be 1 or more whole seconds, got " + length.toMillis() + " ms");
        }
        if (warmUp.isNegative() || warmUp.toNanosPart() != 0) {
            throw new IllegalArgumentException("warm-up must be whole seconds, got " + warmUp.toMillis() + " ms");
        }
    }

    /** The full run: about twenty minutes. */
    public static ReadBench full() {
        return new ReadBench(
                List.of(1, 3, 5, 9), ScalePlan.REPLICAS_USUAL, 5, Duration.ofSeconds(2), Duration.ofSeconds(10));
    }

    public static ReadBench quick() {
        return new ReadBench(List.of(3, 5), ScalePlan.REPLICAS_USUAL, 1, Duration.ofSeconds(1), Duration.ofSeconds(1));
    }

    /** @param generation the first generation of its registrations: the current time in milliseconds */
    public List<ReadRow> run(ChildProcesses children, long generation, LongSupplier ticker, Progress progress)
            throws IOException, InterruptedException {
        Program.WRK.executable(); // fails before any node starts
        List<CountingCluster> clusters = new ArrayList<>();
        List<RpcClient> allClients = new ArrayList<>();
        try (EventLoops loops = EventLoops.start("scale", 1, ticker)) {
            try {
                Map<Integer, ReadMeter> meters = new LinkedHashMap<>();
                for (int size : nodes) {
                    progress.at((double) meters.size() / (nodes.size() + 1), "starting " + size + " nodes");
                    CountingCluster cluster = CountingCluster.start(
                            size,
                            replicas,
                            ScaleBench.jvm(size),
                            List.of("http.listen=127.0.0.1:0"),
                            children.path("cluster-" + size));
                    clusters.add(cluster);
                    List<RpcClient> clients = clients(cluster, loops);
                    allClients.addAll(clients);
                    ReadMeter meter = new ReadMeter(children, cluster, clients, generation, ticker);
                    meter.fill();
                    meters.put(size, meter);
                }
                progress.at((double) meters.size() / (nodes.size() + 1), "measuring repeated reads");
                List<ReadRow> rows = new ArrayList<>();
                // Concepts come first, because lookups by name would hide what a node that serves only concepts costs.
                for (RepeatedRead read : List.of(
                        RepeatedRead.CONCEPT, RepeatedRead.CONCEPT_STALE, RepeatedRead.NAME, RepeatedRead.NAME_STALE)) {
                    rows.addAll(measure(read, meters));
                }
                rows.sort(Comparator.comparing(ReadRow::read));
                progress.at(1, "done");
                return rows;
            } finally {
                allClients.forEach(RpcClient::close);
                clusters.forEach(CountingCluster::close);
            }
        }
    }

    private static List<RpcClient> clients(CountingCluster cluster, EventLoops loops) {
        return cluster.nodes().stream()
                .map(node -> RpcClient.create(
                        loops,
                        InetSocketAddress.createUnresolved(
                                node.address().host().toString(), node.address().port()),
                        RpcClientConfig.builder().build(),
                        new SplittableRandom(node.address().port())))
                .toList();
    }

    /** The clusters take turns, so that a change in the machine's speed affects all of them. */
    private List<ReadRow> measure(RepeatedRead read, Map<Integer, ReadMeter> meters)
            throws IOException, InterruptedException {
        for (Map.Entry<Integer, ReadMeter> meter : meters.entrySet()) {
            if (!warmUp.isZero()) {
                meter.getValue()
                        .measure(read, meter.getKey() * ReadMeter.CONNECTIONS, warmUp.multipliedBy(meter.getKey()));
            }
        }
        record Load(int size, int connections) {}
        Map<Load, List<ReadRow>> samples = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (Map.Entry<Integer, ReadMeter> meter : meters.entrySet()) {
                for (int factor : IntStream.of(1, meter.getKey()).distinct().toArray()) {
                    Load load = new Load(meter.getKey(), factor * ReadMeter.CONNECTIONS);
                    samples.computeIfAbsent(load, first -> new ArrayList<>())
                            .add(meter.getValue().measure(read, load.connections(), length));
                }
            }
        }
        return samples.values().stream().map(ReadBench::median).toList();
    }

    /** Returns the round with the median CPU time, and with the errors of all rounds. */
    private static ReadRow median(List<ReadRow> rounds) {
        return rounds.stream()
                .sorted(Comparator.comparingDouble(ReadRow::cpuMicros))
                .toList()
                .get(rounds.size() / 2)
                .withErrors(rounds.stream().mapToLong(ReadRow::errors).sum());
    }
}
