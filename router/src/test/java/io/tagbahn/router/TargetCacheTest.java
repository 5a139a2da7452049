// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tagbahn.client.CallConfig;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.internal.runtime.Demand;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class TargetCacheTest {

    private static final Protocol ANY = new Protocol("any", instance -> true);

    private static Destination service(String name) {
        return Destination.of(Targets.service(name));
    }

    @Test
    void fullCacheRefusesNewTargetsUntilIdleOnesAreDropped() throws IOException {
        AtomicLong nanos = new AtomicLong();
        MeterRegistry meters = new SimpleMeterRegistry();
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RegistryClient registry = RegistryClient.connect("127.0.0.1:" + silent.getLocalPort());
                TargetCache cache = new TargetCache(
                        registry,
                        RouterConfig.defaults().calls(),
                        meters,
                        (delay, task) -> () -> {},
                        nanos::get,
                        Long.MAX_VALUE)) {
            for (int i = 0; i < TargetCache.UNPINNED_MAX; i++) {
                cache.get(ANY, service("invented-" + i));
            }
            TargetMeters dropped = cache.get(ANY, service("invented-1")).meters;
            cache.pin(ANY, List.of(service("routed")));
            cache.get(ANY, service("invented-0")).retain();
            assertThatThrownBy(() -> cache.get(ANY, service("new"))).isInstanceOf(TooManyTargets.class);

            nanos.addAndGet(TargetCache.EMPTY_IDLE_MAX.toNanos());
            cache.sweep();
            dropped.record("503", 1); // a call that ends after its target
            cache.get(ANY, service("new"));

            assertThat(meters.getMeters().stream()
                            .map(meter -> meter.getId().getTag("target"))
                            .distinct())
                    .containsExactlyInAnyOrder("routed", "invented-0", "new");
        }
    }

    @Test
    void largeInstancesLeaveRoomOnlyForTheTargetsOfRoutes(@TempDir Path folder) {
        try (Node node = TestNodes.start(folder, Map.of("node.drain", "0s"));
                RegistryClient registry = TestClients.connect(TestNodes.address(node));
                TargetCache cache = new TargetCache(
                        registry,
                        RouterConfig.defaults().calls(),
                        new SimpleMeterRegistry(),
                        (delay, task) -> () -> {},
                        () -> 0,
                        50_000)) {
            Instance large = Instance.of(new ServiceName("cards"), HostPort.parse("127.0.0.1:80"))
                    .withMetadata(Map.of("notes", "x".repeat(60_000)));
            registry.register(large, List.of());
            TargetCache.Entry cards = cache.get(ANY, service("cards"));
            await().until(() -> cards.relay.hostCount() == 1);
            cards.sample(large);

            assertThatThrownBy(() -> cache.get(ANY, service("new")))
                    .isInstanceOf(TooManyTargets.class)
                    .hasMessageContaining("-Xmx");
            assertThat(cache.get(ANY, service("cards"))).isSameAs(cards);
            cache.pin(ANY, List.of(service("routed")));
            assertThat(cache.size()).isEqualTo(2);
        }
    }

    @Tag("slow")
    @Test
    void aRouteWithoutCallsIsNoCallerUntilItIsUsedAgain(@TempDir Path folder) {
        AtomicLong nanos = new AtomicLong();
        try (Node node = TestNodes.start(folder, Map.of("node.drain", "0s"));
                RegistryClient registry = RegistryClient.connect(TestClients.config()
                        .withRegistries(TestNodes.address(node))
                        .withCall(CallConfig.defaults().withReadTimeout(Duration.ofSeconds(30))));
                TargetCache cache = new TargetCache(
                        registry,
                        RouterConfig.defaults().calls(),
                        new SimpleMeterRegistry(),
                        (delay, task) -> () -> {},
                        nanos::get,
                        Long.MAX_VALUE)) {
            Supplier<List<CallerRow>> rows =
                    () -> registry.inventory().callers(CallersQuery.ALL).callers();
            Registration cards = registry.register("cards", "127.0.0.1:80");
            cache.pin(ANY, List.of(service("cards")));
            TargetCache.Entry route = cache.get(ANY, service("cards"));
            await().until(() -> route.relay.hostCount() == 1);
            // A poll that is still on its way would count as a question after the instance has gone.
            await().untilAsserted(() -> assertThat(rows.get())
                    .anyMatch(CallerRow::watching)
                    .extracting(CallerRow::query)
                    .containsExactly("cards"));

            nanos.addAndGet(Demand.IDLE_AFTER.toNanos());
            cards.close();
            await().until(() -> route.relay.hostCount() == 0);
            await().untilAsserted(() -> assertThat(rows.get()).noneMatch(row -> row.watching() || row.unmet()));

            route.retain();
            await().untilAsserted(() -> assertThat(rows.get()).anyMatch(CallerRow::unmet));
        }
    }
}
