// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.offer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.semantics.SparqlSelector;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Thousands of virtual threads share one caller with the default limits, against a real node. */
class VirtualThreadCallsTest {

    private static final SparqlSelector CHEAPEST =
            TestShop.selector("{ ?provider :offers [ :fee ?fee ] FILTER (?fee >= ?min) } ORDER BY ?fee LIMIT 1");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @ParameterizedTest
    @ValueSource(ints = {1, 2_000})
    void burstWaitsForTheBestProvider(int values, @TempDir Path folder) throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 1, Map.of());
                RegistryClient client = RegistryClient.connect(cluster.direct());
                Registration _ = client.register("acme", "10.0.0.1:1", offer("acme", 5_000));
                Registration _ = client.register("giro", "10.0.0.1:2", offer("giro", 9_000));
                Caller caller =
                        Caller.of(client, CHEAPEST, CallerConfig.defaults().withTimeout(TIMEOUT));
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(caller.awaitReady(TIMEOUT)).isTrue();
            List<Callable<Integer>> calls = IntStream.range(0, 2_000)
                    .<Callable<Integer>>mapToObj(i -> () -> call(caller, i % values))
                    .toList();

            assertThat(threads.invokeAll(calls)).extracting(Future::resultNow).containsOnly(1);
        }
    }

    /** Returns the port of the host, which responds after 50 ms. */
    private static int call(Caller caller, int min) {
        return caller.call(
                CHEAPEST.with("min", min),
                Idempotency.NOT_IDEMPOTENT,
                host -> new CompletableFuture<Integer>()
                        .completeOnTimeout(host.instance().port(), 50, TimeUnit.MILLISECONDS)
                        .get());
    }
}
