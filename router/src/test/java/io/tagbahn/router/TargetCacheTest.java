// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tagbahn.client.RegistryClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class TargetCacheTest {

    private static final Protocol ANY = new Protocol("any", instance -> true);

    @Test
    void fullCacheRefusesNewTargetsUntilIdleOnesAreDropped() throws IOException {
        AtomicLong nanos = new AtomicLong();
        MeterRegistry meters = new SimpleMeterRegistry();
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RegistryClient registry = RegistryClient.connect("127.0.0.1:" + silent.getLocalPort());
                TargetCache cache = new TargetCache(
                        registry, RouterConfig.defaults().calls(), meters, (delay, task) -> () -> {}, nanos::get)) {
            for (int i = 0; i < TargetCache.UNPINNED_MAX; i++) {
                cache.get(ANY, Targets.service("invented-" + i));
            }
            TargetMeters dropped = cache.get(ANY, Targets.service("invented-1")).meters;
            cache.pin(ANY, List.of(Targets.service("routed")));
            cache.get(ANY, Targets.service("invented-0")).retain();
            assertThatThrownBy(() -> cache.get(ANY, Targets.service("new"))).isInstanceOf(TooManyTargets.class);

            nanos.addAndGet(TargetCache.EMPTY_IDLE_MAX.toNanos());
            cache.sweep();
            dropped.record("503", 1); // a call that ends after its target
            cache.get(ANY, Targets.service("new"));

            assertThat(meters.getMeters().stream()
                            .map(meter -> meter.getId().getTag("target"))
                            .distinct())
                    .containsExactlyInAnyOrder("routed", "invented-0", "new");
        }
    }
}
