// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.NodeConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Nodes inside this process. */
public final class TestNodes {

    public static final Duration PATIENCE = Duration.ofSeconds(30);

    private TestNodes() {}

    /** Starts a wait that polls often and gives up late. */
    public static ConditionFactory await() {
        return Awaitility.await().pollInterval(Duration.ofMillis(10)).atMost(PATIENCE);
    }

    /** @param port 0 for a free one */
    public static Node start(Path folder, int port) {
        return start(folder, port, Map.of());
    }

    static Node start(Path folder, int port, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("node.listen", "127.0.0.1:" + port);
        // Any free port: an outgoing connection may have taken the one after the client port.
        all.putIfAbsent("cluster.listen", "127.0.0.1:0");
        // These tests are about what a client does when the registry has forgotten its leases.
        all.putIfAbsent("lease.checkpoint", "false");
        all.put("node.data-dir", folder.resolve("node").toString());
        return Node.start(NodeConfig.parse(all));
    }

    /** A client configuration with timeouts long enough for a slow machine. */
    static RegistryClientConfig patient(Node node) {
        return patient(address(node));
    }

    static RegistryClientConfig patient(String... registries) {
        return RegistryClientConfig.defaults()
                .withRegistries(registries)
                // Tests that cut a link need the client to use only that link.
                .withNodes(NodesConfig.defaults().withoutFollowing())
                .withCall(CallConfig.defaults().withReadTimeout(PATIENCE).withWriteTimeout(PATIENCE))
                .withLease(LeaseConfig.defaults().withCloseTimeout(PATIENCE))
                .withInference(
                        InferenceConfig.defaults().withCallTimeout(PATIENCE).withTimeout(PATIENCE));
    }

    static String address(Node node) {
        return "127.0.0.1:" + node.address().getPort();
    }
}
