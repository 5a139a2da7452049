// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.file.Path;
import java.util.Map;

/** One of the {@link TestNodes}, with its addresses as commands take them. */
final class TestingNode implements AutoCloseable {

    private final Node node;

    private TestingNode(Node node) {
        this.node = node;
    }

    static TestingNode start(Path data) {
        return start(data, Map.of());
    }

    static TestingNode start(Path data, int port) {
        return new TestingNode(TestNodes.start(data, port, Map.of()));
    }

    static TestingNode start(Path data, Map<String, String> settings) {
        return new TestingNode(TestNodes.start(data, settings));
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
