// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A cluster that forgets its leases when it restarts. Each node is behind a link that can be frozen. */
final class TestCluster implements AutoCloseable {

    /** For tests of what a client does when the registry has forgotten its leases. */
    static final Map<String, String> FORGETFUL = Map.of("lease.checkpoint", "false", "node.drain", "0s");

    private final RegistryCluster cluster;
    private final List<TcpProxy> links = new ArrayList<>();

    TestCluster(Path folder, int size, Map<String, String> further) throws IOException {
        Map<String, String> settings = new HashMap<>(FORGETFUL);
        settings.putAll(further);
        cluster = RegistryCluster.start(folder, size, settings);
        for (Node node : cluster.nodes()) {
            links.add(new TcpProxy(node.address()));
        }
    }

    void awaitReady() {
        cluster.awaitReady();
    }

    Node node(int index) {
        return cluster.node(index);
    }

    TcpProxy link(int index) {
        return links.get(index);
    }

    /** Returns a configuration that reaches the nodes through their links. */
    RegistryClientConfig throughLinks() {
        return TestClients.patient(links.stream().map(TcpProxy::address).toArray(String[]::new));
    }

    /** Returns a configuration that no frozen link affects. */
    RegistryClientConfig direct() {
        return TestClients.patient(cluster.addresses());
    }

    /** Crashes these nodes together and starts them again, without their leases. */
    void restart(List<Integer> indexes) {
        cluster.crashAndRestart(indexes);
    }

    @Override
    public void close() throws IOException {
        for (TcpProxy link : links) {
            link.close();
        }
        cluster.close();
    }
}
