// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.RegistryFault;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Token and trace sources that throw, block or return nonsense. */
@Tag("extended")
class FailingSourcesTest {

    private static Node node;

    @BeforeAll
    static void startNode(@TempDir Path folder) {
        node = TestNodes.startWithStoppedClock(folder);
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    private static RegistryClientConfig config(Supplier<Optional<String>> tokens) {
        RegistryClientConfig config = TestClients.patient(node);
        return config.withLease(config.lease().withDuration(Duration.ofSeconds(1)))
                .withToken(TokenSource.from(tokens));
    }

    private static void awaitHeartbeats(RegistryClient client) {
        long before = client.counters().succeeded();
        await().until(() -> client.counters().succeeded() >= before + 2);
    }

    @Test
    void heartbeatsGoOnAfterTheSupplierHasThrown() {
        AtomicBoolean failNext = new AtomicBoolean();
        try (RegistryClient client = RegistryClient.connect(config(() -> {
            if (failNext.getAndSet(false)) {
                throw new NoClassDefFoundError("vault");
            }
            return Optional.empty();
        }))) {
            Registration registration = client.register("cards", "10.0.0.5:8001");
            failNext.set(true);
            await().until(() -> !failNext.get());
            awaitHeartbeats(client);
            await().until(() -> registration.state() == RegistrationState.REGISTERED);
        }
    }

    @Test
    void registrationAndWatchOutlastExceptionsAndMalformedTokens() {
        AtomicInteger asked = new AtomicInteger();
        try (RegistryClient client = RegistryClient.connect(config(() -> switch (asked.incrementAndGet()) {
            case 1, 2 -> Optional.of("");
            case 3, 4 -> throw new IllegalStateException("the vault is sealed");
            default -> Optional.empty();
        }))) {
            AtomicInteger seen = new AtomicInteger();
            client.watch(
                    List.of("wallet"), peers -> seen.set(peers.allInstances().size()));
            client.keepRegistered(SimulatedClient.instance("wallet", 8001), List.of(), RegistrationListener.NONE);
            await().until(() -> seen.get() == 1);
        }
    }

    @Test
    void callFailsWithTheCauseAndTheNextOneSucceeds() {
        AtomicBoolean failNext = new AtomicBoolean(true);
        RegistryClientConfig config = config(() -> {
            if (failNext.getAndSet(false)) {
                throw new IllegalStateException("the vault is sealed");
            }
            return Optional.empty();
        });
        try (RegistryClient client =
                RegistryClient.connect(config.withKept(config.kept().withRefreshEvery(PATIENCE)))) {
            assertThatThrownBy(() -> client.semanticDiscover("urn:payment"))
                    .isInstanceOf(RegistryFault.class)
                    .hasMessageContaining("token supplier", "the vault is sealed");
            assertThat(client.semanticDiscover("urn:payment").instances()).isEmpty();
        }
    }

    @Test
    void blockedSupplierDelaysNoHeartbeat() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        AtomicBoolean blocking = new AtomicBoolean();
        try (RegistryClient client = RegistryClient.connect(config(() -> {
            if (blocking.get()) {
                released.join();
            }
            return Optional.empty();
        }))) {
            client.register("orders", "10.0.0.5:8001");
            blocking.set(true);
            try {
                awaitHeartbeats(client);
            } finally {
                released.complete(null);
            }
        }
    }

    @Test
    void failingTraceSourceFailsNoCall() {
        List<TraceSource> sources = List.of(() -> Optional.of("0".repeat(600)), () -> {
            throw new IllegalStateException("no tracer");
        });
        for (TraceSource source : sources) {
            try (RegistryClient client =
                    RegistryClient.connect(TestClients.patient(node).withTrace(source))) {
                assertThat(client.status().id()).isEqualTo(node.id());
            }
        }
    }
}
