// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.server.node.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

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
        settings.putAll(further);
        for (int index = 0; index < size; index++) {
            nodes.add(start(index, 0, nodes));
            links.add(new TcpProxy(nodes.get(index).address()));
        }
        awaitReady();
    }

    static Path dataDirectory(Path folder, int index) {
        return folder.resolve("n" + index).resolve("node");
    }

    private Node start(int index, int port, List<Node> seeds) {
        Map<String, String> own = new HashMap<>(settings);
        if (!seeds.isEmpty()) {
            own.put(
                    "cluster.seeds",
                    String.join(",", seeds.stream().map(TestNodes::address).toList()));
        }
        return TestNodes.start(folder.resolve("n" + index), port, own);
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
        return TestNodes.patient(nodes.stream().map(TestNodes::address).toArray(String[]::new));
    }

    /** Crashes these nodes together and starts them again, without their leases. */
    void restart(List<Integer> indexes) {
        List<Integer> ports =
                nodes.stream().map(node -> node.address().getPort()).toList();
        List<Node> running = new ArrayList<>(nodes);
        for (int index : indexes) {
            nodes.get(index).kill();
            running.remove(nodes.get(index));
        }
        for (int index : indexes) {
            nodes.set(index, start(index, ports.get(index), running));
            running.add(nodes.get(index));
        }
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
