// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.server.node.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Nodes in this process, each behind a link that can be frozen. A node keeps its address and its files across restarts. */
final class TestCluster implements AutoCloseable {

    private final Path folder;
    private final Map<String, String> settings = new HashMap<>(Map.of(
            "cluster.plain", "true",
            "cluster.settle", "200ms",
            "cluster.repair-interval", "500ms",
            "node.drain", "0ms",
            "http.listen", "off"));
    private final List<Node> nodes = new ArrayList<>();
    private final List<TcpProxy> links = new ArrayList<>();

    TestCluster(Path folder, int size, Map<String, String> further) throws IOException {
        this.folder = folder;
        // Another test's node may get the port of a crashed member, and must not be taken for it.
        settings.put("cluster.name", "test-" + UUID.randomUUID());
        settings.putAll(further);
        for (int index = 0; index < size; index++) {
            nodes.add(start(index, 0, addresses()));
            links.add(new TcpProxy(nodes.get(index).address()));
        }
        awaitReady();
    }

    static Path dataDirectory(Path folder, int index) {
        return folder.resolve("n" + index).resolve("node");
    }

    private Node start(int index, int port, List<String> seeds) {
        Map<String, String> own = new HashMap<>(settings);
        if (!seeds.isEmpty()) {
            own.put("cluster.seeds", String.join(",", seeds));
        }
        return TestNodes.start(folder.resolve("n" + index), port, own);
    }

    private List<String> addresses() {
        return nodes.stream().map(TestNodes::address).toList();
    }

    void awaitReady() {
        TestNodes.await()
                .until(() -> nodes.stream().allMatch(node -> node.status().ready()));
    }

    Node node(int index) {
        return nodes.get(index);
    }

    TcpProxy link(int index) {
        return links.get(index);
    }

    /** Returns a configuration that reaches the nodes through their links. */
    RegistryClientConfig throughLinks() {
        return TestNodes.patient(links.stream().map(TcpProxy::address).toArray(String[]::new));
    }

    /** Returns a configuration that no frozen link affects. */
    RegistryClientConfig direct() {
        return TestNodes.patient(addresses().toArray(String[]::new));
    }

    /** Crashes these nodes together and starts them again, without their leases. */
    void restart(List<Integer> indexes) {
        List<Integer> ports =
                nodes.stream().map(node -> node.address().getPort()).toList();
        List<String> seeds = nodes.size() == 1 ? List.of() : addresses();
        indexes.forEach(index -> nodes.get(index).kill());
        // They start in parallel, because a node that remembers other members waits 30 s for one of them.
        Map<Integer, CompletableFuture<Node>> starting = new HashMap<>();
        for (int index : indexes) {
            starting.put(
                    index,
                    CompletableFuture.supplyAsync(
                            () -> start(index, ports.get(index), seeds), task -> new Thread(task).start()));
        }
        starting.forEach((index, node) -> nodes.set(index, node.join()));
        awaitReady();
    }

    @Override
    public void close() throws IOException {
        for (TcpProxy link : links) {
            link.close();
        }
        nodes.forEach(Node::kill);
    }
}
