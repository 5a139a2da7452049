// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Tag;
import io.tagbahn.net.Addresses;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** One registry node for a test class, and routers, instances and callers that are closed after each test. */
abstract class RouterFixture {

    static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    static RegistryClient registry;
    private static Node node;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @BeforeAll
    static void startRegistry(@TempDir Path folder) {
        node = TestNodes.start(folder, Map.of("http.listen", "off"));
        registry = RegistryClient.connect(TestClients.config().withRegistries(Addresses.format(node.address())));
    }

    @AfterAll
    static void stopRegistry() {
        registry.close();
        node.close();
    }

    @AfterEach
    void closeEverything() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    Router start(RouterConfig core, TChannelConfig config) {
        return closing(Router.start(registry, core, List.of(TChannelListener.factory(config))));
    }

    InetSocketAddress router(TChannelConfig config) {
        return start(RouterConfig.defaults(), config).address(TChannelListener.PROTOCOL);
    }

    InetSocketAddress router() {
        return router(TChannelConfig.on(ANY_PORT));
    }

    Peer caller(InetSocketAddress router) throws IOException {
        return closing(Peer.open(router, "0.0.0.0:0"));
    }

    /** Starts an instance and registers it through the registry's own API. */
    Backend registered(String service, String... tags) throws IOException {
        Backend backend = closing(new Backend());
        register(backend.as(service), tags);
        return backend;
    }

    void register(Instance instance, String... tags) {
        closing(registry.register(instance, Tag.parseAll("tags", List.of(tags))));
    }
}
