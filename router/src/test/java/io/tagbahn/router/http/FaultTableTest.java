// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.TestProviders;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.router.Router;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.testsupport.FreePorts;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends each kind of request through the router and through {@link HttpCaller}, while the best provider has each kind of fault. */
@Tag("extended")
@SuppressWarnings({"NullAway.Init", "EnumOrdinal"}) // start() sets the fields; any distinct numbers will do
final class FaultTableTest {

    /** Each fault has a provider, whose fee is the fault's ordinal. The value of {@code row} gives each route its own breakers. */
    private static final String QUERY =
            "SELECT ?provider { ?provider <urn:shop:fee> ?fee FILTER (?fee IN (?best, 100) && ?row >= 0) } ORDER BY ?fee LIMIT 1";

    /** Long enough for a gRPC call to become a stream, and for an abandoned request to count. */
    private static final long DELAY_MILLIS = 1_300;

    private static final Duration HANG_TIMEOUT = Duration.ofSeconds(3);
    private static final String LOST = "lost";

    enum Fault {
        SLOW,
        REFUSE,
        DROP,
        FAIL,
        REJECT,
        HANG_UNTIL_TIMEOUT,
        HANG_UNTIL_ABANDONED
    }

    enum Body {
        SMALL,
        LARGE,
        STREAMED,
        GRPC
    }

    enum Via {
        ROUTER,
        SEND,
        SEND_ASYNC
    }

