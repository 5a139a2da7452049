// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.router.http.ProxyFixture.instance;
import static io.tagbahn.router.http.ProxyFixture.join;
import static io.tagbahn.router.http.ProxyFixture.open;
import static io.tagbahn.router.http.ProxyFixture.plain;
import static io.tagbahn.router.http.ProxyFixture.raw;
import static io.tagbahn.router.http.ProxyFixture.readUntil;
import static io.tagbahn.router.http.ProxyFixture.request;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.router.Targets;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** HTTP versions, trailers, WebSocket and streaming. */
@Tag("extended")
final class ProtocolsTest {

    private static ProxyFixture fixture;
    private static Router router;
    private static HttpClientAgent http2;

    @BeforeAll
    static void start(@TempDir Path folder) {
        fixture = new ProxyFixture(folder);
        router = fixture.router(RouterConfig.defaults(), plain());
        http2 = fixture.vertx.createHttpClient(
                new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(false));
        fixture.backend("echo", ProxyFixture::echo);
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    private static HttpClientRequest stream(Router through, HttpMethod method, String service) {
        return join(http2.request(method, through.address("http").getPort(), "127.0.0.1", "/"))
                .putHeader("tagbahn-service", service);
    }

    private static String body(HttpClientRequest request, String sent) {
        Future<Buffer> body = request.response().compose(HttpClientResponse::body);
        var _ = sent.isEmpty() ? request.end() : request.setChunked(true).end(sent);
        return join(body).toString();
    }

    @Test
    void versionsAreTranslatedBothWays() {
        fixture.register(instance("h2", fixture.serve(ProxyFixture::echo)).withMetadata(Map.of("protocol", "h2")));
        HttpClientRequest get = stream(router, HttpMethod.GET, "echo");
        get.headers().add("cookie", "a=1").add("cookie", "b=2");

        assertThat(body(get, ""))
                .startsWith("GET / HTTP_1_1")
                .contains("cookie: a=1; b=2\n")
                .doesNotContain("chunked");
        assertThat(body(stream(router, HttpMethod.POST, "echo"), "two")).endsWith("\n\ntwo");
        assertThat(body(stream(router, HttpMethod.POST, "h2"), "two"))
                .startsWith("POST / HTTP_2")
                .endsWith("\n\ntwo");
        assertThat(fixture.call(router, "h2", "POST", "one").body())
                .startsWith("POST / HTTP_2")
                .endsWith("\n\none");
    }

    @Test
    void clientThatOffersAnUpgradeToHttp2IsServedWithAndWithoutABody() throws Exception {
        String large = "x".repeat(300_000);
        HttpRequest.Builder request = request(router.address("http"), "/").header("Tagbahn-Service", "echo");
        HttpClient upgrading = HttpClient.newHttpClient();
        var text = HttpResponse.BodyHandlers.ofString();

        HttpResponse<String> post = upgrading.send(
                request.copy().POST(HttpRequest.BodyPublishers.ofString(large)).build(), text);
        HttpResponse<String> get = HttpClient.newHttpClient().send(request.build(), text);

        assertThat(post.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
        assertThat(post.body()).endsWith("\n\n" + large).doesNotContain("http2-settings");
        assertThat(get.version()).isEqualTo(HttpClient.Version.HTTP_2);
        assertThat(get.body()).startsWith("GET /");
    }

    @Tag("slow")
    @Test
    void http1SubtletiesSurvive() throws IOException {
        fixture.backend("shapes", request -> {
            HttpServerResponse response = request.response();
            switch (request.path()) {
                case "/none" -> response.setStatusCode(204).end();
                case "/sized" -> response.putHeader("Content-Length", "5").end("sized");
                default -> response.setChunked(true).putTrailer("Checksum", "7").end("chunks");
            }
        });
        String host = " HTTP/1.1\r\nHost: shapes.service.tagbahn\r\n";

        assertThat(raw(
                        router,
                        "HEAD /sized" + host + "\r\nGET /none" + host + "\r\nGET /" + host
                                + "Connection: close\r\n\r\n"))
                .containsIgnoringCase("content-length: 5")
                .containsSubsequence("HTTP/1.1 200", "HTTP/1.1 204", "HTTP/1.1 200", "6\r\nchunks\r\n0\r\nChecksum: 7")
                .doesNotContain("sized");
        assertThat(raw(router, "GET / HTTP/1.0\r\nConnection: keep-alive\r\nTagbahn-Service: shapes\r\n\r\n"))
                .endsWith("\r\n\r\nchunks");
        try (Socket socket = open(
                router.address("http"),
                "PUT /\u00c3\u00a9 HTTP/1.1\r\nHost: echo.service.tagbahn\r\nExpect: 100-continue\r\nContent-Length: 4\r\n\r\n")) {
            assertThat(readUntil(socket, "\r\n\r\n")).startsWith("HTTP/1.1 100");
            socket.getOutputStream().write("body".getBytes(StandardCharsets.UTF_8));
            assertThat(readUntil(socket, "\n\nbody")).contains("PUT /%C3%A9 ");
        }
    }

    @Test
    void grpcStreamsBothWaysBeyondTheTimeoutAndEndsWithTrailers() {
        Duration timeout = Duration.ofMillis(300);
        int port = fixture.serve(request -> {
            HttpServerResponse response = request.response().putHeader("content-type", "application/grpc");
            // The first response comes only after the router's timeout.
            request.handler(message -> fixture.vertx.setTimer(2 * timeout.toMillis(), id -> response.write(message)));
            request.endHandler(end -> response.putTrailer("grpc-status", "0").end());
        });
        fixture.register(instance("chat", 1).withNamedPorts(Map.of("grpc", port)));
        RouterConfig config = RouterConfig.defaults();
        Router impatient = fixture.router(
                config.withCalls(config.calls().withTimeout(timeout)),
                plain().withDefaultTarget(Targets.service("chat")));

        // On a busy machine, connecting may take longer than the timeout.
        await().ignoreExceptions().untilAsserted(() -> {
            HttpClientRequest call =
                    stream(impatient, HttpMethod.POST, "chat").putHeader("content-type", "application/grpc");
            Buffer received = Buffer.buffer();
            Future<String> status = call.response()
                    .compose(response -> response.handler(message -> {
                                received.appendBuffer(message);
                                call.end();
                            })
                            .end()
                            .map(end -> response.getTrailer("grpc-status")));
            call.setChunked(true).write("ping");
            assertThat(join(status)).isEqualTo("0");
            assertThat(received).hasToString("ping");
        });
    }

    @Test
    void grpcStatusWithoutMessagesStaysInTheHeaders() {
        fixture.backend(
                "lookup",
                request -> request.response().putHeader("grpc-status", "5").end());

        for (Map.Entry<String, String> expected :
                Map.of("lookup", "5", "absent", "14").entrySet()) {
            HttpClientResponse response = join(stream(router, HttpMethod.POST, expected.getKey())
                    .putHeader("content-type", "application/grpc")
                    .send("message"));
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.getHeader("grpc-status")).isEqualTo(expected.getValue());
        }
    }

    @Test
    void webSocketCarriesMessagesAndItsClose() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        fixture.backend(
                "socket",
                request -> request.toWebSocket().onSuccess(socket -> {
                    socket.writeTextMessage("welcome");
                    socket.textMessageHandler(text -> socket.writeTextMessage(text + "!"))
                            .closeHandler(closed::complete);
                }));
        List<String> received = new CopyOnWriteArrayList<>();
        Router own = fixture.router(RouterConfig.defaults(), plain().withDefaultTarget(Targets.service("socket")));
        var client = fixture.vertx.createWebSocketClient();
        CompletableFuture<Void> disconnected = new CompletableFuture<>();
        var socket = client.webSocket().textMessageHandler(received::add).closeHandler(disconnected::complete);

        join(socket.connect(own.address("http").getPort(), "127.0.0.1", "/"));
        socket.writeTextMessage("hello");
        await().until(() -> received.equals(List.of("welcome", "hello!")));
        join(socket.close());

        assertThat(closed).succeedsWithin(PATIENCE);
        assertThat(disconnected).succeedsWithin(PATIENCE);
        await().untilAsserted(() -> assertThat(fixture.metrics(own)).contains("status=\"101\"", "requests_active 0"));
    }

