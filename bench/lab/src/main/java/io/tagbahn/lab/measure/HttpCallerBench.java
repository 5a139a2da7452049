// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.bench.paired.Haproxy;
import io.tagbahn.bench.process.ChildProcesses;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Compares the requests per second of {@link HttpCaller} with those of the bare {@link HttpClient} that it wraps, in paired rounds. Eight
 * threads send the same small request, with a timeout, to an HAProxy that returns a constant body.
 *
 * <pre>bench/run HttpCallerBench</pre>
 */
public final class HttpCallerBench {

    private static final int THREADS = 8;
    private static final int WARM_UP_ROUNDS = 8;
    private static final int ROUNDS = 5;
    private static final Duration ROUND = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String BODY = "paid";

    private HttpCallerBench() {}

    public static void main(String[] args) throws IOException, InterruptedException, ExecutionException {
        HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(TIMEOUT)
                .build();
        try (ChildProcesses children = new ChildProcesses(Files.createTempDirectory("tagbahn-http"), () -> {})) {
            HostPort address = HostPort.parse(
                    "127.0.0.1:" + Haproxy.constant(children, "cards", BODY).port());
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + "/methods"))
                    .timeout(TIMEOUT)
                    .build();
            List<Instance> hosts = List.of(Instance.of(new ServiceName("cards"), address));
            try (HttpCaller cards =
                    HttpCaller.of(Caller.of(hosts, CallTarget.named("cards"), CallerConfig.defaults()), client)) {
                compare(
                        "send",
                        () -> client.send(request, BodyHandlers.ofString()),
                        () -> cards.send(request, BodyHandlers.ofString()));
                compare(
                        "sendAsync",
                        () -> client.sendAsync(request, BodyHandlers.ofString()).get(),
                        () -> cards.sendAsync(request, BodyHandlers.ofString()).get());
            }
        }
    }

    private static void compare(
            String name, Callable<HttpResponse<String>> bare, Callable<HttpResponse<String>> wrapped)
            throws InterruptedException, ExecutionException {
        double[] ratios = new double[ROUNDS];
        for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
            boolean isBareFirst = round % 2 == 0;
            double first = rate(isBareFirst ? bare : wrapped);
            double second = rate(isBareFirst ? wrapped : bare);
            if (round >= 0) {
                ratios[round] = isBareFirst ? second / first : first / second;
                System.out.printf(
                        "%s: HttpClient %.0f requests/s, ratio %.2f%n",
                        name, isBareFirst ? first : second, ratios[round]);
            }
        }
        Arrays.sort(ratios);
        System.out.printf("%s: median ratio %.2f%n", name, ratios[ROUNDS / 2]);
    }

    private static double rate(Callable<HttpResponse<String>> send) throws InterruptedException, ExecutionException {
        long startNanos = System.nanoTime();
        Callable<Integer> loop = () -> {
            int sent = 0;
            for (; System.nanoTime() - startNanos < ROUND.toNanos(); sent++) {
                if (!send.call().body().equals(BODY)) {
                    throw new IOException("the backend has returned a wrong body");
                }
            }
            return sent;
        };
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            long total = 0;
            for (Future<Integer> sent : threads.invokeAll(Collections.nCopies(THREADS, loop))) {
                total += sent.get();
            }
            return total * 1e9 / (System.nanoTime() - startNanos);
        } finally {
            threads.shutdownNow();
        }
    }
}
