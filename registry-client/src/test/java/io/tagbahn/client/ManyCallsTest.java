// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** More lookups and watches than one connection carries at once. */
@Tag("extended")
class ManyCallsTest {

    private static final int MANY = 5_000;

    private static TestCluster cluster;

    private final Map<Integer, Integer> sizesSeen = new ConcurrentHashMap<>();
    private final Queue<RegistryException> errors = new ConcurrentLinkedQueue<>();

    @BeforeAll
    static void startNode(@TempDir Path folder) throws IOException {
        // A busy machine must not make the node shed load.
        cluster = new TestCluster(folder, 1, Map.of("admission.mode", "off"));
    }

    @AfterAll
    static void stopNode() throws IOException {
        cluster.close();
    }

    private static RegistryClientConfig limitedTo(int callsPendingMax) {
        Duration delay = Duration.ofMillis(50);
        return cluster.throughLinks()
                .withConnection(new ConnectionConfig(
                        PATIENCE, delay, delay, callsPendingMax, 1 << 20, false, Optional.empty()));
    }

    private Watch watch(RegistryClient client, String service, int number) {
        return client.watch(List.of(service, "urn:t" + number % 100), new WatchListener<>() {
            @Override
            public void changed(TagPeers peers) {
                sizesSeen.put(number, peers.allInstances().size());
            }

            @Override
            public void failed(RegistryException error) {
                errors.add(error);
            }
        });
    }

    private void awaitWatches(int count, int size) {
        await().until(() ->
                sizesSeen.values().stream().filter(seen -> seen == size).count() == count);
    }

    /** Starts all lookups while the node cannot respond, so that they are all pending at once. */
    private static List<TagPeers> lookUpAtOnce(RegistryClient client, int count, IntFunction<List<String>> tags) {
        cluster.link(0).freeze();
        List<CompletableFuture<TagPeers>> lookups = IntStream.range(0, count)
                .mapToObj(i -> client.tagDiscoverAsync(tags.apply(i)).toCompletableFuture())
                .toList();
        cluster.link(0).restore();
        return lookups.stream().map(CompletableFuture::join).toList();
    }

    @Tag("slow")
    @Test
    void fiveThousandLookupsAndWatchesAllGetFreshResults() {
        try (RegistryClient client = RegistryClient.connect(limitedTo(1_024))) {
            Registration old = client.register("cards", "10.0.0.5:8001");
            client.register("cards", "10.0.0.5:8002");
            IntStream.range(0, MANY).forEach(i -> watch(client, "cards", i));
            assertThat(lookUpAtOnce(client, MANY, i -> List.of("cards", "urn:t" + i)))
                    .allMatch(peers ->
                            !peers.freshness().stale() && peers.allInstances().size() == 2);
            awaitWatches(MANY, 2);

            old.deregister();
            assertThat(client.tagDiscover("cards", "urn:t" + (MANY - 1)).allInstances())
                    .hasSize(1);
            awaitWatches(MANY, 1);
            assertThat(errors).isEmpty();
        }
    }

    @Test
    void equalLookupsShareCalls() {
        try (RegistryClient client = RegistryClient.connect(limitedTo(1_024))) {
            client.register("orders", "10.0.0.5:8001");
            assertThat(lookUpAtOnce(client, MANY, i -> List.of("orders")))
                    .allMatch(peers -> !peers.freshness().stale());
            assertThat(client.counters().attempts()).isLessThan(MANY / 2);
        }
    }

    @Test
    void closedWatchesLeaveRoomForNewOnes() {
        try (RegistryClient client = RegistryClient.connect(limitedTo(2))) {
            // Each closed watch leaves a poll at the node, and more of them than the client has connections.
            int count = 2 * 64;
            for (int i = 0; i < count; i += 16) {
                long attempts = client.counters().attempts();
                List<Watch> watches = IntStream.range(i, i + 16)
                        .mapToObj(number -> watch(client, "wallet", number))
                        .toList();
                awaitWatches(i + 16, 0);
                await().until(() -> client.counters().attempts() >= attempts + 32);
                watches.forEach(Watch::close);
            }
            watch(client, "wallet", count);
            client.register("wallet", "10.0.0.5:8001");
            awaitWatches(1, 1);
            assertThat(errors).isEmpty();
        }
    }

    @Test
    void watchBeyondTheLimitNamesTheSettingAndStartsOnceThereIsRoom() {
        try (RegistryClient client = RegistryClient.connect(limitedTo(2))) {
            List<Watch> watches = IntStream.range(0, 64)
                    .mapToObj(i -> watch(client, "stock", i))
                    .toList();
            await().until(() -> client.counters().attempts() == 2 * 64);
            watch(client, "stock", 64);
            await().until(() -> !errors.isEmpty());
            assertThat(errors.peek()).isInstanceOf(Overloaded.class).hasMessageContaining("connection.callsPendingMax");
            watches.get(0).close();
            awaitWatches(65, 0);
        }
    }
}
