// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.CallEvent;
import io.tagbahn.client.calls.CallRejected;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.internal.runtime.SharedCopy;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creating a caller from a client, and waiting until it is ready. */
@SuppressWarnings("NullAway.Init") // start() sets the fields
@Tag("extended")
final class CallerStartTest {

    private static final SparqlSelector CHEAPEST = SparqlSelector.parse(TestProviders.CHEAPEST);
    private static final SparqlSelector AT_LEAST = SparqlSelector.parse(
            "SELECT ?provider { ?provider <urn:shop:fee> ?fee FILTER (?fee >= ?min) } ORDER BY ?fee LIMIT 1");

    private static RegistryCluster cluster;
    private static RegistryClient registry;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = RegistryCluster.start(folder, 1);
        registry = TestClients.connect(cluster.addresses());
        TestProviders.register(registry, "acme", "1", 9001);
        TestProviders.register(registry, "giro", "2", 9002);
    }

    @AfterAll
    static void stop() {
        registry.close();
        cluster.close();
    }

    @Test
    void callersShareACopyThatClosesWithTheLastOfThem() throws InterruptedException {
        RegistryClient view = registry.withCallbackExecutor(Runnable::run);
        Caller first = Caller.of(view, CHEAPEST);
        Caller second = Caller.of(registry, AT_LEAST);
        SharedCopy shared = registry.engine().acquireCopy();
        shared.release();
        assertThat(first.awaitReady(PATIENCE)).isTrue();
        assertThat(first.hosts()).hasSize(1);

        first.close();
        first.close();
        view.close();
        assertThat(second.awaitReady(PATIENCE)).isTrue();
        int port = second.call(
                AT_LEAST.with("min", 2),
                PATIENCE,
                Idempotency.IDEMPOTENT,
                host -> host.instance().port());
        assertThat(port).isEqualTo(9002);

        second.close();
        assertThatThrownBy(() -> shared.copy().awaitReady(PATIENCE)).isInstanceOf(Unreachable.class);
        assertThatThrownBy(() -> second.awaitReady(PATIENCE)).isInstanceOf(CallRejected.class);
    }

    @Test
    void callerForASelectorTakesAClassifierAndAListenerAndItsCallsNeedNoTimeout() {
        List<CallEvent> events = new CopyOnWriteArrayList<>();
        Duration timeout = Duration.ofMinutes(7);
        try (Caller caller = Caller.of(
                registry,
                AT_LEAST,
                CallerConfig.defaults().withTimeout(timeout),
                error -> error instanceof IOException ? FailureKind.ANSWERED : FailureKind.of(error),
                events::add)) {
            SparqlSelector selector = AT_LEAST.with("min", 1);
            for (int i = 0; i < 10; i++) {
                assertThatThrownBy(() -> caller.call(selector, Idempotency.IDEMPOTENT, host -> {
                            throw new IOException("declined");
                        }))
                        .hasRootCauseMessage("declined");
            }

            CalledHost blocking = caller.call(selector, Idempotency.IDEMPOTENT, host -> host);
            CalledHost async = caller.callAsync(
                            AT_LEAST.with("min", 2), Idempotency.IDEMPOTENT, CompletableFuture::completedFuture)
                    .toCompletableFuture()
                    .join();

            assertThat(blocking.address().port()).as("answers open no breaker").isEqualTo(9001);
            assertThat(async.address().port()).isEqualTo(9002);
            assertThat(List.of(blocking.remaining(), async.remaining()))
                    .allSatisfy(remaining -> assertThat(remaining).isBetween(Duration.ofMinutes(1), timeout));
            await().atMost(PATIENCE).until(() -> !events.isEmpty());
        }
    }

    @Test
    void callerIsReadyOnceItKnowsTheHostsOrThatThereAreNone() throws InterruptedException {
        try (Caller known = Caller.of(registry, CallTarget.named("acme"));
                Caller unknown = Caller.of(registry, CallTarget.named("nobody"))) {
            assertThat(known.awaitReady(Duration.ofSeconds(Long.MAX_VALUE))).isTrue();
            assertThat(known.hosts()).hasSize(1);
            assertThat(unknown.awaitReady(PATIENCE)).isTrue();
        }
    }

    @Test
    void newCallerThrottlesOnlyTheValuesWhoseHostsReject() {
        try (Caller caller = Caller.of(registry, CHEAPEST)) {
            for (int i = 0; i < 250; i++) {
                assertThatThrownBy(
                                () -> caller.call(CHEAPEST.with("fee", 1), PATIENCE, Idempotency.IDEMPOTENT, host -> {
                                    throw new HostRejected("429");
                                }))
                        .isInstanceOfAny(HostRejected.class, CallRejected.class);
                if (i >= 200) {
                    String receipt =
                            caller.call(CHEAPEST.with("fee", 2), PATIENCE, Idempotency.IDEMPOTENT, host -> "paid");
                    assertThat(receipt).isEqualTo("paid");
                }
            }
            assertThat(caller.counters().throttled()).isPositive();
        }
    }

    @Test
    void waitThrowsTheRegistrysRefusal() {
        try (Caller named = Caller.of(registry.inNamespace("absent"), CallTarget.named("acme"));
                Caller selecting = Caller.of(registry.inNamespace("absent"), AT_LEAST)) {
            assertThatThrownBy(() -> named.awaitReady(PATIENCE)).isInstanceOf(NotFound.class);
            assertThatThrownBy(() -> selecting.awaitReady(PATIENCE)).isInstanceOf(NotFound.class);
        }
    }

    @Test
    void waitTimesOutWhileTheRegistryIsDown() throws InterruptedException {
        try (RegistryClient down = TestClients.connect("127.0.0.1:" + FreePorts.next());
                Caller named = Caller.of(down, CallTarget.named("acme"));
                Caller selecting = Caller.of(down, AT_LEAST)) {
            assertThat(named.awaitReady(Duration.ofMillis(150))).isFalse();
            assertThat(selecting.awaitReady(Duration.ofMillis(150))).isFalse();
        }
    }
}
