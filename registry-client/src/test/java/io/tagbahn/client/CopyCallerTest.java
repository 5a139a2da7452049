// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.FAST_PAYMENT;
import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.PAYMENT;
import static io.tagbahn.client.TestShop.fact;
import static io.tagbahn.client.TestShop.provider;
import static io.tagbahn.client.TestShop.rules;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.client.calls.SpreadConfig;
import io.tagbahn.client.internal.inference.copy.QueryCache;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A caller whose hosts a copy selects. */
class CopyCallerTest {

    private Node node;
    private RegistryClient client;

    @BeforeEach
    void start(@TempDir Path folder) {
        node = TestNodes.start(folder);
        client = RegistryClient.connect(TestClients.patient(node));
    }

    @AfterEach
    void stop() {
        client.close();
        node.kill();
    }

    @Test
    void queryOfACallerIsNotEvictedByOtherQueries() {
        try (SemanticCopy copy = SemanticCopy.of(client, List.of());
                Caller payments = Caller.of(copy, PAYMENT)) {
            client.register("cards", "10.0.0.1:1", NS + "payment");
            await().until(() -> payments.hosts().size() == 1);

            CompletableFuture.allOf(IntStream.range(0, QueryCache.LIVE_QUERIES_MAX)
                            .mapToObj(i -> copy.discoverAsync(MatchQuery.parse(NS + "other" + i))
                                    .toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            client.register("cards", "10.0.0.1:2", NS + "payment");

            await().until(() -> payments.hosts().size() == 2);
        }
    }

    @Test
    void waitForACopyThatTheRegistryRefusesEndsWithTheCause(@TempDir Path folder) {
        Node secured = TestNodes.start(folder, Map.of("access.mode", "tokens", "cluster.plain", "true"));
        try (RegistryClient anonymous = RegistryClient.connect(TestClients.patient(secured));
                SemanticCopy copy = SemanticCopy.of(anonymous)) {
            assertThatThrownBy(() -> copy.awaitReady(PATIENCE)).isInstanceOf(Unauthorized.class);
        } finally {
            secured.kill();
        }
    }

    @Test
    void gaugeShowsAReasonerUntilItRecovers() throws InterruptedException {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        try (ClientMetrics metrics = new ClientMetrics(client, "shop");
                SemanticCopy copy = SemanticCopy.of(
                        client, rules("").withTags().withLimits(ReasoningLimits.DEFAULT.withSize(100)))) {
            metrics.bindTo(meters);
            Gauge failing = meters.get("tagbahn.client.reasoners.failing").gauge();
            assertThat(copy.awaitReady(PATIENCE)).isTrue();
            assertThat(failing.value()).isZero();

            Registration flood = client.register(
                    "flood",
                    "10.0.0.1:9",
                    IntStream.range(0, 200)
                            .mapToObj(i -> fact(":flood :settlementDays " + i))
                            .toArray(String[]::new));
            await().until(() -> failing.value() == 1);
            flood.deregister();
            await().until(() -> failing.value() == 0);
        }
    }

    @ParameterizedTest(name = "restarts: {0}")
    @ValueSource(booleans = {false, true})
    void lastHostGetsNoGracePeriodOnceTheReasonerRejectsIt(boolean restarts) {
        Registration acme = client.register("acme", "10.0.0.1:1", provider("acme", 1));
        CallerConfig config =
                CallerConfig.defaults().withSpread(SpreadConfig.defaults().withKeepWhenEmpty(Duration.ofMinutes(10)));
        try (SemanticCopy copy = SemanticCopy.of(client, rules("").withTags());
                Caller fast = Caller.of(copy, FAST_PAYMENT, config)) {
            await().until(() -> fast.hosts().size() == 1);

            if (restarts) {
                acme.deregister();
                await().until(() -> copy.discover(FAST_PAYMENT).matches().isEmpty());
                await().until(() -> fast.hosts().isEmpty());
                acme = client.register("acme", "10.0.0.1:1", provider("acme", 5));
            } else {
                acme.updateTags(provider("acme", 5));
            }

            await().until(() -> fast.hosts().isEmpty());
            assertThatThrownBy(() -> fast.call(PATIENCE, Idempotency.IDEMPOTENT, host -> host))
                    .isInstanceOf(NoHosts.class);
            acme.updateTags(provider("acme", 2));
            await().until(() -> fast.hosts().size() == 1);
        }
    }

    @Test
    void lastHostIsNotRejectedForAConceptThatTheCopyHasYetToFetch() {
        client.ontologies().put(TestShop.ontology(""));
        Registration acme = client.register("acme", "10.0.0.1:1", NS + "card");
        try (SemanticCopy copy = SemanticCopy.of(client);
                Caller payments = Caller.of(copy, PAYMENT)) {
            await().until(() -> payments.hosts().size() == 1);

            client.ontologies().put(TestShop.ontology(":wallet rdfs:subClassOf :payment ."));
            acme.updateTags(NS + "wallet");

            await().until(() -> {
                assertThat(payments.hosts()).hasSize(1);
                return copy.discover(PAYMENT).matches().stream()
                        .anyMatch(match -> match.tag().contains("wallet"));
            });
        }
    }
}
