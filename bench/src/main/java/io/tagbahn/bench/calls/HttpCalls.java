// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.model.HostPort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;

/** An HTTP/1.1 client that maps status codes to failures that a {@code Caller} can classify. */
final class HttpCalls {

    /** The service is healthy, but one of its dependencies failed. */
    static final int BEHIND_FAILED = 502;

    /** The request was rejected without being executed. */
    static final int OVERLOADED = 503;

    private static final int THREADS = 2;

    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .executor(Executors.newFixedThreadPool(THREADS, task -> {
                Thread thread = new Thread(task, "http");
                thread.setDaemon(true);
                return thread;
            }))
            .build();

    /** A healthy service reported that a dependency failed. */
    static final class BehindFailed extends IOException {
        private static final long serialVersionUID = 1;

        BehindFailed(String message) {
            super(message);
        }
    }

    /** Classifies a failure. A dependency's failure must not count against the host that reported it. */
    static FailureKind kind(Throwable error) {
        return error instanceof BehindFailed ? FailureKind.ANSWERED : FailureKind.of(error);
    }

    /** Sends a request asynchronously. Cancelling the future aborts the request. */
    CompletableFuture<String> getAsync(HostPort address, String path, Duration remaining) {
        CompletableFuture<HttpResponse<String>> response =
                client.sendAsync(request(address, path, remaining), HttpResponse.BodyHandlers.ofString());
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletionStage<HttpResponse<String>> arrives = response;
        arrives.whenComplete((value, error) -> {
            if (error != null) {
                answer.completeExceptionally(error);
            } else {
                try {
                    answer.complete(text(value));
                } catch (IOException | HostRejected e) {
                    answer.completeExceptionally(e);
                }
            }
        });
        CompletionStage<String> end = answer;
        end.whenComplete((value, error) -> {
            if (answer.isCancelled()) {
                response.cancel(true);
            }
        });
        return answer;
    }

    /** Sends a request and blocks. */
    String get(HostPort address, String path, Duration remaining) throws IOException, InterruptedException {
        return text(client.send(request(address, path, remaining), HttpResponse.BodyHandlers.ofString()));
    }

    private static HttpRequest request(HostPort address, String path, Duration remaining) {
        Duration timeout = remaining.toMillis() < 1 ? Duration.ofMillis(1) : remaining;
        return HttpRequest.newBuilder(URI.create("http://" + address + path))
                .header(HttpService.DEADLINE, Long.toString(timeout.toMillis()))
                .timeout(timeout)
                .build();
    }

    private static String text(HttpResponse<String> response) throws IOException {
        if (response.statusCode() == OVERLOADED) {
            throw new HostRejected(response.body());
        }
        if (response.statusCode() == BEHIND_FAILED) {
            throw new BehindFailed(response.body());
        }
        if (response.statusCode() >= 400) {
            throw new IOException("status " + response.statusCode());
        }
        return response.body();
    }
}
