// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.testsupport.ClassCleanup;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Starts a DNS-enabled node, a Thrift caller and a DNS client for each test. */
final class TestingDnsNode implements BeforeEachCallback, AfterEachCallback {

    private final Map<String, String> settings;
    private @Nullable Running running;

    private record Running(Path folder, Node node, TestingCaller caller, TestingDns dns) {}

    /** @param settings added to the listener settings */
    TestingDnsNode(Map<String, String> settings) {
        this.settings = Map.copyOf(settings);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        running = started(ClassCleanup.newDirectory(), Map.of());
    }

    private Running started(Path folder, Map<String, String> more) {
        Map<String, String> all = new HashMap<>(Map.of("dns.listen", "127.0.0.1:0"));

        all.putAll(settings);
        all.putAll(more);
        Node node = TestNodes.start(folder, all);
        return new Running(
                folder,
                node,
                new TestingCaller(node.address()),
                new TestingDns(node.dnsAddress().orElseThrow()));
    }

    private void stop() {
        dns().close();
        caller().close();
        node().close();
    }

    /** Restarts the node with other settings. */
    void restart(Map<String, String> more) {
        stop();
        running = started(running().folder(), more);
    }

    private Running running() {
        return Objects.requireNonNull(running);
    }

    Node node() {
        return running().node();
    }

    TestingCaller caller() {
        return running().caller();
    }

    TestingDns dns() {
        return running().dns();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        stop();
    }
}
