// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@link Caller} examples of docs/guides/java.md and docs/reference/calls.md. */
final class CallerExamplesTest {

    @TempDir
    private Path folder;

    private final Http http = new Http();
    private Node node;
    private RegistryClient registry;

    /** Stands in for an HTTP client. */
    private static final class Http {
        String get(HostPort address, String path, Duration timeout) {
            assertThat(timeout).isPositive();
            return address + path;
        }

        CompletionStage<String> getAsync(HostPort address, String path, Duration timeout) {
            return CompletableFuture.completedFuture(get(address, path, timeout));
        }
    }

    private static final class CardDeclined extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @BeforeEach
    void start() {
        node = TestNodes.start(folder.resolve("node"));
        registry = TestClients.connect(TestNodes.address(node));
        registry.register("cards", "10.0.0.5:8080", "https://shop.example/ns#card-payment");
    }

    @AfterEach
    void stop() {
        registry.close();
        node.close();
    }

    @Test
    void blockingAndAsyncCallsByName() throws InterruptedException, ExecutionException, TimeoutException {
        try (Caller cards = Caller.of(
                registry, CallTarget.named("cards"), CallerConfig.defaults().withTimeout(PATIENCE))) {
            String methods =
                    cards.call(Idempotency.IDEMPOTENT, host -> http.get(host.address(), "/methods", host.remaining()));
            assertThat(methods).isEqualTo("10.0.0.5:8080/methods");

            CompletionStage<String> answer = cards.callAsync(
                    Idempotency.IDEMPOTENT, host -> http.getAsync(host.address(), "/methods", host.remaining()));
            assertThat(answer.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isEqualTo(methods);

            Duration left = Duration.ofSeconds(5);
            assertThat(cards.<String>call(
                            left,
                            Idempotency.IDEMPOTENT,
                            host -> http.get(host.address(), "/methods", host.remaining())))
                    .isEqualTo(methods);

            CallCounters counters = cards.counters();
            List<HostView> hosts = cards.hosts();
            assertThat(counters.answered()).isEqualTo(3);
            assertThat(hosts)
                    .singleElement()
                    .satisfies(host -> assertThat(host.pending()).isZero());
        }
    }

    @Test
    void nearHostsComeFirst() {
        try (Caller near = Caller.of(
                registry,
                CallTarget.tagged("https://shop.example/ns#card-payment"),
                CallerConfig.defaults().withTimeout(PATIENCE).near(Here.fromEnvironment()))) {
            assertThat(near.<String>call(
                            Idempotency.IDEMPOTENT, host -> host.address().toString()))
                    .isEqualTo("10.0.0.5:8080");
        }
    }

    @Test
    void serviceErrorsCountAsResponses() {
        try (Caller cards = Caller.of(
                registry,
                CallTarget.named("cards"),
                CallerConfig.defaults().withTimeout(PATIENCE),
                error -> error instanceof CardDeclined ? FailureKind.ANSWERED : FailureKind.of(error),
                CallListener.NONE)) {
            assertThatThrownBy(() -> cards.call(Idempotency.IDEMPOTENT, host -> {
                        throw new CardDeclined();
                    }))
                    .isInstanceOf(CardDeclined.class);
        }
    }
}
