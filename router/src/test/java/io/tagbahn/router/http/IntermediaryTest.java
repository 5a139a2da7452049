// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.router.http.ProxyFixture.plain;
import static io.tagbahn.router.http.ScriptedInstance.Version.HTTP_1;
import static io.tagbahn.router.http.ScriptedInstance.Version.HTTP_2;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.router.http.ScriptedInstance.Version;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where the router must act instead of passing things on: GOAWAY, resets, and headers that are meant for it. */
@Tag("extended")
final class IntermediaryTest {

    private static final int REFUSED_STREAM = 7;
    private static final int CANCEL = 8;
    private static final Message OK = Message.of("200").sized("done");
    private static final String PARENT = "traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private static ProxyFixture fixture;
    private static Router router;
    private static ScriptedInstance http1;
    private static int services;

    private ScriptedInstance http2;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        fixture = new ProxyFixture(folder);
        http1 = new ScriptedInstance(fixture, "one", HTTP_1);
        router = fixture.router("routes:\n  - {match: {prefix: /shop/~ann}, to: {service: one}, strip-prefix: true}");
    }

    /** Each test starts without pooled HTTP/2 connections. */
    @BeforeEach
    void startInstance() throws IOException {
        http2 = new ScriptedInstance(fixture, "two-" + ++services, HTTP_2);
    }

    @AfterEach
    void noBreakerHasOpened() throws IOException {
        http2.close();
        assertThat(fixture.metrics(router)).doesNotContainPattern("breakers_opened_total\\{.*} [1-9]");
    }

    @AfterAll
    static void stop() throws IOException {
        http1.close();
        fixture.close();
    }

    private static Wire connect(Version version) throws IOException {
        return version.connect(router.address("http").getPort());
    }

    private static Message call(Version version, Message request) throws IOException {
        try (Wire wire = connect(version)) {
            wire.write(request);
            return wire.read();
        }
    }

    /** Returns a request as the HTTP/1.1 instance receives it. */
    private static Message forwarded(Router through, Message request) throws IOException {
        CompletableFuture<Message> received = new CompletableFuture<>();
        http1.follow((wire, head) -> {
            received.complete(wire.readBody(head));
            wire.write(OK);
        });
        try (Wire wire = HTTP_1.connect(through.address("http").getPort())) {
            wire.write(request);
            assertThat(wire.read().body()).isEqualTo("done");
        }
        return received.join();
    }

    // ------------------------------------------------------------ HTTP/2 streams

    @Test
    void streamsAboveTheLastGoAwayAreRepeatedBeyondTheRetryBudget() throws IOException {
        AtomicInteger processed = new AtomicInteger();
        http2.follow((wire, head) -> {
            Http2Wire frames = (Http2Wire) wire;
            wire.readBody(head);
            if (frames.stream() == 1) {
                processed.incrementAndGet();
                wire.write(OK);
            } else {
                frames.goAway(Integer.MAX_VALUE);
                frames.goAway(1);
            }
        });

        for (int i = 0; i < 40; i++) {
            assertThat(call(
                                    i % 2 == 0 ? HTTP_1 : HTTP_2,
                                    http2.request("POST /").sized("order"))
                            .body())
                    .isEqualTo("done");
        }

        assertThat(processed).hasValue(40);
    }

    @Test
    void goAwayIsReadAlthoughAWriteHasAlreadyFailed() {
        http2.follow((wire, head) -> {
            Http2Wire frames = (Http2Wire) wire;
            wire.write(OK);
            if (frames.stream() > 20) {
                frames.goAway(frames.stream());
                wire.close();
            }
        });
        HttpRequest.Builder post = ProxyFixture.request(router.address("http"), "/")
                .header("Tagbahn-Service", "two-" + services)
                .POST(HttpRequest.BodyPublishers.noBody());

        for (int i = 0; i < 20; i++) {
            assertThat(Stream.generate(() -> fixture.sendAsync(post)).limit(8).toList())
                    .allSatisfy(response -> assertThat(response.join().body()).isEqualTo("done"));
        }
    }

    @Test
    void burstOfRequestsSharesOneConnectionPerEventLoop() throws IOException {
        AtomicInteger connections = new AtomicInteger();
        http2.follow((wire, head) -> {
            if (((Http2Wire) wire).stream() == 1) {
                connections.incrementAndGet();
            }
            wire.write(OK);
        });
        HttpRequest.Builder get =
                ProxyFixture.request(router.address("http"), "/").header("Tagbahn-Service", "two-" + services);

        assertThat(Stream.generate(() -> fixture.sendAsync(get)).limit(32).toList())
                .allSatisfy(response -> assertThat(response.join().body()).isEqualTo("done"));

        assertThat(connections).hasValueBetween(1, Runtime.getRuntime().availableProcessors());
    }

    @Test
    void streamThatAGoAwayAcceptsIsNotRepeated() throws IOException {
        AtomicInteger received = new AtomicInteger();
        http2.follow((wire, head) -> {
            try (Http2Wire frames = (Http2Wire) wire) {
                wire.readBody(head);
                received.incrementAndGet();
                frames.goAway(frames.stream());
            }
        });

        assertThat(call(HTTP_2, http2.request("POST /").sized("order")).start()).isEqualTo("502");
        assertThat(received).hasValue(1);
    }

    @Test
    void refusedStreamIsRepeatedAndThenLeftToTheClient() throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        http2.follow((wire, head) -> {
            wire.readBody(head);
            attempts.incrementAndGet();
            ((Http2Wire) wire).reset(REFUSED_STREAM);
        });
        Message small = http2.request("POST /").sized("order");

        assertThatThrownBy(() -> call(HTTP_2, small)).hasMessage("RST_STREAM " + REFUSED_STREAM);
        assertThat(attempts.getAndSet(0)).isBetween(1, 6);
        assertThatThrownBy(() -> call(HTTP_2, http2.request("POST /").sized("x".repeat(100_000))))
                .hasMessage("RST_STREAM " + REFUSED_STREAM);
        assertThat(attempts).as("too large to replay").hasValue(1);
        assertThat(call(HTTP_1, small).start()).startsWith("503");
    }

    @Test
    void resetKeepsItsCodeBeforeAndDuringTheResponse() {
        for (int code : List.of(CANCEL, 2, 11)) {
            for (int i = 0; i < 12; i++) {
                boolean started = i >= 10;
                http2.follow((wire, head) -> {
                    if (started) {
                        wire.writeHead(OK);
                    }
                    ((Http2Wire) wire).reset(code);
                });

                assertThatThrownBy(() -> call(HTTP_2, http2.request("POST /"))).hasMessage("RST_STREAM " + code);
            }
        }
    }

    @Test
    void cancellationsHarmNeitherConnection() throws IOException, InterruptedException {
        Semaphore arrived = new Semaphore(0);
        Map<Wire, Integer> cancelled = new ConcurrentHashMap<>();
        http2.follow((wire, head) -> {
            if (head.start().equals("GET /last")) {
                wire.write(OK);
                return;
            }
            arrived.release();
            assertThatThrownBy(wire::readHead).isInstanceOf(Http2Wire.Reset.class);
            cancelled.merge(wire, 1, Integer::sum);
        });

        try (Http2Wire client = (Http2Wire) connect(HTTP_2)) {
            for (int i = 0; i < 300; i++) {
                client.write(http2.request("GET /"));
                assertThat(arrived.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                client.reset(CANCEL);
            }
            client.write(http2.request("GET /last"));
            assertThat(client.read().body()).isEqualTo("done");
        }

        assertThat(cancelled.values()).as("below Netty's default limit").allMatch(count -> count < 200);
    }

    @Test
    void floodOfResetsClosesTheConnection() throws IOException {
        try (Http2Wire client = (Http2Wire) connect(HTTP_2)) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 1_000_000; i++) {
                            client.write(http2.request("GET /"));
                            client.reset(CANCEL);
                        }
                    })
                    .isInstanceOf(IOException.class);
        }
    }

    // ------------------------------------------------------------ headers

    @Test
    void claimsAboutTheClientPassOnlyFromATrustedProxy() throws IOException {
        String[] claims = {
            "X-Forwarded-Ssl: on",
            "x-forwarded-scheme: https",
            "X-Forwarded-User: root",
            "X_Forwarded_For: 192.0.2.1",
            "X-Url-Scheme: https",
            "Front-End-Https: on",
            "True-Client-IP: 192.0.2.1",
            "Client-IP: 192.0.2.1",
            "X-Original-URL: /admin"
        };
        Message request = http1.request("POST /", claims)
                .with("X-Client-Id: 7")
                .streamed("body", List.of("X-Forwarded-Proto: https", "Host: other", "Checksum: 7"));

        Message received = forwarded(router, request);

        assertThat(received.headers()).doesNotContain(claims).contains("X-Client-Id: 7");
        assertThat(received.trailers()).containsExactly("Checksum: 7");
        assertThat(forwarded(fixture.router(RouterConfig.defaults(), plain(true)), request)
                        .headers())
                .contains(claims);
    }

    @Test
    void traceStateNeedsAValidParent() throws IOException {
        String state = "tracestate: shop=1";
        for (String valid : List.of(PARENT, PARENT.replace(" 00-", " 01-") + "-more")) {
            assertThat(forwarded(router, http1.request("GET /", valid, state)).headers())
                    .contains(valid, state);
        }
        for (String broken : List.of(
                "traceparent: 00-zz",
                PARENT + "-more",
                PARENT.replace(" 00-", " ff-"),
                PARENT.replace("b7ad6b7169203331", "0".repeat(16)))) {
            assertThat(forwarded(router, http1.request("GET /", broken, state)).headers())
                    .doesNotContain(state);
        }
    }

    @Test
    void strippedPathKeepsTheSpellingOfItsRest() throws IOException {
        assertThat(forwarded(router, http1.request("GET /%73hop/%7Eann/%7Ea//b?c=%7E"))
                        .start())
                .isEqualTo("GET /%7Ea//b?c=%7E");
        assertThat(forwarded(router, http1.request("GET /shop/%7eann?c")).start())
                .isEqualTo("GET /?c");
    }

    @Test
    void maxForwardsIsCountedDown() throws IOException {
        assertThat(forwarded(router, http1.request("OPTIONS /", "Max-Forwards: 2"))
                        .header("max-forwards"))
                .contains("1");
        assertThat(call(HTTP_1, http1.request("OPTIONS /", "Max-Forwards: 0")).start())
                .startsWith("204");
        assertThat(call(HTTP_1, http1.request("TRACE /", "Max-Forwards: 0")).start())
                .startsWith("501");
    }

    @Test
    void upgradesThatWouldBypassTheRoutesAreDeclined() throws IOException {
        for (String protocols : List.of("h2c", "TLS/1.2", "websocket, h2c")) {
            assertThat(forwarded(router, http1.request("GET /", "Connection: Upgrade", "Upgrade: " + protocols))
                            .header("upgrade"))
                    .isEmpty();
        }
    }
}