    private static final Map<String, CompletableFuture<Void>> seenByBest = new ConcurrentHashMap<>();
    private static final Set<String> seenByBackup = ConcurrentHashMap.newKeySet();
    private static final AtomicInteger ids = new AtomicInteger();
    private static final List<AutoCloseable> resources = new CopyOnWriteArrayList<>();
    private static final ExecutorService threads = Executors.newCachedThreadPool();
    private static ProxyFixture fixture;
    private static Router router;
    private static HttpClientAgent grpc;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        fixture = new ProxyFixture(folder);
        grpc = fixture.vertx.createHttpClient(
                new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(false));
        TestProviders.register(
                fixture.registry,
                "backup",
                "100",
                fixture.serve(request -> request.body().onSuccess(body -> {
                    seenByBackup.add(request.query());
                    request.response().end("backup " + body.length());
                })));
        StringBuilder routes = new StringBuilder("routes:\n");
        for (Fault fault : Fault.values()) {
            int port = switch (fault) {
                case REFUSE -> FreePorts.next();
                case DROP -> portThatDropsPackets();
                default -> fixture.serve(request -> serve(fault, request));
            };
            TestProviders.register(fixture.registry, "best" + fault.ordinal(), String.valueOf(fault.ordinal()), port);
            for (Body body : Body.values()) {
                routes.append("  - {match: {prefix: /%s/%s}, to: {sparql: q.rq, bind: {best: %d, row: %d}}%s}\n"
                        .formatted(
                                fault,
                                body,
                                fault.ordinal(),
                                body.ordinal(),
                                fault == Fault.HANG_UNTIL_TIMEOUT
                                        ? ", timeout: " + HANG_TIMEOUT.toSeconds() + "s"
                                        : ""));
            }
        }
        Files.writeString(folder.resolve("q.rq"), QUERY);
        router = fixture.router(routes.toString());
    }

    @AfterAll
    static void stop() throws Exception {
        threads.shutdownNow();
        for (AutoCloseable resource : resources) {
            resource.close();
        }
        fixture.close();
    }

    /** Linux ignores further connection requests once a port's backlog is full. */
    private static int portThatDropsPackets() throws IOException {
        ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        resources.add(server);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 10; i++) {
                        Socket filler = new Socket();
                        resources.add(filler);
                        filler.connect(server.getLocalSocketAddress(), 500);
                    }
                })
                .isInstanceOf(SocketTimeoutException.class);
        return server.getLocalPort();
    }

    private static CompletableFuture<Void> arrival(String id) {
        return seenByBest.computeIfAbsent(id, first -> new CompletableFuture<>());
    }

    private static void serve(Fault fault, HttpServerRequest request) {
        if (request.headers().contains("Sec-WebSocket-Key")) {
            request.toWebSocket();
            return;
        }
        HttpServerResponse response = request.response();
        request.body().onSuccess(body -> {
            arrival(request.query()).complete(null);
            boolean isError = fault == Fault.FAIL || fault == Fault.REJECT;
            if (fault == Fault.SLOW) {
                later(() -> response.end("best " + body.length()));
            } else if (isError && RequestHead.isGrpc(request)) {
                later(() -> response.putHeader("grpc-status", fault == Fault.FAIL ? "14" : "8")
                        .end());
            } else if (isError) {
                response.setStatusCode(fault == Fault.FAIL ? 503 : 429).end("failed");
            }
        });
    }

    private static void later(Runnable task) {
        fixture.vertx.setTimer(DELAY_MILLIS, timer -> task.run());
    }

    @ParameterizedTest
    @EnumSource
    void requestsReachTheBestProviderThatWorks(Fault fault) throws InterruptedException {
        List<Row> rows = new ArrayList<>();
        for (Via via : Via.values()) {
            for (Body body : Body.values()) {
                if (via == Via.ROUTER || body != Body.GRPC) {
                    rows.add(new Row(fault, via, body));
                }
            }
        }

        rows.stream()
                .map(row -> CompletableFuture.runAsync(row::check, threads))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Test
    void healthyLongPollsUploadsAndWebSocketsOpenNoBreaker() throws Exception {
        String head = " /SLOW/SMALL?long HTTP/1.1\r\nHost: localhost\r\n";
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            sockets.add(ProxyFixture.open(router.address("http"), "POST" + head + "Content-Length: 9\r\n\r\npart"));
        }
        // Long polls on another route let the uploads age, without an answer that would excuse their host.
        assertThat(new Row(Fault.SLOW, Via.ROUTER, Body.LARGE).burst()).containsOnly("best 100000");
        closeAndAwait(sockets);
        for (int i = 0; i < 6; i++) {
            sockets.add(
                    ProxyFixture.open(
                            router.address("http"),
                            "GET" + head
                                    + "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"));
            assertThat(ProxyFixture.readUntil(sockets.get(i), "\r\n\r\n")).startsWith("HTTP/1.1 101");
        }
        assertThat(new Row(Fault.SLOW, Via.ROUTER, Body.GRPC).burst()).containsOnly("best 10");
        closeAndAwait(sockets);

        assertThat(fixture.metrics(router)
                        .lines()
                        .filter(line -> line.contains("breakers_opened") && line.contains("at /SLOW/")))
                .isNotEmpty()
                .allMatch(line -> line.endsWith(" 0.0"));
    }

    private static void closeAndAwait(List<Socket> sockets) throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
        await().until(() -> fixture.metrics(router).contains("tagbahn_router_requests_active 0"));
    }

    private static final class Row {
        private final Fault fault;
        private final Via via;
        private final Body body;
        private final byte[] bytes;
        private final HttpCaller caller;
        private final List<String> sent = new CopyOnWriteArrayList<>();

        Row(Fault fault, Via via, Body body) throws InterruptedException {
            this.fault = fault;
            this.via = via;
            this.body = body;
            this.bytes = new byte[body == Body.LARGE || body == Body.STREAMED ? 100_000 : 10];
            this.caller = HttpCaller.of(Caller.of(
                    fixture.registry,
                    SparqlSelector.parse(QUERY).with("best", fault.ordinal()).with("row", 0)));
            resources.add(caller);
            assertThat(caller.awaitReady(PATIENCE)).isTrue();
        }

        void check() {
            String name = via + " " + body;
            String expected = (fault == Fault.SLOW ? "best " : "backup ") + bytes.length;
            boolean isRepeatable = body == Body.SMALL || (body == Body.LARGE && via != Via.ROUTER);
            if (Set.of(Fault.SLOW, Fault.REFUSE, Fault.DROP).contains(fault)
                    || (fault == Fault.REJECT && isRepeatable)) {
                assertThat(burst()).as(name).containsOnly(expected);
                assertThat(burst()).as(name).containsOnly(expected);
                return;
            }
            assertThat(burst()).as(name).containsOnly(LOST);
            // One request may be a probe, and one may overtake the news that the others were abandoned.
            int lost = 0;
            for (int i = 0; i < 15; i++) {
                lost += send().equals(expected) ? 0 : 1;
                assertThat(lost).as(name).isLessThanOrEqualTo(2);
            }
            assertThat(sent).as(name).noneMatch(id -> arrival(id).isDone() && seenByBackup.contains(id));
        }

        /** Sends as many requests at once as open a breaker. */
        List<String> burst() {
            return Stream.generate(() -> CompletableFuture.supplyAsync(this::send, threads)).limit(5).toList().stream()
                    .map(CompletableFuture::join)
                    .toList();
        }

        private String send() {
            String id = String.valueOf(ids.incrementAndGet());
            sent.add(id);
            String path = "/" + fault + "/" + body + "?" + id;
            try {
                if (body == Body.GRPC) {
                    return sendGrpc(path, id);
                }
                HttpRequest.Builder request = ProxyFixture.request(router.address("http"), path)
                        .timeout(fault == Fault.HANG_UNTIL_TIMEOUT && via != Via.ROUTER ? HANG_TIMEOUT : PATIENCE)
                        .POST(
                                body == Body.STREAMED
                                        ? BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(bytes))
                                        : BodyPublishers.ofByteArray(bytes));
                Future<HttpResponse<String>> response = switch (via) {
                    case ROUTER -> fixture.sendAsync(request);
                    case SEND -> threads.submit(() -> caller.send(request.build(), BodyHandlers.ofString()));
                    case SEND_ASYNC -> caller.sendAsync(request.build(), BodyHandlers.ofString());
                };
                abandonIfHanging(id, () -> response.cancel(true));
                return response.get().statusCode() == 200 ? response.get().body() : LOST;
            } catch (ExecutionException | InterruptedException | CancellationException | CompletionException e) {
                return LOST;
            }
        }

        private String sendGrpc(String path, String id) {
            CompletableFuture<String> answer = new CompletableFuture<>();
            fixture.vertx.runOnContext(start -> grpc.request(
                            HttpMethod.POST, router.address("http").getPort(), "127.0.0.1", path)
                    .onSuccess(request -> abandonIfHanging(id, request::cancel))
                    .compose(request -> request.putHeader("content-type", "application/grpc")
                            .send(Buffer.buffer(bytes)))
                    .compose(HttpClientResponse::body)
                    .onComplete(
                            message -> answer.complete(message.length() == 0 ? LOST : message.toString()),
                            answer::completeExceptionally));
            return answer.join();
        }

        private void abandonIfHanging(String id, Runnable cancel) {
            if (fault == Fault.HANG_UNTIL_ABANDONED) {
                var _ = arrival(id).thenRun(() -> later(cancel));
            }
        }
    }
}
