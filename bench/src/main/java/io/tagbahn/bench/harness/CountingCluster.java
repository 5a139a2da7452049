// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

import io.tagbahn.bench.process.ChildProcess;
import io.tagbahn.bench.process.Jvm;
import io.tagbahn.bench.process.ProcessUsage;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.RegistryException;
import io.tagbahn.server.ring.Placement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A cluster of {@linkplain ClusteredNode node processes} that report their heap and counters. */
public final class CountingCluster implements RunningCluster {

    private static final long READY_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Path folder;
    private final List<ChildProcess> processes = new ArrayList<>();
    private final List<HostPort> addresses = new ArrayList<>();

    private CountingCluster(Path folder) {
        this.folder = folder;
    }

    /**
     * Starts an empty cluster and returns when all nodes are ready and see each other.
     *
     * @param jvm JVM arguments for each node
     * @param folder holds the nodes' data and logs
     */
    public static CountingCluster start(int nodes, int replicas, List<String> jvm, Path folder) {
        return start(nodes, replicas, jvm, List.of(), folder);
    }

    /** @param settings additional settings for each node, as {@code key=value} */
    public static CountingCluster start(int nodes, int replicas, List<String> jvm, List<String> settings, Path folder) {
        CountingCluster cluster = new CountingCluster(folder);
        try {
            for (int i = 1; i <= nodes; i++) {
                cluster.start(i, replicas, jvm, settings);
            }
            for (HostPort address : cluster.addresses) {
                awaitAll(address, nodes);
            }
            return cluster;
        } catch (IOException e) {
            cluster.close();
            throw new UncheckedIOException(e.getMessage(), e);
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void start(int number, int replicas, List<String> jvm, List<String> settings) throws IOException {
        Path own = Files.createDirectories(folder.resolve("node-" + number));
        List<String> arguments = new ArrayList<>(List.of(
                own.toString(),
                "node.id=node-" + number,
                "cluster.replicas=" + Placement.format(replicas),
                "cluster.handover=1ms"));
        arguments.addAll(settings);
        if (number > 1) {
            arguments.add("cluster.seeds=" + addresses.get(0));
        }
        ChildProcess process = Jvm.start(
                jvm,
                ClusteredNode.class,
                arguments,
                ProcessBuilder.Redirect.to(own.resolve("node.log").toFile()));
        processes.add(process);
        addresses.add(HostPort.parse(process.readLine("ready")));
    }

    /** Waits until a node is ready and lists the given number of members. */
    static void awaitAll(HostPort address, int nodes) throws IOException {
        long endNanos = System.nanoTime() + READY_NANOS_MAX;
        try (RegistryClient client = RegistryClient.connect(address.toString())) {
            while (!isComplete(client, nodes)) {
                if (System.nanoTime() - endNanos > 0) {
                    throw new IOException("the nodes did not form a cluster within two minutes");
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    private static boolean isComplete(RegistryClient client, int nodes) {
        try {
            return client.status().ready() && client.members().size() == nodes;
        } catch (RegistryException e) {
            return false; // not ready yet
        }
    }

    @Override
    public List<RunningNode> nodes() {
        List<RunningNode> nodes = new ArrayList<>();
        for (int i = 0; i < processes.size(); i++) {
            nodes.add(new RunningNode(addresses.get(i), processes.get(i).pid(), folder.resolve("node-" + (i + 1))));
        }
        return nodes;
    }

    /** Runs a garbage collection on a node and returns its heap in use. */
    public long heapBytes(int node) throws IOException {
        processes.get(node).sendLine(ClusteredNode.HEAP);
        return Long.parseLong(processes.get(node).readLine());
    }

    /** The HTTP port of each node; 0 if HTTP is off. */
    public List<Integer> httpPorts() throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (ChildProcess process : processes) {
            process.sendLine(ClusteredNode.HTTP);
            ports.add(Integer.parseInt(process.readLine()));
        }
        return ports;
    }

    /** Resident memory of a node's process; 0 if the OS does not report it. */
    public long residentBytes(int node) throws IOException {
        return ProcessUsage.residentBytes(processes.get(node).pid()).orElse(0);
    }

    /** CPU time of each node since its start. */
    public List<Duration> cpu() {
        return processes.stream()
                .map(process -> ProcessUsage.cpu(process.pid()))
                .toList();
    }

    /** The counters, summed over all nodes. */
    public Map<String, Long> counters() throws IOException {
        Map<String, Long> counted = new HashMap<>();
        for (ChildProcess process : processes) {
            process.sendLine(ClusteredNode.COUNTERS);
            for (String each : process.readLine().split(" ", -1)) {
                int equals = each.lastIndexOf('=');
                counted.merge(each.substring(0, equals), Long.parseLong(each.substring(equals + 1)), Long::sum);
            }
        }
        return counted;
    }

    @Override
    public void close() {
        processes.forEach(ChildProcess::kill);
    }
}
