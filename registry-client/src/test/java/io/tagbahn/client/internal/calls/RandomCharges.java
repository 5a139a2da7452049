// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;

import io.tagbahn.client.TestClients;
import io.tagbahn.client.TestProviders;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.client.calls.RetryConfig;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.semantics.SparqlSelector;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A caller's process, which sends random POSTs until its input ends, half of them through a {@link WrappingClient}.
 * It prints the id, the checksum and the outcome of each. Its arguments are
 * the registry and a seed.
 */
final class RandomCharges {

    private static final int THREADS = 16;
    private static final ExecutorService threads = Executors.newCachedThreadPool();

    private RandomCharges() {}

    public static void main(String[] args) throws Exception {
        // Open breakers would keep most requests from meeting a fault.
        CallerConfig config = CallerConfig.unguarded().withRetry(RetryConfig.defaults());
        Caller hosts = Caller.of(TestClients.connect(args[0]), SparqlSelector.parse(TestProviders.CHEAPEST), config);
        List<HttpCaller> callers = new ArrayList<>();
        for (WrappingClient.Handling handling : WrappingClient.Handling.values()) {
            callers.add(HttpCaller.of(
                    hosts,
                    new WrappingClient(
                            handling,
                            request -> bodyOf(new SplittableRandom(Long.parseLong(
                                    request.headers().firstValue("Id").orElseThrow()))))));
        }
        callers.addAll(Collections.nCopies(callers.size(), HttpCaller.of(hosts)));
        hosts.awaitReady(PATIENCE);
        System.out.println("ready");
        Future<Integer> end = threads.submit(() -> System.in.read());
        AtomicLong ids = new AtomicLong(Long.parseLong(args[1]) * 1_000_000_000);
        Callable<Integer> loop = () -> {
            while (!end.isDone()) {
                long id = ids.incrementAndGet();
                charge(callers.get((int) (id % callers.size())), id);
            }
            return 0;
        };
        for (Future<Integer> each : threads.invokeAll(Collections.nCopies(THREADS, loop))) {
            each.get();
        }
        System.exit(0);
    }

    private static void charge(HttpCaller caller, long id) throws InterruptedException {
        SplittableRandom random = new SplittableRandom(id);
        byte[] bytes = bodyOf(random);
        HttpRequest request = HttpRequest.newBuilder(URI.create(random.nextBoolean() ? "http://pay/" : "https://pay/"))
                .header("Id", String.valueOf(id))
                .header("Last", String.valueOf(random.nextBoolean()))
                .timeout(Duration.ofMillis(List.of(40, 1_000, 10_000).get(random.nextInt(3))))
                .POST(publisherOf(bytes, random))
                .build();
        Future<HttpResponse<String>> response = random.nextBoolean()
                ? caller.sendAsync(request, BodyHandlers.ofString())
                : threads.submit(() -> sendBlocking(caller, request));
        boolean isImpatient = random.nextInt(10) == 0;
        String outcome;
        try {
            outcome = String.valueOf(
                    response.get(isImpatient ? random.nextLong(20_000_000) : PATIENCE.toNanos(), TimeUnit.NANOSECONDS)
                            .statusCode());
        } catch (ExecutionException e) {
            outcome = Futures.cause(e).getClass().getSimpleName();
            System.err.println(id + " " + e.getMessage());
        } catch (TimeoutException e) {
            response.cancel(true);
            outcome = isImpatient ? "cancelled" : "hung";
        }
        System.out.println(id + " " + RecordingProvider.checksum(bytes) + " " + outcome);
    }

    private static byte[] bodyOf(SplittableRandom random) {
        byte[] bytes = new byte[List.of(0, 20, 70_000).get(random.nextInt(3))];
        random.nextBytes(bytes);
        return bytes;
    }

    private static HttpResponse<String> sendBlocking(HttpCaller caller, HttpRequest request) {
        HttpResponse<String> response = caller.send(request, BodyHandlers.ofString());
        if (Thread.interrupted()) {
            throw new IllegalStateException("the thread was left interrupted"); // unseen if the request was cancelled
        }
        return response;
    }

    private static BodyPublisher publisherOf(byte[] bytes, SplittableRandom random) {
        InputStream stream = new ByteArrayInputStream(bytes);
        BodyPublisher oneShot = BodyPublishers.ofInputStream(() -> stream);
        return switch (random.nextInt(4)) {
            case 0 -> BodyPublishers.ofByteArray(bytes);
            case 1 -> BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(bytes));
            case 2 -> oneShot;
            default ->
                bytes.length == 0 ? BodyPublishers.noBody() : BodyPublishers.fromPublisher(oneShot, bytes.length);
        };
    }
}
