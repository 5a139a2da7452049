// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.InstanceWatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that freeze or restart without any call failing. */
class LostNodesTest {

    /** No heartbeat may reveal the fault, or repair it. */
    private static final Map<String, String> LONG_LEASES = Map.of("lease.min", "10m", "lease.default", "10m");

    @TempDir
    private Path folder;

    @Tag("slow")
    @Test
    void watchesLeaveAFrozenNodeInAClientThatMakesNoOtherCalls() throws IOException {
        try (TestCluster cluster = new TestCluster(folder, 1, LONG_LEASES);
                TcpProxy second = new TcpProxy(cluster.node(0).address());
                RegistryClient service = RegistryClient.connect(cluster.direct());
                RegistryClient client = RegistryClient.connect(
                        TestClients.patient(cluster.link(0).address(), second.address()))) {
            Map<Integer, Integer> sizes = new ConcurrentHashMap<>();
            IntStream.range(0, 300)
                    .forEach(i -> client.watch(
                            List.of("cards"),
                            peers -> sizes.put(i, peers.allInstances().size())));
            await().until(() -> sizes.size() == 300);
            second.freeze();
            service.register("cards", "10.0.0.5:8001");
            // The polls themselves time out only after 35 s, which is longer than this wait.
            await().until(() -> !sizes.containsValue(0));
        }
    }

    @Test
    void restartBetweenTwoLookupsStartsTheGracePeriod() throws IOException {
        try (TestCluster cluster = new TestCluster(folder, 1, LONG_LEASES);
                RegistryClient service = RegistryClient.connect(cluster.direct());
                RegistryClient client = RegistryClient.connect(cluster.direct())) {
            service.register("cards", "10.0.0.5:8001");
            assertThat(client.discover("cards").freshness().stale()).isFalse();
            cluster.restart(List.of(0));
            ServicePeers after = client.discover("cards");
            assertThat(after.instances()).hasSize(1);
            assertThat(after.freshness().stale()).isTrue();
        }
    }

    @Test
    void restartThatFailsNoPollStartsTheGracePeriodOfCallers() throws IOException {
        try (TestCluster cluster = new TestCluster(folder, 1, LONG_LEASES);
                RegistryClient service = RegistryClient.connect(cluster.direct());
                RegistryClient client = RegistryClient.connect(cluster.direct()
                        .withCall(new CallConfig(
                                PATIENCE,
                                PATIENCE,
                                16,
                                Duration.ofMillis(100),
                                Duration.ofSeconds(1),
                                Duration.ZERO,
                                Duration.ZERO,
                                1,
                                1_000)));
                Caller caller = Caller.of(client, CallTarget.named("cards"));
                InstanceWatch watch = InstanceWatch.trustingEmptyLists(
                        client, CallTarget.named("cards"), InstanceWatch.Listener.NONE)) {
            service.register("cards", "10.0.0.5:8001");
            await().until(() -> caller.hosts().size() == 1
                    && watch.instances().orElse(List.of()).size() == 1);
            cluster.restart(List.of(0));
            try (RegistryClient other = RegistryClient.connect(cluster.direct())) {
                other.register("cards", "10.0.0.5:8002");
                await().until(() -> caller.hosts().size() == 2
                        && watch.instances().orElseThrow().size() == 2);
            }
        }
    }

    @Test
    void lostConnectionToANodeThatKeptRunningStartsNoGracePeriod() throws IOException {
        try (TestCluster cluster = new TestCluster(folder, 1, LONG_LEASES);
                RegistryClient service = RegistryClient.connect(cluster.direct())) {
            service.register("cards", "10.0.0.5:8001");
            // On a busy machine, the check of the uptime may time out, and the result then counts as suspect.
            await().pollInSameThread().until(() -> {
                Registration leaving = service.register("cards", "10.0.0.5:8002");
                try (RegistryClient reader = RegistryClient.connect(cluster.throughLinks())) {
                    assertThat(reader.discover("cards").instances()).hasSize(2);
                    cluster.link(0).cut();
                    cluster.link(0).restore();
                    leaving.deregister();
                    return reader.discover("cards").instances().size() == 1;
                }
            });
        }
    }
}
