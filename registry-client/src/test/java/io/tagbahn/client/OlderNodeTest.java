// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.ServiceNamesResult;
import io.tagbahn.wire.WireErrors;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A namespace is never sent to a node that would ignore it, and inference does without a catalog that a node refuses. */
@Tag("extended")
class OlderNodeTest {

    private static final LeaseRef LEASE = new LeaseRef(new InstanceId("cards-1"), 0);

    private final EventLoops loops = EventLoops.start("stub", 1, System::nanoTime);
    private final List<String> writes = new CopyOnWriteArrayList<>();
    private final AtomicInteger probes = new AtomicInteger();

    @AfterEach
    void stop() {
        loops.close();
    }

    private RpcService.Builder node(String name) {
        return RpcService.builder()
                .<Discovery.deregister_args, Discovery.deregister_result>method(
                        "deregister", Discovery.deregister_args::new, (arguments, call) -> {
                            writes.add(name);
                            return CompletableFuture.completedFuture(new Discovery.deregister_result());
                        });
    }

    private RpcServer older(int port) {
        return start(node("older"), port);
    }

    private RpcServer newer() {
        return start(
                node("newer")
                        .<Discovery.listNamespaces_args, Discovery.listNamespaces_result>method(
                                "listNamespaces", Discovery.listNamespaces_args::new, (arguments, call) -> {
                                    probes.incrementAndGet();
                                    return CompletableFuture.completedFuture(
                                            new Discovery.listNamespaces_result().setSuccess(List.of()));
                                }),
                0);
    }

    private RpcServer start(RpcService.Builder service, int port) {
        return RpcServer.start(
                loops,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                service.build(),
                RpcLimits.defaults());
    }

    private static RegistryClient staging(RpcServer... servers) {
        return RegistryClient.connect(TestClients.patient(Stream.of(servers)
                        .map(server -> "127.0.0.1:" + server.address().getPort())
                        .toArray(String[]::new))
                .withNamespace("staging"));
    }

    @Test
    void olderNodeServesOnlyTheDefaultNamespace() {
        try (RpcServer older = older(0);
                RegistryClient client = staging(older)) {
            assertThatThrownBy(() -> client.deregister(LEASE))
                    .isInstanceOf(NotReady.class)
                    .hasMessageContainingAll("'staging'", "earlier release");
            assertThat(writes).isEmpty();

            client.inNamespace("default").deregister(LEASE);
            assertThat(writes).containsExactly("older");
        }
    }

    @Test
    void callsMoveToANewerNodeWhichIsProbedOnce() {
        try (RpcServer older = older(0);
                RpcServer newer = newer();
                RegistryClient client = staging(older, newer)) {
            for (int i = 0; i < 10; i++) {
                client.inNamespace("team-" + i).deregister(LEASE);
            }
            assertThat(writes).hasSize(10).containsOnly("newer");
            assertThat(probes).hasValue(1);
        }
    }

    @Test
    void rollbackBehindTheSameAddressIsNoticed() {
        RpcServer newer = newer();
        int port = newer.address().getPort();
        try (RegistryClient client = staging(newer)) {
            try (newer) {
                client.deregister(LEASE);
            }
            // The port is released only when its event loop next polls.
            try (RpcServer older =
                    await().ignoreException(UncheckedIOException.class).until(() -> older(port), Objects::nonNull)) {
                await().untilAsserted(() ->
                        assertThatThrownBy(() -> client.deregister(LEASE)).hasMessageContaining("earlier release"));
                assertThat(older.stats().connectionsOpen()).isEqualTo(1);
                assertThat(writes).containsExactly("newer");
            }
        }
    }

    /** Release 0.2.0 denies the catalog to a limited token, and refuses it during a recovery. */
    @ParameterizedTest(name = "denied: {0}")
    @ValueSource(booleans = {true, false})
    void copyListsTheTagsIfTheCatalogIsRefused(boolean isDenied) {
        List<String> tags = new CopyOnWriteArrayList<>(List.of("urn:card"));
        RegistryException refusal =
                isDenied ? new Unauthorized("may not read the catalog") : new NotReady("recovering", Optional.empty());
        RpcService.Builder service = RpcService.builder()
                .<Discovery.catalog_args, Discovery.catalog_result>method(
                        "catalog", Discovery.catalog_args::new, (arguments, call) -> {
                            probes.incrementAndGet();
                            return CompletableFuture.completedFuture(
                                    WireErrors.fail(new Discovery.catalog_result(), refusal)
                                            .orElseThrow());
                        })
                .<Discovery.serviceNames_args, Discovery.serviceNames_result>method(
                        "serviceNames",
                        Discovery.serviceNames_args::new,
                        (arguments, call) -> CompletableFuture.completedFuture(new Discovery.serviceNames_result()
                                .setSuccess(new ServiceNamesResult(List.copyOf(tags)))));
        try (RpcServer older = start(service, 0);
                RegistryClient client = RegistryClient.connect(
                        TestClients.patient("127.0.0.1:" + older.address().getPort()))) {
            SemanticCopy copy = SemanticCopy.of(client, List.of());
            await().until(() -> copy.size() == 1);
            tags.add("urn:wallet");
            await().until(() -> copy.size() == 2);

            assertThat(probes.get() == 1).as("only a denial is remembered").isEqualTo(isDenied);
        }
    }
}
