// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Unreachable;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Namespaces, views and fallback against a real node. */
@Tag("extended")
class NamespacedClientTest {

    private static Node node;
    private static RegistryClient registry;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = TestNodes.start(folder);
        registry = RegistryClient.connect(TestClients.patient(node));
        create("staging");
        create("preview", "staging");
    }

    @AfterAll
    static void stop() {
        registry.close();
        node.close();
    }

    private static void create(String name, String... fallback) {
        registry.namespaces()
                .put(new NamespaceInfo(
                        new Namespace(name),
                        Stream.of(fallback).map(Namespace::new).toList()));
    }

    /** Registers an instance whose id is the same in every namespace. */
    private static Registration register(RegistryClient client, String service, int port) {
        return client.register(
                SimulatedClient.instance(service, port).withId(new InstanceId(service)),
                SimulatedClient.tags("urn:" + service));
    }

    private static List<Integer> ports(List<Instance> instances) {
        return instances.stream().map(Instance::port).toList();
    }

    @Test
    void viewsShareAConnectionAndCloseWithTheirClient() {
        try (RegistryClient client = RegistryClient.connect(TestClients.patient(node))) {
            long accepted = node.rpcStats().connectionsAccepted();
            RegistryClient preview = client.inNamespace("preview");
            register(client, "books", 1);
            register(client.inNamespace("staging"), "books", 2);
            register(preview, "books", 3);

            assertThat(ports(client.discover("books").instances())).containsExactly(1);
            assertThat(ports(preview.discover("books").instances())).containsExactly(3);
            assertThat(node.rpcStats().connectionsAccepted()).isEqualTo(accepted + 1);

            preview.close();
            assertThatThrownBy(() -> preview.discover("books")).isInstanceOf(Unreachable.class);
            assertThatThrownBy(() -> register(preview, "films", 4)).isInstanceOf(Unreachable.class);
            assertThatThrownBy(() ->
                            client.inNamespace("preview").withoutFallback().discover("books"))
                    .isInstanceOf(NoPeersAvailable.class);
            assertThat(ports(client.inNamespace("staging").discover("books").instances()))
                    .containsExactly(2);
        }
        assertThatThrownBy(() -> registry.inNamespace("staging").discover("books"))
                .isInstanceOf(NoPeersAvailable.class);
    }

    @Test
    void watchMovesToTheFallbackAndBackWithoutAnEmptyOrMergedList() {
        List<List<Integer>> lists = new CopyOnWriteArrayList<>();
        RegistryClient preview = registry.inNamespace("preview");
        register(registry.inNamespace("staging"), "cards", 1);
        Registration own = register(preview, "cards", 2);
        try (InstanceWatch watch = InstanceWatch.trustingEmptyLists(
                registry, CallTarget.named("cards").inNamespace("preview"), instances -> lists.add(ports(instances)))) {
            await().until(() -> lists.size() == 1);
            own.deregister();
            await().until(() -> lists.size() == 2);
            assertThat(watch.instances().orElseThrow())
                    .extracting(Instance::namespace)
                    .containsExactly(new Namespace("staging"));
            register(preview, "cards", 3);
            await().until(() -> lists.size() == 3);
        }
        assertThat(lists).containsExactly(List.of(2), List.of(1), List.of(3));
    }

    @Test
    void cacheFileServesEachNamespaceItsOwnResults(@TempDir Path folder) throws IOException {
        register(registry, "maps", 1);
        register(registry.inNamespace("staging"), "maps", 2);
        try (TcpProxy link = new TcpProxy(node.address())) {
            RegistryClientConfig config = TestClients.patient(link.address())
                    .withKept(KeptConfig.defaults().withFile(folder.resolve("cache")));
            try (RegistryClient client = RegistryClient.connect(config)) {
                client.discover("maps");
                client.inNamespace("staging").discover("maps");
            }
            link.cut();
            try (RegistryClient client = RegistryClient.connect(config.withNamespace("staging"))) {
                assertThat(ports(client.discover("maps").instances())).containsExactly(2);
                assertThat(ports(client.inNamespace("default").discover("maps").instances()))
                        .containsExactly(1);
                assertThatThrownBy(() -> client.inNamespace("preview").discover("maps"))
                        .isInstanceOfAny(Unreachable.class, OutcomeUnknown.class);
            }
        }
    }

    @Test
    void gracePeriodDoesNotMergeAResultWithThatOfTheFallback() throws IOException {
        registry.inNamespace("staging").register("songs", "10.0.0.1:1");
        Registration own = registry.inNamespace("preview").register("songs", "10.0.0.1:2");
        try (TcpProxy link = new TcpProxy(node.address());
                RegistryClient client = RegistryClient.connect(
                        TestClients.patient(link.address()).withNamespace("preview"))) {
            client.discover("songs");
            link.cut();
            assertThat(client.discover("songs").freshness().stale()).isTrue();
            own.deregister();
            link.restore();
            await().until(() -> ports(client.discover("songs").instances()).contains(1));
            assertThat(ports(client.discover("songs").instances())).containsExactly(1);
        }
    }

    @Test
    void deletedNamespaceEmptiesWatchesAndIsAnErrorDespiteTheCache() {
        create("doomed");
        try (RegistryClient client = RegistryClient.connect(TestClients.patient(node)
                        .withNamespace("doomed")
                        .withKept(KeptConfig.defaults().withRefreshEvery(Duration.ofMillis(50))));
                InstanceWatch watch = InstanceWatch.trustingEmptyLists(
                        client, CallTarget.named("games"), InstanceWatch.Listener.NONE)) {
            register(client, "games", 1);
            client.discover("games");
            await().until(() -> !watch.instances().orElse(List.of()).isEmpty());

            registry.namespaces().deleteWithInstances(new Namespace("doomed"));

            await().untilAsserted(() -> {
                assertThatThrownBy(() -> client.discover("games")).isInstanceOf(NotFound.class);
                assertThat(watch.instances()).contains(List.of());
            });
        }
    }

    @Test
    void inferenceInTheClientFallsBackUnlessThatIsTurnedOff() {
        RegistryClient preview = registry.inNamespace("preview");
        register(registry.inNamespace("staging"), "mail", 1);

        assertThat(ports(preview.semanticDiscover("urn:mail").instances())).containsExactly(1);
        assertThat(ports(SemanticIndex.over(preview, List.of())
                        .discover("urn:mail")
                        .instances()))
                .containsExactly(1);
        assertThat(SemanticIndex.over(preview.withoutFallback(), List.of())
                        .discover("urn:mail")
                        .matches())
                .isEmpty();
        register(preview, "mail", 2);
        assertThat(ports(SemanticIndex.over(preview, List.of())
                        .discover("urn:mail")
                        .instances()))
                .containsExactly(2);
    }
}
