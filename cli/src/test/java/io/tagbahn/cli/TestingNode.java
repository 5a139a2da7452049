// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.NodeConfig;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A real node on a free local port. */
final class TestingNode implements AutoCloseable {

    private final Node node;

    private TestingNode(Node node) {
        this.node = node;
    }

    static TestingNode start(Path data) {
        return start(data, 0);
    }

    static TestingNode start(Path data, int port) {
        return new TestingNode(Node.start(NodeConfig.parse(
                // Not the client port plus one: an outgoing connection may have taken it.
                Map.of(
                        "node.listen",
                        "127.0.0.1:" + port,
                        "cluster.listen",
                        "127.0.0.1:0",
                        "node.data-dir",
                        data.toString(),
                        "node.drain",
                        "1s"))));
    }

    /** Starts a node with additional settings. */
    static TestingNode start(Path data, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "node.listen",
                "127.0.0.1:0",
                "cluster.listen",
                "127.0.0.1:0",
                "node.data-dir",
                data.toString(),
                "node.drain",
                "1s"));
        settings.putAll(more);
        return new TestingNode(Node.start(NodeConfig.parse(settings)));
    }

    String address() {
        return node.advertised().toString();
    }

    int port() {
        return node.advertised().port();
    }

    int httpPort() {
        return node.httpAddress().orElseThrow().getPort();
    }

    int dnsPort() {
        return node.dnsAddress().orElseThrow().getPort();
    }

    String id() {
        return node.id();
    }

    void kill() {
        node.kill();
    }

    @Override
    public void close() {
        node.close();
    }
}
