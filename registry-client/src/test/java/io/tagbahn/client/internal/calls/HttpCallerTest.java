// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.calls.CallFailed;
import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.CallRejected;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.calls.RetryConfig;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.testsupport.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests to real servers, of which the first is the nearest. */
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
            throw CallerRuntime.unchecked(e.getCause());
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
    @Tag("extended")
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

    /** Lists a host that never completes a TLS handshake. */
    private ServerSocket addSilentHost() throws IOException {
        ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        hosts.add(Instance.of(new ServiceName("books"), HostPort.parse("127.0.0.1:" + silent.getLocalPort())));
        return silent;
    }

    @Tag("extended")
    @Test
    void timeoutWithoutAConnectionIsNotSentAndLeavesNoInterrupt() throws IOException {
        try (ServerSocket silent = addSilentHost()) {
            HttpCaller caller = callerOf();
            HttpRequest.Builder post =
                    request("POST").uri(URI.create("https://books/")).timeout(Duration.ofSeconds(1));

            assertThatThrownBy(() -> send(caller, post, BodyHandlers.discarding()))
                    .isInstanceOf(NotSent.class)
                    .hasMessageContaining(silent.getLocalPort() + ": no connection within");
            assertThat(Thread.interrupted()).isFalse();
        }
    }

    @Test
    void bodyThatIsNotWholeIsNotExecutedAndDoesNotCountAgainstTheHost(@TempDir Path folder) throws IOException {
        HttpCaller caller = callerOf(responding(200, ""), responding(200, ""));
        Path file = Files.writeString(folder.resolve("upload"), "text");
        BodyPublisher twoParts = BodyPublishers.concat(BodyPublishers.ofString("te"), BodyPublishers.ofString("xt"));
        List<BodyPublisher> bodies = List.of(
                BodyPublishers.ofFile(file),
                BodyPublishers.fromPublisher(twoParts, 2),
                BodyPublishers.fromPublisher(twoParts, 5),
                BodyPublishers.ofInputStream(() -> {
                    throw new IllegalStateException("closed");
                }),
                BodyPublishers.ofInputStream(() -> new InputStream() {
                    @Override
                    public int read() throws IOException {
                        throw new ConnectException("the object store is down");
                    }

                    @Override
                    public int read(byte[] buffer, int offset, int length) throws IOException {
                        return read();
                    }
                }));
        Files.delete(file);

        for (BodyPublisher body : bodies) {
            assertThatThrownBy(() -> send(caller, request("PUT").PUT(body), BodyHandlers.discarding()))
                    .isInstanceOf(CallFailed.class)
                    .hasMessageContaining("cannot read the request's body");
        }

        assertThat(received).isEmpty();
        assertThat(caller.caller().counters().breakersOpened()).isZero();
    }

    @Test
    void rejectionAfterARedirectIsNotRepeated() throws IOException {
        HttpHandler redirecting = exchange -> {
            exchange.getResponseHeaders().set("Location", "/receipt");
            responding(exchange.getRequestMethod().equals("PUT") ? 303 : 429, "")
                    .handle(exchange);
        };
        HttpCaller caller = HttpCaller.of(
                callerOf(redirecting, responding(200, "")).caller(),
                HttpClient.newBuilder()
                        .followRedirects(HttpClient.Redirect.NORMAL)
                        .build());

        assertThat(send(caller, request("PUT"), BodyHandlers.discarding()).statusCode())
                .isEqualTo(429);
    }

    @Test
    @Tag("extended")
    void stalledRequestBodyDoesNotCountAgainstTheHost() throws IOException {
        HttpCaller caller = callerOf(responding(200, ""));
        for (int i = 0; i < 6; i++) {
            try (PipedOutputStream source = new PipedOutputStream()) {
                InputStream stalling = new PipedInputStream(source);
                source.write(new byte[5]);
                HttpRequest.Builder post = request("POST")
                        .timeout(Duration.ofMillis(500))
                        .POST(BodyPublishers.ofInputStream(() -> stalling));

                assertThatThrownBy(() -> send(caller, post, BodyHandlers.discarding()))
                        .isInstanceOf(CallFailure.class);
            }
        }

        assertThat(caller.caller().counters().breakersOpened()).isZero();
    }

    @Test
    void emptyBufferDoesNotEndAStreamedBody() throws IOException {
        Flow.Publisher<ByteBuffer> parts = subscriber -> {
            try (SubmissionPublisher<ByteBuffer> publisher = new SubmissionPublisher<>()) {
                publisher.subscribe(subscriber);
                Stream.of("te", "", "xt").map(StandardCharsets.UTF_8::encode).forEach(publisher::submit);
            }
        };

        send(
                callerOf(responding(200, "")),
                request("POST").POST(BodyPublishers.fromPublisher(parts)),
                BodyHandlers.discarding());

        assertThat(received).singleElement().asString().endsWith(" text");
    }

    @Test
    void errorsAndOneLineOfTheLogNameTheHostAndTheCause() throws IOException {
        hosts.add(Instance.of(new ServiceName("books"), HostPort.parse("shop_books_1:80")));
        HttpCaller caller = callerOf();
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger(HostPool.class.getName());
        log.setFilter(line -> !lines.add(line.getMessage()));
        try {
            for (int i = 0; i < 8; i++) {
                assertThatThrownBy(() -> send(
                                caller, request("POST").uri(URI.create("https://books/")), BodyHandlers.discarding()))
                        .hasMessageContainingAll("shop_books_1:80", "register an IP address");
            }
        } finally {
            log.setFilter(null);
        }

        assertThat(lines)
                .filteredOn(line -> line.contains("register an IP address"))
                .hasSize(1);
    }

    @Test
    void getThatTheJdkRepeatsAfterACrashIsNotReportedAsUnsent() throws Exception {
        ServerSocket listener = addSilentHost();
        FutureTask<Integer> crash = new FutureTask<>(() -> {
            try (Socket connection = listener.accept();
                    listener) {
                return connection.getInputStream().read();
            }
        });
        new Thread(crash, "crashing-host").start();

        assertThatThrownBy(() -> send(callerOf(), request("GET").GET(), BodyHandlers.discarding()))
                .isInstanceOf(CallOutcomeUnknown.class);
        assertThat(crash.get()).isEqualTo('G');
    }

    @Tag("extended")
    @Test
    void cancellingAsAStreamStartsClosesItsConnection() throws Exception {
        Semaphore closed = new Semaphore(0);
        HttpCaller caller = callerOf(exchange -> {
            try {
                exchange.sendResponseHeaders(200, 0);
                while (true) {
                    exchange.getResponseBody().write(new byte[8_192]);
                }
            } catch (IOException e) {
                closed.release();
            }
        });

        for (int i = 0; i < 40; i++) {
            CountDownLatch started = new CountDownLatch(1);
            CompletableFuture<HttpResponse<InputStream>> call = caller.sendAsync(
                    request("POST").build(),
                    head -> BodySubscribers.mapping(BodySubscribers.ofInputStream(), stream -> {
                        started.countDown();
                        return stream;
                    }));
            started.await();
            if (!call.cancel(true)) {
                call.join().body().close();
            }

            assertThat(closed.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        }
    }

    @Test
    @Tag("extended")
    void builtInClientUsesNoProxyAndEndsWithItsCallerAlthoughTheHostKeepsTheConnection() throws IOException {
        Caller hostsCaller = callerOf(exchange -> {
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                })
                .caller();
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        ProxySelector usual = ProxySelector.getDefault();
        ProxySelector.setDefault(
                ProxySelector.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next())));
        try (HttpCaller caller = HttpCaller.of(hostsCaller)) {
            callers.add(caller);
            assertThat(send(caller, request("POST"), BodyHandlers.discarding()).statusCode())
                    .isEqualTo(200);
        } finally {
            ProxySelector.setDefault(usual);
        }

        await().pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            System.gc();
            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> !before.contains(thread))
                    .noneMatch(thread -> thread.getName().matches("HttpClient.*|tagbahn-caller-http.*"));
        });
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, false", "localhost, false", "127.0.0.1, true"})
    void blockedCommonPoolLosesNoCall(String refusing, boolean drops) throws Exception {
        hosts.add(Instance.of(new ServiceName("books"), HostPort.parse(refusing + ":" + FreePorts.next()))
                .withLocality(TestingHosts.zone("near")));
        HttpCaller caller = callerOf(drops ? HttpExchange::close : responding(429, ""), responding(200, "ok"));
        int workers = ForkJoinPool.getCommonPoolParallelism();
        CountDownLatch blocked = new CountDownLatch(workers);
        Semaphore released = new Semaphore(0);
        try {
            for (int i = 0; i < workers; i++) {
                ForkJoinPool.commonPool().execute(() -> {
                    blocked.countDown();
                    released.acquireUninterruptibly();
                });
            }
            blocked.await();

            HttpResponse<String> response = send(caller, request("PUT"), BodyHandlers.ofString());

            assertThat(response.body()).isEqualTo("ok");
            assertThat(response.uri()).hasPort(hosts.get(hosts.size() - 1).port());
            assertThat(assertTimeoutPreemptively(PATIENCE, response::previousResponse))
                    .isEmpty();
        } finally {
            released.release(workers);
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

    @Tag("extended")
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
    void rejectionIsReturnedIfABodyOfKnownLengthCannotBeReadAgain() throws IOException {
        HttpCaller caller = callerOf(responding(429, "busy"), responding(200, ""));
        InputStream once = new ByteArrayInputStream(new byte[3]);
        BodyPublisher body = BodyPublishers.fromPublisher(BodyPublishers.ofInputStream(() -> once), 3);

        assertThat(send(caller, request("PUT").PUT(body), BodyHandlers.ofString())
                        .body())
                .isEqualTo("busy");
        assertThat(received).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void wrappedClientRepeatsAPostOnlyAfterAFailureToConnect(WrappingClient.Handling handling) throws IOException {
        HttpHandler crashing = exchange -> {
            throw new IOException("crash");
        };
        HttpCaller caller = HttpCaller.of(
                callerOf(crashing, responding(200, "paid")).caller(),
                new WrappingClient(handling, request -> new byte[1]));

        assertThatThrownBy(() -> send(caller, request("POST"), BodyHandlers.ofString()))
                .isInstanceOf(CallOutcomeUnknown.class);
        assertThat(received).hasSize(1);

        servers.get(0).stop(0);
        assertThat(send(caller, request("POST"), BodyHandlers.ofString()).body())
                .isEqualTo("paid");
    }

    @Test
    void timeoutMayBeAlmostEndless() throws IOException {
        HttpRequest.Builder request = request("PUT").timeout(Duration.ofMillis(Long.MAX_VALUE / 2));

        assertThat(send(callerOf(responding(429, "busy"), responding(429, "busy")), request, BodyHandlers.ofString())
                        .body())
                .isEqualTo("busy");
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
}
