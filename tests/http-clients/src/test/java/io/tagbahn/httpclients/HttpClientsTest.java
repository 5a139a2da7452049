// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.httpclients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import feign.Feign;
import feign.RequestLine;
import feign.Retryer;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.client.HttpClient;
import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import jakarta.ws.rs.client.Client;
import jakarta.ws.rs.client.ClientBuilder;
import jakarta.ws.rs.client.Entity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Scanner;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Sends POSTs, which must never be executed twice, through a {@link Caller} and real HTTP clients. */
@Tag("extended")
final class HttpClientsTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String ORDER = "order-7";
    private static final Client JERSEY = ClientBuilder.newClient();
    private static final HttpClient MICRONAUT = HttpClient.create(null);

    private final AtomicInteger received = new AtomicInteger();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);

    HttpClientsTest() throws IOException {
        server.start();
    }

    interface Post {
        String to(String url);
    }

    interface FeignCards {
        @RequestLine("POST")
        String charge(String order);
    }

    static Stream<Named<Post>> clients() {
        return Stream.of(
                Named.of("RestClient", spring(RestClient.create())),
                Named.of(
                        "RestClient on HttpURLConnection",
                        spring(RestClient.builder()
                                .requestFactory(new SimpleClientHttpRequestFactory())
                                .build())),
                Named.of(
                        "Feign",
                        url -> Feign.builder()
                                .retryer(Retryer.NEVER_RETRY)
                                .target(FeignCards.class, url)
                                .charge(ORDER)),
                Named.of("Jersey", url -> JERSEY.target(url).request().post(Entity.text(ORDER), String.class)),
                Named.of("Micronaut", url -> MICRONAUT.toBlocking().retrieve(HttpRequest.POST(url, ORDER))));
    }

    private static Post spring(RestClient client) {
        return url -> client.post().uri(URI.create(url)).body(ORDER).retrieve().body(String.class);
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @AfterAll
    static void closeClients() {
        JERSEY.close();
        MICRONAUT.close();
    }

    @ParameterizedTest
    @MethodSource("clients")
    void noCallFailsIfOneOfTwoHostsIsDead(Post post) throws IOException {
        serve(exchange -> respond(exchange, 200, "paid"));
        try (Socket dead = new Socket()) {
            dead.bind(new InetSocketAddress(LOOPBACK, 0)); // holds a port on which nothing listens
            try (Caller cards = caller(server.getAddress().getPort(), dead.getLocalPort())) {
                for (int i = 0; i < 40; i++) {
                    assertThat(charge(cards, post)).isEqualTo("paid");
                }
                assertThat(received).hasValue(40);
                assertThat(cards.counters().retries()).isPositive();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("clients")
    void responseThatMentionsARefusedConnectionIsNotRetried(Post post) {
        serve(exchange -> respond(exchange, 500, "java.net.ConnectException: Connection refused"));
        try (Caller cards = caller(server.getAddress().getPort())) {
            assertThatThrownBy(() -> charge(cards, post)).isInstanceOf(CallOutcomeUnknown.class);
            assertThat(received).hasValue(1);
        }
    }

    /** {@code HttpURLConnection} then connects again by itself, and reports only that the connection was refused. */
    @ParameterizedTest
    @MethodSource("clients")
    void hostThatCrashesAfterReadingTheRequestMayHaveExecutedIt(Post post) throws Exception {
        ServerSocket listener = new ServerSocket(0, 1, LOOPBACK);
        FutureTask<String> crash = new FutureTask<>(() -> {
            try (Socket connection = listener.accept();
                    listener) {
                return new Scanner(connection.getInputStream(), StandardCharsets.UTF_8).findWithinHorizon(ORDER, 0);
            }
        });
        new Thread(crash, "crashing-host").start();

        Throwable failure = catchThrowable(() -> post.to("http://127.0.0.1:" + listener.getLocalPort() + "/"));

        assertThat(crash.get()).isEqualTo(ORDER);
        assertThat(FailureKind.of(failure)).as("%s", failure).isEqualTo(FailureKind.HOST_FAILED);
    }

    private void serve(HttpHandler handler) {
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            received.incrementAndGet();
            handler.handle(exchange);
        });
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "text/plain");
        exchange.getResponseHeaders().add("Connection", "close");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static Caller caller(Integer... ports) {
        return Caller.of(
                Stream.of(ports)
                        .map(port -> Instance.of(new ServiceName("cards"), HostPort.parse("127.0.0.1:" + port)))
                        .toList(),
                CallTarget.named("cards"),
                CallerConfig.defaults().withTimeout(Duration.ofMinutes(1)));
    }

    private static String charge(Caller cards, Post post) {
        return cards.call(Idempotency.NOT_IDEMPOTENT, host -> post.to("http://" + host.address() + "/"));
    }
}