    @Test
    void tunnelDeliversEveryByteBeforeEitherSideCloses() throws IOException {
        String upgrade = "Connection: keep-alive, Upgrade\r\nUpgrade: websocket\r\n\r\n";
        String payload = "x".repeat(50_000);
        try (ServerSocket backend = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            backend.setSoTimeout((int) PATIENCE.toMillis());
            fixture.register(instance("tunnel", backend.getLocalPort()));
            for (boolean clientCloses : List.of(true, false)) {
                try (Socket client = open(
                                router.address("http"),
                                "GET / HTTP/1.1\r\nHost: tunnel.service.tagbahn\r\n" + upgrade);
                        Socket instance = backend.accept()) {
                    instance.setSoTimeout((int) PATIENCE.toMillis());
                    readUntil(instance, "\r\n\r\n");
                    instance.getOutputStream()
                            .write(("HTTP/1.1 101 OK\r\n" + upgrade + "first").getBytes(StandardCharsets.UTF_8));
                    assertThat(readUntil(client, "first")).startsWith("HTTP/1.1 101");

                    Socket sender = clientCloses ? client : instance;
                    sender.getOutputStream().write(payload.getBytes(StandardCharsets.UTF_8));
                    sender.shutdownOutput();

                    assertThat(ProxyFixture.readAll(clientCloses ? instance : client))
                            .isEqualTo(payload);
                }
            }
        }
    }

