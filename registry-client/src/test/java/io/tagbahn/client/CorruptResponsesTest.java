// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.RegistryException;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Responses corrupted between a node and the client, over real connections. */
@Tag("slow")
class CorruptResponsesTest {

    private static final Duration DEADLINE = Duration.ofMillis(150);
    private static final Duration INTERVAL = Duration.ofMillis(50);

    private static final ConnectionConfig CONNECTION =
            ConnectionConfig.defaults().withReconnectDelay(INTERVAL, INTERVAL).withConnectTimeout(DEADLINE);

    @TempDir
    private static Path folder;

    private static Node node;

    private CorruptingProxy proxy;

    @BeforeAll
    static void startNode() {
        node = TestNodes.start(folder);
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @BeforeEach
    void start() throws IOException {
        proxy = new CorruptingProxy(node.address());
    }

    @AfterEach
    void stop() throws IOException {
        proxy.close();
    }

    /** A complete but unreadable message counts as a fault of that node: the call fails and is not retried. */
    @ParameterizedTest
    @EnumSource(
            value = CorruptingProxy.Way.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {"AS_IT_IS", "OF_ANOTHER_METHOD", "WITHOUT_END"})
    void anotherNodeAnswersInstead(CorruptingProxy.Way way) throws IOException {
        // If no response arrives, half of the deadline remains for the other node.
        try (CorruptingProxy other = new CorruptingProxy(node.address());
                RegistryClient client = RegistryClient.connect(TestClients.patient(proxy.address(), other.address())
                        .withCall(CallConfig.defaults().withReadTimeout(DEADLINE.multipliedBy(16))))) {
            client.register("books-" + way, "10.0.0.5:8080");
            // The proxy that the client prefers.
            CorruptingProxy spoiling = proxy.answers() >= other.answers() ? proxy : other;
            spoiling.set(way);
            for (int round = 0; round < 20 && spoiling.spoilt() == 0; round++) {
                List<CompletableFuture<ServicePeers>> answers = Stream.generate(
                                () -> client.discoverAsync("books-" + way).toCompletableFuture())
                        .limit(8) // concurrently, so that both proxies get some
                        .toList();
                assertThat(answers).allSatisfy(answer -> {
                    ServicePeers peers = answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                    assertThat(peers.instances()).hasSize(1);
                    assertThat(peers.freshness().stale()).isFalse();
                });
            }
            assertThat(spoiling.spoilt()).as("answers spoilt").isPositive();
            spoiling.set(CorruptingProxy.Way.AS_IT_IS); // closing deregisters
        }
    }

    @ParameterizedTest
    @EnumSource(value = CorruptingProxy.Way.class, mode = EnumSource.Mode.EXCLUDE, names = "AS_IT_IS")
    @Timeout(value = 3, unit = TimeUnit.MINUTES)
    void failsWithoutAnotherNode(CorruptingProxy.Way way) {
        try (RegistryClient client = RegistryClient.connect(TestClients.patient(proxy.address())
                .withCall(CallConfig.defaults().withReadTimeout(DEADLINE).withWriteTimeout(DEADLINE))
                .withLease(LeaseConfig.defaults().withCloseTimeout(DEADLINE))
                .withConnection(CONNECTION))) {
            proxy.set(way);
            assertThatThrownBy(client::status).isInstanceOf(RegistryException.class);
            assertThatThrownBy(() -> client.register("films-" + way, "10.0.0.5:8081"))
                    .isInstanceOf(RegistryException.class);
            proxy.set(CorruptingProxy.Way.AS_IT_IS);
            await().until(() -> works(client));
        }
    }

    /** A corrupt refresh does not replace the cached result or stop later refreshes. */
    @ParameterizedTest
    @EnumSource(
            value = CorruptingProxy.Way.class,
            names = {"GARBAGE", "HALF", "HTTP", "OF_ANOTHER_CALL", "WITHOUT_END"})
    void cachedResultsSurviveAndAreRefreshed(CorruptingProxy.Way way) {
        RegistryClientConfig config = TestClients.patient(proxy.address());
        try (RegistryClient service = RegistryClient.connect(TestClients.patient(node));
                RegistryClient client = RegistryClient.connect(
                        config.withCall(config.call().withReadTimeout(DEADLINE).withAttemptsMax(1))
                                .withConnection(CONNECTION)
                                .withKept(config.kept().withRefreshEvery(INTERVAL)))) {
            service.register("books-" + way, "10.0.0.5:8080");
            await().ignoreExceptionsInstanceOf(RegistryException.class)
                    .until(() -> client.discover("books-" + way).instances().size() == 1);
            proxy.set(way);
            service.register("books-" + way, "10.0.0.6:8080");
            await().until(() -> {
                assertThat(client.discover("books-" + way).instances()).hasSize(1);
                return client.counters().refreshesFailed() > 0;
            });
            proxy.set(CorruptingProxy.Way.AS_IT_IS);
            await().until(() -> client.discover("books-" + way).instances().size() == 2);
        }
    }

    private static boolean works(RegistryClient client) {
        try {
            return client.status().ready();
        } catch (RegistryException e) {
            return false; // it is still connecting
        }
    }
}
