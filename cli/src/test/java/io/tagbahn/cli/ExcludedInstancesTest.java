// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.CallConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Registers and deregisters canaries on five nodes with three replicas, while watches, lookups and a router exclude them.
 * The system property {@code excluded.count} sets their number.
 */
@org.junit.jupiter.api.Tag("slow")
final class ExcludedInstancesTest {

    private static final int CANARIES = Integer.getInteger("excluded.count", 200);
    private static final int WRITERS = 4;
    private static final Duration LEASE = Duration.ofMinutes(10);
    private static final String PAYMENT = "https://shop.example/ns#payment";
    private static final InstanceQuery QUERY =
            InstanceQuery.builder().all("payment").not("canary").build();

    private final List<TestingNode> nodes = new ArrayList<>();
    private final List<HttpServer> backends = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final Set<String> leaks = ConcurrentHashMap.newKeySet();
    private final AtomicInteger lookups = new AtomicInteger();
    private final AtomicInteger routed = new AtomicInteger();
    private final AtomicInteger watchResults = new AtomicInteger();

    @AfterEach
    void stop() {
        threads.shutdownNow();
        backends.forEach(backend -> backend.stop(0));
    }

    @Test
    void noCanaryAppearsInAWatchALookupOrARoutedCall(@TempDir Path folder) throws Exception {
        try (TestingShop shop = new TestingShop(folder, Map.of("cluster.plain", "true"))) {
            try {
                formCluster(shop, folder);
                shop.put("shop", "payment:");
                run(shop);
            } finally {
                stopped.set(true);
                nodes.stream().skip(1).forEach(TestingNode::close);
            }
        }
        System.out.printf(
                "%d canaries, %d lookups, %d routed calls, %d watch results%n",
                CANARIES, lookups.get(), routed.get(), watchResults.get());
        assertThat(leaks).isEmpty();
    }

    private void formCluster(TestingShop shop, Path folder) {
        nodes.add(shop.node());
        Map<String, String> settings = Map.of(
                "access.mode",
                "tokens",
                "cluster.plain",
                "true",
                "cluster.seeds",
                shop.node().address());
        while (nodes.size() < 5) {
            nodes.add(TestingNode.start(folder.resolve("node-" + nodes.size()), settings));
        }
        nodes.forEach(shop::awaitReady);
    }

    private void run(TestingShop shop) throws Exception {
        List<RegistryClient> clients = nodes.stream()
                .map(node -> shop.client(
                        node, shop.root(), LEASE, CallConfig.defaults().withReadTimeout(PATIENCE)))
                .toList();
        clients.get(0).register(Instance.of(new ServiceName("stable"), backend(200)), List.of(Tag.parse(PAYMENT)));
        List<Future<?>> readers = new ArrayList<>();
        for (RegistryClient client : clients) {
            client.watch(QUERY, result -> check("a watch", result, watchResults));
        }

        String router = shop.route(shop.root(), "routes: [{to: {query: {all: [payment], not: [canary]}}}]")
                .http();
        await().until(() -> shop.get(router).startsWith("200") && watchResults.get() >= clients.size());
        readers.add(repeat(() ->
                check("a lookup", clients.get(lookups.get() % clients.size()).query(QUERY), lookups)));
        readers.add(repeat(() -> {
            String response = shop.get(router);
            routed.incrementAndGet();
            return response.startsWith("200") || leaks.add("a routed call got " + response);
        }));

        churn(clients, backend(202));

        await().until(() ->
                (lookups.get() > 0 && routed.get() > 0) || readers.stream().anyMatch(Future::isDone));
        stopped.set(true);
        for (Future<?> reader : readers) {
            reader.get();
        }
    }

    /** The further tag gives every canary another fingerprint, and other owners. */
    private void churn(List<RegistryClient> clients, HostPort address) throws Exception {
        AtomicInteger next = new AtomicInteger();
        Callable<Void> writer = () -> {
            for (int i = next.getAndIncrement(); i < CANARIES; i = next.getAndIncrement()) {
                Instance canary = Instance.of(new ServiceName("cards"), address).withId(new InstanceId("canary-" + i));
                clients.get(i % clients.size())
                        .register(canary, Tag.parseAll("tags", List.of(PAYMENT, "canary", "build-" + i)))
                        .close();
            }
            return null;
        };
        for (Future<Void> done : threads.invokeAll(Collections.nCopies(WRITERS, writer))) {
            done.get();
        }
    }

    private boolean check(String reader, QueryResult result, AtomicInteger count) {
        count.incrementAndGet();
        List<String> services = result.instances().stream()
                .map(ranked -> ranked.instance().serviceName().value())
                .toList();
        return services.equals(List.of("stable"))
                || leaks.add(reader + " found "
                        + result.instances().stream()
                                .map(ranked -> ranked.instance().id())
                                .toList());
    }

    private Future<?> repeat(Callable<?> read) {
        return threads.submit(() -> {
            while (!stopped.get()) {
                read.call();
            }
            return null;
        });
    }

    /** @param status of every response, which tells a caller which service it has reached */
    private HostPort backend(int status) throws IOException {
        HttpServer backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext("/", exchange -> {
            exchange.sendResponseHeaders(status, -1);
            exchange.close();
        });
        backend.start();
        backends.add(backend);
        return HostPort.parse("127.0.0.1:" + backend.getAddress().getPort());
    }
}
