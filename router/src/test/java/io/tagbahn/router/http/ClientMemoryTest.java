// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.router.Dispatcher;
import io.tagbahn.router.Listener;
import io.tagbahn.router.RoutedCall;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A router whose memory for calls is nearly used up by one other call. */
class ClientMemoryTest {

    private static final Buffer CHUNK = Buffer.buffer(new byte[1 << 16]);
    /** The requests that an instance holds without reading them. Each takes the code that responds. */
    private static final Queue<Consumer<Consumer<HttpServerResponse>>> transfers = new ConcurrentLinkedQueue<>();

    private static ProxyFixture fixture;
    private static Router router;
    private static Dispatcher dispatcher;

    private RoutedCall other;

    @BeforeAll
    static void start(@TempDir Path folder) {
        fixture = new ProxyFixture(folder);
        fixture.backend("cards", ProxyFixture.saying("cards"));
        fixture.backend("transfers", request -> {
            Context context = Vertx.currentContext();
            request.pause();
            transfers.add(reply -> context.runOnContext(now -> reply.accept(request.response())));
        });
        CompletableFuture<Dispatcher> shared = new CompletableFuture<>();
        Listener.Factory listener = opened -> {
            shared.complete(opened);
            return HttpListener.factory(ProxyFixture.plain()
                            .withLimits(new ClientLimits(
                                    100, PATIENCE.multipliedBy(10), PATIENCE.multipliedBy(10), PATIENCE)))
                    .open(opened);
        };
        router = Router.start(fixture.registry, RouterConfig.defaults(), List.of(listener));
        dispatcher = shared.join();
        assertThat(router.awaitReady(PATIENCE)).isTrue();
    }

    private static void sendForever(HttpServerResponse response) {
        while (!response.closed() && !response.writeQueueFull()) {
            response.write(CHUNK);
        }
        if (!response.closed()) {
            response.drainHandler(drained -> fixture.vertx.runOnContext(later -> sendForever(response)));
        }
    }

    @AfterAll
    static void stop() {
        router.close();
        fixture.close();
    }

    @BeforeEach
    void beginOther() {
        other = dispatcher.begin(HttpListener.HTTP, "other", null, "GET", "/", null);
    }

    @AfterEach
    void endOther() {
        await().until(() -> dispatcher
                        .meters()
                        .get("tagbahn.router.requests.active")
                        .gauge()
                        .value()
                <= 1);
        other.end("200", false);
    }

    private static long takeAll(LongPredicate take) {
        long taken = 0;
        long bytes = Runtime.getRuntime().maxMemory();
        while (bytes > 0) {
            if (take.test(bytes)) {
                taken += bytes;
            } else {
                bytes /= 2;
            }
        }
        return taken;
    }

    private HttpResponse<String> getWithCookie(int chars) {
        return fixture.sendAsync(ProxyFixture.request(router.address("http"), "/")
                        .header("Tagbahn-Service", "cards")
                        .header("Cookie", "c".repeat(chars)))
                .join();
    }

    private static Socket send(String request) throws IOException {
        InetSocketAddress address = router.address("http");
        Socket socket = new Socket(address.getAddress(), address.getPort());
        socket.getOutputStream().write(request.getBytes(US_ASCII));
        return socket;
    }

    @Test
    void callsAreRefusedUntilAnotherEnds() {
        takeAll(other::admit);

        HttpResponse<String> refused = getWithCookie(1);
        assertThat(refused.statusCode()).isEqualTo(503);
        assertThat(refused.body()).contains("-Xmx");

        other.end("200", false);
        assertThat(getWithCookie(1).statusCode()).isEqualTo(200);
    }

    @Test
    void slowTransfersLeaveRoomForOrdinaryCalls() {
        takeAll(other::reserve);

        assertThat(getWithCookie(6_000).statusCode()).isEqualTo(200);
    }

    @Test
    void uploadNeedsNoMoreMemoryWhileItsInstanceKeepsUp() throws IOException {
        takeAll(other::admit);
        other.release(20_000);

        try (Socket upload =
                send("PUT / HTTP/1.1\r\nHost: localhost\r\nTagbahn-Service: cards\r\nContent-Length: 100000\r\n\r\n")) {
            assertThat(new String(upload.getInputStream().readNBytes(12), US_ASCII))
                    .isEqualTo("HTTP/1.1 200");
        }
    }

    @Test
    void largeHeadNeedsMoreMemory() {
        takeAll(other::admit);
        other.release(20_000);

        assertThat(getWithCookie(30_000).statusCode()).isEqualTo(503);
        assertThat(getWithCookie(1).statusCode()).isEqualTo(200);
    }

    @Test
    void unfinishedHeadThatDoesNotFitClosesItsConnection() throws IOException {
        long taken = takeAll(dispatcher.memory()::admitInput);

        try (Socket socket = send("GET / HTTP/1.1\r\nCookie: " + "c".repeat(20_000))) {
            await().untilAsserted(() -> assertThatThrownBy(
                            () -> socket.getOutputStream().write('c'))
                    .isInstanceOf(IOException.class));
        } finally {
            dispatcher.memory().release(taken);
        }
    }

    /** Sends the head of a request, and takes all further memory once the instance has it. */
    private Socket sendThenTakeAll(String head) throws IOException {
        Socket socket = send(head + "\r\nHost: localhost\r\nTagbahn-Service: transfers\r\n\r\n");
        await().until(() -> !transfers.isEmpty());
        takeAll(other::reserve);
        return socket;
    }

    @Test
    void slowDownloadThatDoesNotFitIsCutOff() throws IOException {
        AtomicBoolean closed = new AtomicBoolean();
        try (Socket socket = sendThenTakeAll("GET / HTTP/1.1")) {
            transfers
                    .remove()
                    .accept(response -> sendForever(response.setChunked(true).closeHandler(done -> closed.set(true))));

            await().untilTrue(closed);
            assertThat(new String(socket.getInputStream().readNBytes(12), US_ASCII))
                    .isEqualTo("HTTP/1.1 200");
        }
    }

    /** The client's flow-control window holds back a response, which is too short to pause the instance. */
    @Test
    void shortBacklogNeedsOnlyItsOwnMemory() {
        HttpClient client = fixture.vertx.createHttpClient(new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false)
                .setInitialSettings(new Http2Settings().setInitialWindowSize(1_000)));
        InetSocketAddress address = router.address("http");
        Future<Buffer> body = client.request(HttpMethod.GET, address.getPort(), address.getHostString(), "/")
                .compose(request ->
                        request.putHeader("Tagbahn-Service", "transfers").send().compose(HttpClientResponse::body));
        await().until(() -> !transfers.isEmpty());
        takeAll(other::reserve);
        other.release(2L * CHUNK.length());

        transfers.remove().accept(response -> response.setChunked(true).end(CHUNK));

        assertThat(ProxyFixture.join(body)).isEqualTo(CHUNK);
        ProxyFixture.join(client.close());
    }

    @Test
    void slowUploadThatDoesNotFitIsCutOff() throws IOException {
        try (Socket socket = sendThenTakeAll("PUT / HTTP/1.1\r\nTransfer-Encoding: chunked")) {
            socket.getOutputStream().write("7fffffff\r\n".getBytes(US_ASCII));
            transfers.clear();

            await().pollInterval(Duration.ofMillis(1))
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> socket.getOutputStream().write(CHUNK.getBytes()))
                            .isInstanceOf(IOException.class));
        }
    }
}
