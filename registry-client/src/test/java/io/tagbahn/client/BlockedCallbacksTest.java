// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.BulkheadConfig;
import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Application code that blocks delays only itself. */
@Tag("extended")
class BlockedCallbacksTest {

    private static Node node;

    private RegistryClient client;
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final AtomicInteger blocked = new AtomicInteger();

    @BeforeAll
    static void startNode(@TempDir Path folder) {
        node = TestNodes.start(folder);
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @BeforeEach
    void connect() {
        client = RegistryClient.connect(TestClients.patient(node));
    }

    @AfterEach
    void release() {
        released.complete(null);
        client.close();
    }

    private void block() {
        blocked.incrementAndGet();
        released.join();
    }

    private static List<Integer> ports(Caller caller) {
        return caller.hosts().stream()
                .map(host -> host.instance().address().port())
                .toList();
    }

    private static void assertFollowsAReplacement(RegistryClient registry, Caller cards) {
        Registration old = registry.register("cards", "10.0.0.5:8001");
        await().until(() -> ports(cards).equals(List.of(8001)));
        registry.register("cards", "10.0.0.5:8002");
        old.deregister();
        await().until(() -> ports(cards).equals(List.of(8002)));
    }

    @Test
    void blockedListenersDelayNeitherCallersNorStages() {
        for (int i = 0; i < 40; i++) {
            client.watch(List.of("wallet"), peers -> block());
        }
        await().until(() -> blocked.get() == 40);
        try (Caller cards = Caller.of(client, CallTarget.named("cards"))) {
            assertFollowsAReplacement(client, cards);
        }
        assertThat(client.discoverAsync("cards")).succeedsWithin(PATIENCE);
    }

    @Test
    void blockedListenerIsNotCalledAgainAndThenGetsTheNewestList() {
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        try (InstanceWatch watch = InstanceWatch.of(client, CallTarget.named("cards"), instances -> {
            sizes.add(instances.size());
            block();
        })) {
            await().until(() -> blocked.get() == 1);
            for (int count = 1; count <= 2; count++) {
                int expected = count;
                client.register("cards", "10.0.0.5:800" + count);
                await().until(() -> watch.instances().orElseThrow().size() == expected);
            }
            assertThat(sizes).containsExactly(0);
            released.complete(null);
            await().until(() -> sizes.equals(List.of(0, 2)));
        }
    }

    @Test
    void blockedCallListenerDoesNotDelayTheHostList() {
        try (Caller cards = Caller.of(
                client, CallTarget.named("cards"), CallerConfig.defaults(), FailureKind::of, event -> block())) {
            // On another thread, because a listener that holds the list's lock would hang this test.
            assertThat(CompletableFuture.runAsync(() -> assertFollowsAReplacement(client, cards)))
                    .succeedsWithin(PATIENCE);
        }
    }

    @Test
    void blockedContinuationHoldsNeitherTheDeadlinesNorTheSlotsOfOtherCalls() {
        CallerConfig oneSlot = CallerConfig.defaults()
                .withTimeout(Duration.ofMillis(100))
                .withBulkhead(BulkheadConfig.defaults().withCallsMax(1));
        try (Caller cards =
                Caller.of(List.of(SimulatedClient.instance("cards", 8001)), CallTarget.named("cards"), oneSlot)) {
            Thread test = Thread.currentThread();
            await().pollInSameThread().until(() -> {
                cards.callAsync(Idempotency.NOT_IDEMPOTENT, host -> new CompletableFuture<String>())
                        .whenComplete((value, error) -> {
                            if (!Thread.currentThread().equals(test)) {
                                block();
                            }
                        });
                return blocked.get() > 0;
            });
            await().untilAsserted(() -> assertThat(
                            cards.callAsync(Idempotency.NOT_IDEMPOTENT, host -> new CompletableFuture<String>()))
                    .failsWithin(PATIENCE)
                    .withThrowableThat()
                    .withCauseInstanceOf(CallOutcomeUnknown.class));
        }
    }
}
