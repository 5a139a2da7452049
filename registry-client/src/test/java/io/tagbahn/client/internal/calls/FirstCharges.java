// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.semantics.SparqlSelector;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * A caller's process, which sends 50 POSTs a second over HTTPS as soon as it is ready, each with a new value. It prints the time until it was
 * ready, each outcome, and the number of classes that the requests have loaded. Its arguments are the timeout, the best provider's URI, and the
 * registry. Without a registry, it uses a plain {@link HttpClient}.
 */
final class FirstCharges {

    static final int REQUESTS = 200;

    private FirstCharges() {}

    public static void main(String[] args) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(args[1]))
                .timeout(Duration.parse(args[0]))
                .POST(BodyPublishers.ofString("charge"))
                .build();
        IntFunction<CompletableFuture<HttpResponse<String>>> sender =
                args.length > 2 ? selecting(args[2], request) : plain(request);
        long classes = ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount();
        Executor thread = Executors.newSingleThreadExecutor();
        List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i++) {
            Executor later = CompletableFuture.delayedExecutor(20L * i, TimeUnit.MILLISECONDS, thread);
            responses.add(CompletableFuture.completedFuture(100 + i).thenComposeAsync(sender::apply, later));
        }
        for (var each : responses) {
            System.out.println(each.handle((response, error) -> error == null ? response.body() : "lost")
                    .join());
        }
        System.out.println(ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount() - classes);
        System.exit(0);
    }

    private static IntFunction<CompletableFuture<HttpResponse<String>>> plain(HttpRequest request) {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        System.out.println("ready");
        return amount -> client.sendAsync(request, BodyHandlers.ofString());
    }

    private static IntFunction<CompletableFuture<HttpResponse<String>>> selecting(String address, HttpRequest request)
            throws InterruptedException {
        RegistryClient registry = TestClients.connect(address);
        SparqlSelector selector = SparqlSelector.parse(
                "SELECT ?provider { ?provider <urn:shop:fee> ?fee FILTER (?fee < ?amount) } ORDER BY ?fee LIMIT 1");
        long startNanos = System.nanoTime();
        HttpCaller caller = HttpCaller.of(Caller.of(registry, selector));
        caller.awaitReady(PATIENCE);
        System.out.println("ready after " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) + " ms");
        return amount -> caller.sendAsync(selector.with("amount", amount), request, BodyHandlers.ofString());
    }
}