    @Test
    void eventsArriveOneByOneAndALeavingClientEndsTheStream() throws IOException {
        CompletableFuture<HttpServerResponse> started = new CompletableFuture<>();
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        fixture.backend("events", request -> {
            request.response()
                    .setChunked(true)
                    .closeHandler(cancelled::complete)
                    .writeHead();
            started.complete(request.response());
        });

        try (Socket socket = open(router.address("http"), "GET / HTTP/1.1\r\nHost: events.service.tagbahn\r\n\r\n")) {
            readUntil(socket, "\r\n\r\n");
            started.join().write("data: 1\n\n");
            readUntil(socket, "data: 1");
        }

        assertThat(cancelled).succeedsWithin(PATIENCE);
    }

    @Test
    void truncatedResponseDoesNotLookComplete() throws IOException {
        fixture.backend(
                "cut",
                request -> request.response()
                        .setChunked(true)
                        .write("part")
                        .onComplete(sent -> request.connection().close()));

        assertThat(raw(router, "GET / HTTP/1.1\r\nHost: cut.service.tagbahn\r\n\r\n"))
                .doesNotEndWith("0\r\n\r\n");
    }

    @Test
    void truncatedResponseResetsAnHttp10Connection() throws IOException {
        CompletableFuture<HttpServerRequest> arrived = new CompletableFuture<>();
        fixture.backend("cut-old", request -> {
            request.response().setChunked(true).write("part");
            arrived.complete(request);
        });

        try (Socket socket = open(router.address("http"), "GET / HTTP/1.0\r\nTagbahn-Service: cut-old\r\n\r\n")) {
            readUntil(socket, "part");
            arrived.join().connection().close();

            assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketException.class);
        }
    }

    @Test
    void refusalOfABodyThatWasNeverAskedForEndsTheConnection() throws IOException {
        String rest = "\r\nExpect: 100-continue\r\nContent-Length: 4\r\n\r\n";
        fixture.call(router, "nobody", "GET", "");

        for (String host : List.of("unrouted", "nobody.service.tagbahn")) {
            try (Socket socket = open(router.address("http"), "PUT / HTTP/1.1\r\nHost: " + host + rest)) {
                assertThat(readUntil(socket, "}\n")).containsIgnoringCase("connection: close");
                assertThat(ProxyFixture.readAll(socket)).isEmpty();
            }
        }
    }

    @Test
    void clientThatUsesTheWrongProtocolDoesNotLockOutTheOthers() {
        HttpServerOptions http1 = new HttpServerOptions().setHttp2ClearTextEnabled(false);
        fixture.register(instance("only-http1", fixture.serve(http1, ProxyFixture::echo)));

        for (int i = 0; i < 6; i++) {
            HttpClientResponse response = join(stream(router, HttpMethod.POST, "only-http1")
                    .putHeader("content-type", "application/grpc")
                    .send("message"));
            assertThat(response.getHeader("grpc-status")).isEqualTo("14");
        }

        assertThat(fixture.call(router, "only-http1", "GET", "").statusCode()).isEqualTo(200);
        assertThat(fixture.metrics(router))
                .contains("breakers_opened_total{protocol=\"http\",target=\"only-http1\"} 0");
    }

    @Test
    void headersBeyondTheLimitOfAnHttp2InstanceFailOnlyTheirRequest() {
        HttpServerOptions small =
                new HttpServerOptions().setInitialSettings(new Http2Settings().setMaxHeaderListSize(4096));
        fixture.register(
                instance("small", fixture.serve(small, ProxyFixture::echo)).withMetadata(Map.of("protocol", "h2")));
        HttpRequest.Builder large = request(router.address("http"), "/")
                .header("Tagbahn-Service", "small")
                .header("Cookie", "x".repeat(20_000));

        for (int i = 0; i < 6; i++) {
            assertThat(fixture.sendAsync(large).join().statusCode()).isEqualTo(431);
        }

        assertThat(fixture.call(router, "small", "GET", "").statusCode()).isEqualTo(200);
    }

    @Test
    void earlyResponseToAnUploadLeavesNoHalfUsedConnection() throws IOException {
        fixture.backend(
                "early",
                request -> request.response()
                        .setStatusCode(request.method().equals(HttpMethod.GET) ? 200 : 413)
                        .end("seen"));

        try (Socket socket = open(
                router.address("http"),
                "POST / HTTP/1.1\r\nHost: early.service.tagbahn\r\nContent-Length: 99999\r\n\r\nstart")) {
            assertThat(readUntil(socket, "seen")).startsWith("HTTP/1.1 413");
            assertThat(fixture.call(router, "early", "GET", "").statusCode()).isEqualTo(200);
        }
    }
}
