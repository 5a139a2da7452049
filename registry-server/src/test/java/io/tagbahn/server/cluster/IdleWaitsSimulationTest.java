// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.server.service.lookup.WatchService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Long polls that begin together end apart. */
class IdleWaitsSimulationTest {

    private static final int POLLS = 150;
    private static final Optional<Duration> WAIT = Optional.of(Duration.ofSeconds(30));

    private final SimulatedCluster cluster = new SimulatedCluster(1, 3);

    private SimulatedApis start() {
        cluster.withServices = true;
        cluster.startAll(1);
        SimulatedApis apis = SimulatedApis.start(cluster.node("n0"));
        cluster.run(Duration.ofSeconds(10));
        return apis;
    }

    /** @param poll takes the token of the last response, and returns the next one */
    private void assertSpread(Function<Optional<String>, CompletionStage<String>> poll) {
        CompletableFuture<String> first = poll.apply(Optional.empty()).toCompletableFuture();
        assertThat(cluster.runUntil(first::isDone, Duration.ofSeconds(5))).isTrue();
        long startNanos = cluster.nowNanos();
        List<Long> seconds = new ArrayList<>();
        for (int i = 0; i < POLLS; i++) {
            poll.apply(Optional.of(first.join()))
                    .thenRun(() -> seconds.add(
                            Duration.ofNanos(cluster.nowNanos() - startNanos).toSeconds()));
        }

        cluster.run(Duration.ofMillis(30_100));

        assertThat(seconds)
                .hasSize(POLLS)
                .allMatch(second -> second >= 15 && Collections.frequency(seconds, second) < POLLS / 5);
    }

    @Test
    void watchesEndApart() {
        WatchService watches = start().services().watches();

        assertSpread(token -> watches.watchTags(
                        List.of("cards"), new WatchService.Position(token, false), WAIT, CallContext.NONE)
                .thenApply(WatchService.Update::token));
    }

    @Test
    void pollsOfTheCatalogEndApart() {
        WatchService watches = start().services().watches();

        assertSpread(token -> watches.catalog(token, OptionalInt.empty(), WAIT, CallContext.NONE)
                .thenApply(CatalogPage::token));
    }

    @Test
    void consulsBlockingQueriesEndApart() {
        SimulatedApis apis = start();

        assertSpread(index -> apis.get("/v1/health/service/cards?wait=30s&index=" + index.orElse("0"), CallContext.NONE)
                .thenApply(response -> Objects.requireNonNull(response.headers().get("X-Consul-Index"))));
    }
}
