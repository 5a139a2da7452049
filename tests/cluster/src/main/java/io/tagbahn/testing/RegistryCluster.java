// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testing;

import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.NodeConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** A cluster of in-process nodes, which keep their addresses and data across restarts. */
public final class RegistryCluster implements AutoCloseable {

    private static final Duration READY_WITHIN = Duration.ofSeconds(30);

    private final Path folder;
    private final List<String> addresses;
    private final Map<String, String> further;
    private final List<Optional<Node>> nodes = new ArrayList<>();

    private RegistryCluster(Path folder, List<String> addresses, Map<String, String> further) {
        this.further = Map.copyOf(further);
        this.folder = folder;
        this.addresses = List.copyOf(addresses);
        addresses.forEach(any -> nodes.add(Optional.empty()));
    }

    /** Starts a cluster and waits until all nodes are ready. */
    public static RegistryCluster start(Path folder, int size) {
        return start(folder, size, Map.of());
    }

    /** Starts a cluster with additional settings and waits until all nodes are ready. */
    public static RegistryCluster start(Path folder, int size, Map<String, String> further) {
        RegistryCluster cluster = new RegistryCluster(folder, freeAddresses(size), further);
        try {
            IntStream.range(0, size).forEach(cluster::start);
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    static List<String> freeAddresses(int size) {
        List<ServerSocket> held = new ArrayList<>();
        try {
            for (int i = 0; i < size; i++) {
                held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return held.stream()
                    .map(socket -> "127.0.0.1:" + socket.getLocalPort())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            held.forEach(RegistryCluster::close);
        }
    }

    private static void close(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the comma-separated addresses of all nodes. */
    public String addresses() {
        return String.join(",", addresses);
    }

    public int size() {
        return addresses.size();
    }

    /** Starts a stopped node and waits until all running nodes are ready. */
    public void start(int place) {
        List<String> seeds = IntStream.range(0, size())
                .filter(each -> each != place && nodes.get(each).isPresent())
                .mapToObj(addresses::get)
                .toList();
        Map<String, String> settings = settings(folder, place, addresses.get(place), seeds);
        settings.putAll(further);
        nodes.set(place, Optional.of(Node.start(NodeConfig.parse(settings))));
        await().atMost(READY_WITHIN)
                .until(() -> nodes.stream()
                        .allMatch(node -> node.isEmpty() || node.get().status().ready()));
    }

    /** Returns the settings of the node with the given index, whose data directory is under {@code folder}. */
    static Map<String, String> settings(Path folder, int place, String address, List<String> seeds) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "node.id", "node-" + place,
                "node.listen", address,
                "node.data-dir", dataDirectory(folder, place).toString(),
                "node.drain", "1s",
                "cluster.listen", "127.0.0.1:0",
                "cluster.settle", "1s",
                "cluster.repair-interval", "500ms",
                "cluster.handover", "10s",
                "http.listen", "off"));
        if (!seeds.isEmpty()) {
            settings.put("cluster.seeds", String.join(",", seeds));
        }
        return settings;
    }

    static Path dataDirectory(Path folder, int place) {
        return folder.resolve("node-" + place);
    }

    /** Stops a node gracefully, so that it hands over its data. */
    public void stop(int place) {
        nodes.set(place, nodes.get(place).flatMap(node -> {
            node.close();
            return Optional.<Node>empty();
        }));
    }

    /** Stops a node abruptly, without notifying the others. */
    public void kill(int place) {
        nodes.set(place, nodes.get(place).flatMap(node -> {
            node.kill();
            return Optional.<Node>empty();
        }));
    }

    public void restart(int place) {
        stop(place);
        start(place);
    }

    @Override
    public void close() {
        IntStream.range(0, size()).forEach(this::kill);
    }
}
