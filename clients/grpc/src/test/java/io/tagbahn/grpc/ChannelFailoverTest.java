// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.TestProviders;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Channels whose best provider fails while it stays registered, or whose registry fails. */
class ChannelFailoverTest {

    private final List<Runnable> shutdowns = new ArrayList<>();
    private final int bestPort = FreePorts.next();
    private RegistryCluster cluster;
    private RegistryClient registry;
    private SemanticCopy copy;
    private Server best;

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster = RegistryCluster.start(folder, 1, Map.of("lease.min", "10m", "lease.default", "10m"));
        registry = TestClients.connect(cluster.addresses());
        best = serve("best", bestPort);
        TestProviders.register(registry, "acme", "1", bestPort);
        TestProviders.register(registry, "giro", "2", serve("backup", 0).getPort());
        copy = SemanticCopy.of(registry, Reasoning.rdfs().withTags());
    }

    @AfterEach
    void stop() {
        shutdowns.forEach(Runnable::run);
        registry.close();
        cluster.close();
    }

    private Server serve(String name, int port) {
        Server server = WhoService.start(name, port);
        shutdowns.add(server::shutdownNow);
        return server;
    }

    private ManagedChannel toCheapest(String policy) {
        return connect(Grpc.newChannelBuilder("tagbahn:///payment", InsecureChannelCredentials.create())
                .defaultLoadBalancingPolicy(policy)
                .setNameResolverArg(
                        TagbahnSelection.KEY, TagbahnSelection.of(copy, SparqlSelector.parse(TestProviders.CHEAPEST))));
    }

    private ManagedChannel connect(ManagedChannelBuilder<?> builder) {
        ManagedChannel channel = builder.build();
        shutdowns.add(channel::shutdownNow);
        await().ignoreExceptions().until(() -> WhoService.ask(channel).equals("best"));
        return channel;
    }

    private static List<String> answers(ManagedChannel channel, int count) {
        return Stream.generate(() -> WhoService.ask(channel)).limit(count).toList();
    }

    @Test
    void callsMoveToTheBackupAndReturn() throws InterruptedException {
        ManagedChannel channel = toCheapest("tagbahn_weighted");
        assertThat(answers(toCheapest("round_robin"), 20)).containsOnly("best");
        assertThat(answers(channel, 20)).containsOnly("best");

        best.shutdownNow().awaitTermination();
        var _ = catchThrowable(() -> WhoService.ask(channel)); // it may still take the old connection
        assertThat(answers(channel, 20)).containsOnly("backup");

        best = serve("best", bestPort);
        await().until(() -> !answers(channel, 20).contains("backup"));
    }

    @Test
    void anotherServiceAtTheAddressOfACrashedProviderGetsNoCalls() throws InterruptedException {
        ManagedChannel channel = toCheapest("tagbahn_weighted");
        best.shutdownNow().awaitTermination();
        await().ignoreExceptions()
                .during(Duration.ofMillis(500))
                .until(() -> WhoService.ask(channel).equals("backup"));

        RegistryClient other = TestClients.connect(cluster.addresses());
        shutdowns.add(other::close);
        other.register("refunds", "127.0.0.1:" + bestPort);
        Server refunds = serve("refunds", bestPort);
        List<String> answers = new ArrayList<>();
        await().pollInterval(Duration.ofMillis(100))
                .until(() -> answers.add(WhoService.ask(channel)) && answers.size() == 25);
        assertThat(answers).containsOnly("backup");

        refunds.shutdownNow().awaitTermination();
        best = serve("best", bestPort);
        try (RegistryClient restarted = TestClients.connect(cluster.addresses())) {
            TestProviders.register(restarted, "acme", "1", bestPort);
            await().until(() -> WhoService.ask(channel).equals("best"));
        }
    }

    @Test
    void callsPassAProviderThatNeverCompletesAConnection() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            TestProviders.register(registry, "silent", "0", silent.getLocalPort());
            await().until(() -> copy.select(SparqlSelector.parse(TestProviders.CHEAPEST))
                    .toString()
                    .contains("silent"));

            assertThat(answers(toCheapest("tagbahn_weighted"), 20)).containsOnly("best");
        }
    }

    @Test
    void canaryWithTheSameFeeGetsItsWeightsShare() {
        ManagedChannel channel = toCheapest("tagbahn_weighted");

        TestProviders.registerCanary(registry, "acme", "1", serve("canary", 0).getPort());

        await().untilAsserted(() -> assertThat(Collections.frequency(answers(channel, 100), "canary"))
                .isBetween(17, 23));
    }

    @Test
    void channelKeepsItsInstancesThroughIdlenessInAnOutage() {
        List<ManagedChannel> channels = List.of(
                toCheapest("tagbahn_weighted"),
                connect(Grpc.newChannelBuilder(
                        "tagbahn://" + cluster.addresses() + "/acme", InsecureChannelCredentials.create())));
        cluster.kill(0);

        for (int round = 0; round < 2; round++) {
            for (ManagedChannel channel : channels) {
                channel.enterIdle();
                await().until(() -> channel.getState(false) == ConnectivityState.IDLE);
                assertThat(WhoService.ask(channel)).isEqualTo("best");
            }
        }
    }
}
