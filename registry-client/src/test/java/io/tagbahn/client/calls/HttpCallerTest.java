// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.testsupport.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests to real servers, of which the first is the nearest. */
@Tag("new-jdk")
@ParameterizedClass(name = "async: {0}")
@ValueSource(booleans = {false, true})
final class HttpCallerTest {

    private static final HttpClient PATIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(PATIENCE.dividedBy(2))
            .build();

    private final boolean isAsync;
    private final List<HttpServer> servers = new ArrayList<>();
    private final List<Instance> hosts = new ArrayList<>();
    private final List<HttpCaller> callers = new ArrayList<>();
    private final List<String> received = new CopyOnWriteArrayList<>();

    HttpCallerTest(boolean isAsync) {
        this.isAsync = isAsync;
    }

    @AfterEach
    void stop() {
        callers.forEach(HttpCaller::close);
        servers.forEach(server -> server.stop(0));
    }

    private HttpCaller callerOf(HttpHandler... handlers) throws IOException {
        for (HttpHandler handler : handlers) {
            HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/", exchange -> {
                String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                received.add(exchange.getRequestURI() + " "
                        + exchange.getRequestHeaders().getFirst("Order") + " " + body);
                handler.handle(exchange);
            });
            server.start();
            servers.add(server);
            hosts.add(Instance.of(
                            new ServiceName("books"),
                            HostPort.parse("127.0.0.1:" + server.getAddress().getPort()))
                    .withLocality(TestingHosts.zone(hosts.isEmpty() ? "near" : "far")));
        }
        CallerConfig config = CallerConfig.defaults().withTimeout(PATIENCE).near(TestingHosts.zone("near"));
        HttpCaller caller = HttpCaller.of(Caller.of(hosts, TestingHosts.BOOKS, config), PATIENT);
        callers.add(caller);
        return caller;
    }

    private static HttpHandler responding(int status, String body) {
        return exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("Retry-After", "30");
                exchange.getResponseHeaders().set("Connection", "close");
                exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
                exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            }
        };
    }

    private static HttpRequest.Builder request(String method) {
        return HttpRequest.newBuilder(URI.create("http://books:1/a%2Fb?q=%26"))
                .header("Order", "7")
                .method(method, BodyPublishers.ofString("text"));
    }

    private <T> HttpResponse<T> send(HttpCaller caller, HttpRequest.Builder request, BodyHandler<T> handler) {
        try {
            return isAsync ? caller.sendAsync(request.build(), handler).join() : caller.send(request.build(), handler);
        } catch (CompletionException e) {
            throw Caller.unchecked(e.getCause());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, 429, 200",
        "PUT, 503, 200",
        "PUT, 500, 500",
        "PUT, 404, 404",
        "PUT, 302, 302",
        "POST, 429, 429",
        "POST, 503, 503"
    })
    void methodAndStatusDecideOnARetryAndTheHandlerSeesOnlyTheLastResponse(String method, int first, int last)
            throws IOException {
        HttpCaller caller = callerOf(responding(first, "was " + first), responding(200, "was 200"));
        List<Integer> handled = new CopyOnWriteArrayList<>();

        HttpResponse<String> response = send(caller, request(method), head -> {
            handled.add(head.statusCode());
            return BodyHandlers.ofString().apply(head);
        });

        assertThat(response.body()).isEqualTo("was " + last);
        assertThat(handled).containsExactly(last);
        assertThat(received).hasSize(first == last ? 1 : 2).containsOnly("/a%2Fb?q=%26 7 text");
    }

    @ParameterizedTest
    @CsvSource({"429, 0", "503, 10", "429, 200000"})
    void lastResponseIsReturnedIfNoOtherHostIsReached(int status, int length) throws IOException {
        HttpCaller caller = callerOf(responding(status, "x".repeat(length)), responding(200, ""));
        servers.get(1).stop(0);

        HttpResponse<InputStream> response = send(caller, request("PUT"), BodyHandlers.ofInputStream());

        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.uri()).hasPort(hosts.get(0).port());
        assertThat(response.body()).hasContent("x".repeat(length));
    }

    @Test
    void rejectionDoesNotHideThatAnotherHostMayHaveExecutedTheRequest() throws IOException {
        HttpCaller caller = callerOf(responding(429, ""), exchange -> {
            throw new IOException("crash");
        });

        assertThatThrownBy(() -> send(caller, request("PUT"), BodyHandlers.ofString()))
                .hasMessageContaining(hosts.get(1).address().toString())
                .isInstanceOfSatisfying(
                        CallOutcomeUnknown.class,
                        unknown -> assertThat(unknown.hosts()).containsExactly(hosts.get(1)));
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 503})
    void soleHostThatAsksForAPauseGetsEachRequestOnce(int status) throws IOException {
        HttpCaller caller = callerOf(responding(status, "busy"));

        for (int i = 1; i <= 8; i++) {
            assertThat(send(caller, request("PUT"), BodyHandlers.ofString()).body())
                    .isEqualTo("busy");
            assertThat(received).hasSize(i);
        }
    }

    @Test
    void postWhoseRedirectFailsIsNotRepeated() throws IOException {
        HttpHandler redirecting = exchange -> {
            exchange.getResponseHeaders().set("Location", "http://127.0.0.1:" + FreePorts.next() + "/");
            responding(303, "").handle(exchange);
        };
        HttpCaller caller = HttpCaller.of(
                callerOf(redirecting, responding(200, "")).caller(),
                HttpClient.newBuilder()
                        .followRedirects(HttpClient.Redirect.NORMAL)
                        .build());

        assertThatThrownBy(() -> send(caller, request("POST"), BodyHandlers.discarding()))
                .isInstanceOf(CallOutcomeUnknown.class);
        assertThat(received).hasSize(1);
    }

    @Test
    @Tag("slow")
    void lastHostGetsMoreTimeForItsHandshake() throws IOException {
        CallerConfig config =
                CallerConfig.defaults().withTimeout(Duration.ofSeconds(5)).withRetry(RetryConfig.none());
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Instance host = Instance.of(new ServiceName("books"), HostPort.parse("127.0.0.1:" + silent.getLocalPort()));
            HttpCaller caller = HttpCaller.of(Caller.of(List.of(host), TestingHosts.BOOKS, config));
            callers.add(caller);
            long startNanos = System.nanoTime();

            assertThatThrownBy(() ->
                            send(caller, request("POST").uri(URI.create("https://books/")), BodyHandlers.discarding()))
                    .isInstanceOf(NotSent.class);

            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofMillis(2_900));
        }
    }

    @Test
    void retryAfterMovesTheNextRequests() throws IOException {
        HttpCaller caller = callerOf(responding(503, ""), responding(200, ""));

        assertThat(Stream.generate(() -> send(caller, request("POST"), BodyHandlers.discarding())
                                .statusCode())
                        .limit(4))
                .containsExactly(503, 200, 200, 200);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 503})
    void timeoutCoversAStalledBody(int status) throws IOException {
        HttpCaller caller = callerOf(exchange -> {
            exchange.sendResponseHeaders(status, 10);
            exchange.getResponseBody().write('x');
            exchange.getResponseBody().flush();
        });

        assertThatThrownBy(() -> send(caller, request("PUT").timeout(Duration.ofMillis(300)), BodyHandlers.ofString()))
                .isInstanceOf(CallFailure.class);
    }

    @Test
    void streamedBodyIsNotSentTwice() throws IOException {
        HttpCaller caller = callerOf(responding(429, ""), responding(200, ""));
        InputStream once = new ByteArrayInputStream(new byte[3]);

        assertThat(send(caller, request("PUT").PUT(BodyPublishers.ofInputStream(() -> once)), BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(429);
    }

    @Test
    void clientErrorsAndFailingHandlersDoNotCountAgainstTheHost(@TempDir Path folder) throws IOException {
        HttpCaller caller = callerOf(responding(404, "none"));
        BodyHandler<Integer> parsing =
                head -> BodySubscribers.mapping(BodyHandlers.ofString().apply(head), Integer::valueOf);
        BodyHandler<String> throwing = head -> {
            throw new ArithmeticException();
        };

        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(() -> send(caller, request("PUT"), parsing)).isInstanceOf(NumberFormatException.class);
            assertThatThrownBy(() -> send(caller, request("PUT"), throwing)).isInstanceOf(ArithmeticException.class);
            assertThatThrownBy(() -> send(caller, request("PUT"), BodyHandlers.ofFile(folder)))
                    .isInstanceOf(CallFailed.class);
        }

        assertThat(received).hasSize(9);
        assertThat(caller.caller().counters().breakersOpened()).isZero();
    }

    @Test
    void closingLetsARequestFinishAndRefusesTheNext() throws IOException {
        HttpCaller caller = callerOf(exchange -> {
            callers.get(0).close();
            responding(200, "late").handle(exchange);
        });

        assertThat(send(caller, request("POST"), BodyHandlers.ofString()).body())
                .isEqualTo("late");
        assertThatThrownBy(() -> send(caller, request("POST"), BodyHandlers.ofString()))
                .isInstanceOf(CallRejected.class);
    }

    @Test
    void abandonedCallDoesNotCloseAConnectionThatAnotherCallHasTaken() throws Exception {
        List<InetSocketAddress> connections = new CopyOnWriteArrayList<>();
        AtomicReference<CompletableFuture<?>> first = new AtomicReference<>();
        HttpCaller caller = callerOf(exchange -> {
            connections.add(exchange.getRemoteAddress());
            if (connections.size() == 2) {
                Objects.requireNonNull(first.get()).cancel(true);
            }
            try (exchange) {
                exchange.sendResponseHeaders(200, 2);
                exchange.getResponseBody().write("ok".getBytes(StandardCharsets.UTF_8));
            }
        });
        SlowResult slow = new SlowResult();
        try {
            first.set(caller.sendAsync(request("POST").build(), head -> slow));
            assertThat(slow.read).succeedsWithin(PATIENCE);

            assertThat(send(caller, request("POST"), BodyHandlers.ofString()).body())
                    .isEqualTo("ok");
            assertThat(first.get()).isCancelled();
            assertThat(connections).hasSize(2).containsOnly(connections.get(0));
        } finally {
            slow.released.complete(null);
        }
    }

    /** Reads a whole body, which returns its connection to the pool, but keeps the exchange from completing. */
    private static final class SlowResult implements HttpResponse.BodySubscriber<Void> {
        final CompletableFuture<Void> read = new CompletableFuture<>();
        final CompletableFuture<Void> released = new CompletableFuture<>();

        @Override
        public CompletionStage<Void> getBody() {
            released.join();
            return read;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {}

        @Override
        public void onError(Throwable cause) {
            read.completeExceptionally(cause);
        }

        @Override
        public void onComplete() {
            read.complete(null);
        }
    }
}
