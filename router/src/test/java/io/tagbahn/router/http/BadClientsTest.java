// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.router.http.ProxyFixture.open;
import static io.tagbahn.router.http.ProxyFixture.plain;
import static io.tagbahn.router.http.ProxyFixture.raw;
import static io.tagbahn.router.http.ProxyFixture.readAll;
import static io.tagbahn.router.http.ProxyFixture.readUntil;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.router.Targets;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Malformed requests and slow clients. */
@Tag("extended")
final class BadClientsTest {

    private static final Duration BRIEF = Duration.ofMillis(300);
    private static final String HOST = "Host: a\r\n";
    private static final List<String> seen = new CopyOnWriteArrayList<>();

    private static ProxyFixture fixture;
    private static Router router;
    private static Router strict;

    @BeforeAll
    static void start(@TempDir Path folder) {
        fixture = new ProxyFixture(folder);
        fixture.backend("echo", request -> {
            request.end().onSuccess(end -> seen.add(request.uri()));
            ProxyFixture.echo(request);
        });
        HttpConfig config = plain().withDefaultTarget(Targets.service("echo"));
        router = fixture.router(RouterConfig.defaults(), config);
        strict = fixture.router(RouterConfig.defaults(), config.withLimits(new ClientLimits(100, BRIEF, BRIEF, BRIEF)));
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    @Test
    void ambiguousRequestsAreRefusedWithWhateverFollowsThem() throws IOException {
        String post = "POST /smuggled HTTP/1.1\r\n" + HOST;
        List<String> requests = List.of(
                post + "Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
                post + "Content-Length: 0\r\nContent-Length: 5\r\n\r\n",
                post + "Content-Length: +0\r\n\r\n",
                post + "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
                post + "Transfer-Encoding: xchunked\r\n\r\n",
                post + "Transfer-Encoding : chunked\r\n\r\n0\r\n\r\n",
                post + "Host: b\r\n\r\n",
                "POST /smuggled HTTP/1.0\r\nConnection: keep-alive\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
                "GET /smuggled HTTP/1.1\r\n\r\n",
                "GET /a/%2e%2E/smuggled HTTP/1.1\r\n" + HOST + "\r\n",
                "GET /smuggled HTTP/1.1\r\n" + HOST + "A: b\u0000c\r\n\r\n",
                "GET smuggled HTTP/1.1\r\n" + HOST + "\r\n");
        String next = "GET /smuggled HTTP/1.1\r\n" + HOST + "\r\n";

        for (String request : requests) {
            assertThat(raw(router, request + next))
                    .as(request)
                    .matches("(?s)HTTP/1.[01] 400 .*")
                    .containsOnlyOnce("\r\n\r\n");
        }
        assertThat(raw(router, post + "Transfer-Encoding: chunked\r\n\r\n1\r\nx\r\nzz\r\n\r\n" + next))
                .as("a broken chunk")
                .doesNotContain(" 200 ");
        assertThat(fixture.get(router, "/honest").statusCode()).isEqualTo(200);
        assertThat(seen).doesNotContain("/smuggled");
    }

    @Test
    void connectionHeaderCannotRemoveTheLength() throws IOException {
        assertThat(raw(
                        router,
                        "POST / HTTP/1.1\r\n" + HOST
                                + "Connection: content-length\r\nConnection: close\r\nContent-Length: 4\r\n\r\nbody"))
                .contains("content-length: 4\n")
                .endsWith("\n\nbody");
    }

    @Test
    void oversizedHeadsAreRefused() throws IOException {
        assertThat(raw(router, "GET /" + "a".repeat(9_000) + " HTTP/1.1\r\n" + HOST + "\r\n"))
                .contains(" 414 ");
        assertThat(raw(router, "GET / HTTP/1.1\r\n" + HOST + "A: " + "a".repeat(33_000) + "\r\n\r\n"))
                .contains(" 431 ");
    }

    @Test
    void requestCannotChooseTheAddressThatIsDialled() throws IOException {
        AtomicInteger calls = new AtomicInteger();
        String unregistered =
                "127.0.0.1:" + fixture.serve(request -> request.response().end("" + calls.incrementAndGet()));
        String rest = " HTTP/1.1\r\nConnection: close\r\nHost: " + unregistered + "\r\n\r\n";

        assertThat(raw(router, "GET http://" + unregistered + "/a" + rest)).contains("GET /a HTTP_1_1");
        assertThat(raw(router, "GET //" + unregistered + "/a" + rest)).contains("Tagbahn-Instance: echo");
        assertThat(raw(router, "CONNECT " + unregistered + rest)).startsWith("HTTP/1.1 501");
        assertThat(calls).hasValue(0);
    }

    @Test
    void trickledHeadIsCutOff() throws IOException {
        try (Socket socket = open(strict.address("http"), "GET / HTTP/1.1\r\nA: ")) {
            await().pollInterval(BRIEF.dividedBy(10))
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> socket.getOutputStream().write('a'))
                            .isInstanceOf(IOException.class));
        }
    }

    @Test
    void silentConnectionsAndStalledUploadsAreClosed() throws IOException {
        try (Socket silent = open(strict.address("http"), "");
                Socket idle = open(strict.address("http"), "GET / HTTP/1.1\r\n" + HOST + "\r\n");
                Socket upload =
                        open(strict.address("http"), "PUT / HTTP/1.1\r\n" + HOST + "Content-Length: 9\r\n\r\nx")) {
            assertThat(readAll(silent)).isEmpty();
            assertThat(readAll(idle)).startsWith("HTTP/1.1 200");
            assertThat(readAll(upload)).startsWith("HTTP/1.1 408");
        }
    }

    @Test
    void slowReaderHoldsTheInstanceBackAndIsCutOff() throws IOException {
        AtomicLong sent = new AtomicLong();
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        fixture.backend(
                "endless",
                request -> flood(request.response().setChunked(true).closeHandler(cancelled::complete), sent));

        try (Socket socket = open(strict.address("http"), "GET / HTTP/1.1\r\nHost: endless.service.tagbahn\r\n\r\n")) {
            readUntil(socket, "\r\n\r\n");
            assertThat(cancelled).succeedsWithin(PATIENCE);
        }

        assertThat(sent).as("little more than the sockets' buffers").hasValueLessThan(64L << 20);
    }

    private static void flood(HttpServerResponse response, AtomicLong sent) {
        Buffer chunk = Buffer.buffer(new byte[1 << 16]);
        response.write(chunk)
                .onSuccess(written -> fixture.vertx.runOnContext(next -> {
                    sent.addAndGet(chunk.length());
                    flood(response, sent);
                }));
    }

    @Test
    void connectionsBeyondTheLimitAreClosed() throws IOException {
        Router small = fixture.router(
                RouterConfig.defaults(), plain().withLimits(new ClientLimits(1, PATIENCE, PATIENCE, PATIENCE)));
        String request = "GET / HTTP/1.1\r\n" + HOST + "\r\n";

        try (Socket first = open(small.address("http"), request)) {
            assertThat(readUntil(first, "}")).startsWith("HTTP/1.1 404");
            assertThat(raw(small, request)).isEmpty();
        }
    }

    @Test
    void anyTargetIsEitherRefusedOrHarmless() {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        List<String> pieces = List.of(
                "/", "/", ".", "..", "%2e", "%2F", "%", "%25", "2e", "?", "#", " ", "\r", "\u00e9", "a", "http://", ":",
                "[", "@", "9");
        for (int i = 0; i < 20_000; i++) {
            String target = random.ints(1 + random.nextInt(8), 0, pieces.size())
                    .mapToObj(pieces::get)
                    .collect(Collectors.joining());
            try {
                RequestTarget parsed = RequestTarget.parse(target);
                assertThat(parsed.path() + parsed.query())
                        .as("seed %d: %s", seed, target)
                        .matches("/[!-~]*");
                assertThat(parsed.path() + "/").as("seed %d: %s", seed, target).doesNotContain("/../", "/./", "%2e");
            } catch (Refusal refusal) {
                assertThat(refusal.status()).isEqualTo(400);
            }
        }
    }
}
