// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;

import io.tagbahn.model.NotReady;
import io.tagbahn.server.cluster.ownership.Ownership;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** An HTTP client for a node that does not follow redirects. Bodies are written with single quotes. */
final class TestingWeb {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(Duration.ofSeconds(10))
            .build();
    private final String base;
    private final Optional<Duration> deadline;

    TestingWeb(InetSocketAddress address) {
        this(address, Optional.empty());
    }

    /** @param deadline is sent with every request, in place of the node's default deadlines */
    TestingWeb(InetSocketAddress address, Optional<Duration> deadline) {
        this.base = "http://127.0.0.1:" + address.getPort();
        this.deadline = deadline;
    }

    /** An HTTP response. */
    record Answer(HttpResponse<String> response) {
        int status() {
            return response.statusCode();
        }

        boolean isRetryable() {
            return TestingWeb.isRetryable(response);
        }

        String header(String name) {
            return response.headers().firstValue(name).orElse("");
        }

        JsonNode json() {
            try {
                return JSON.readTree(response.body());
            } catch (JacksonException e) {
                throw new IllegalStateException("not JSON: " + response.body(), e);
            }
        }

        /** The number of long polls that a response from {@code /metrics} reports. */
        int waitingPolls() {
            return response.body()
                    .lines()
                    .filter(line -> line.startsWith("tagbahn_watch_readers "))
                    .mapToInt(line -> (int) Double.parseDouble(line.substring(line.indexOf(' '))))
                    .sum();
        }

        /** The last part of the problem type. */
        String problem() {
            String type = json().path("type").asString();
            return type.substring(type.lastIndexOf(':') + 1);
        }
    }

    /** Returns true if the node asks for a retry. Consul's API refuses with 500, so the status alone does not tell. */
    static boolean isRetryable(HttpResponse<?> response) {
        return response.headers().firstValue("retry-after").isPresent();
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path));
        deadline.ifPresent(wait -> request.header("tagbahn-deadline-millis", Long.toString(wait.toMillis())));
        return request.timeout(deadline.orElse(Duration.ZERO).plusSeconds(60));
    }

    /** Retries a write that a node refuses after a pause, as {@link TestingCaller} does. */
    Answer send(HttpRequest.Builder request) {
        NotReady afterPause = Ownership.refusalAfterPause();
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        try {
            while (true) {
                HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
                boolean isRefused = isRetryable(response) && response.body().contains(afterPause.getMessage());
                if (!isRefused || System.nanoTime() - endNanos >= 0) {
                    return new Answer(response);
                }
                LockSupport.parkNanos(afterPause.retryAfter().orElseThrow().toNanos());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    Answer get(String path) {
        return send(request(path));
    }

    Answer delete(String path) {
        return send(request(path).DELETE());
    }

    Answer put(String path, String json) {
        return send(request(path).header("content-type", "application/json").PUT(body(json)));
    }

    Answer post(String path, String json) {
        return send(request(path).header("content-type", "application/json").POST(body(json)));
    }

    static HttpRequest.BodyPublisher body(String json) {
        return HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'));
    }

    HttpClient client() {
        return client;
    }
}
