// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.router.http.ProxyFixture.instance;
import static io.tagbahn.router.http.ProxyFixture.on;
import static io.tagbahn.router.http.ProxyFixture.plain;
import static io.tagbahn.router.http.ProxyFixture.request;
import static io.tagbahn.router.http.ProxyFixture.saying;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.vertx.core.http.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failures of some requests or instances do not make the router refuse requests that would work. */
@SuppressWarnings("NullAway.Init") // start() sets the fixture
@Tag("extended")
final class FailSafeTest {

    private static ProxyFixture fixture;

    @BeforeAll
    static void start(@TempDir Path folder) {
        fixture = new ProxyFixture(folder);
    }

    @AfterEach
    void closeRouters() {
        fixture.closeRouters();
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void timeoutsOnOnePathFailNoRequestToAnother(int instances) throws IOException {
        String service = "shop" + instances;
        AtomicInteger reports = new AtomicInteger();
        for (int i = 0; i < instances; i++) {
            fixture.backend(service, request -> {
                if (request.uri().equals("/cart")
                        || (request.uri().equals("/reports/some") && reports.incrementAndGet() % 3 == 0)) {
                    request.response().end();
                }
            });
        }
        Router router = fixture.router(
                "routes: [{match: {prefix: /reports}, to: {service: %1$s}, timeout: 100ms}, {to: {service: %1$s}}]"
                        .formatted(service));
        assertThat(fixture.get(router, "/cart").statusCode()).isEqualTo(200);

        for (String slowPath : List.of("/reports/all", "/reports/some", "/reports/some", "/reports/all")) {
            assertThat(statuses(router, slowPath, 24)).contains(504);
            assertThat(statuses(router, "/cart", 10)).containsOnly(200);
        }
    }

    private static List<Integer> statuses(Router router, String path, int count) {
        List<CompletableFuture<HttpResponse<String>>> responses = IntStream.range(0, count)
                .mapToObj(i -> fixture.sendAsync(request(router.address("http"), path)))
                .toList();
        return responses.stream().map(response -> response.join().statusCode()).toList();
    }

    @Test
    void onlyInstanceGetsRequestsAsSoonAsItIsBack() throws IOException {
        HttpServer first = listen(0);
        int port = first.actualPort();
        fixture.register(instance("restarting", port));
        Router router = fixture.router("routes: [{to: {service: restarting}}]");
        assertThat(fixture.get(router, "/").statusCode()).isEqualTo(200);
        ProxyFixture.join(first.close());
        for (int i = 0; i < 8; i++) {
            assertThat(fixture.get(router, "/").statusCode()).isIn(502, 503);
        }

        listen(port);

        assertThat(fixture.get(router, "/").body()).isEqualTo("up /");
    }

    @Test
    void retryAfterAppliesOnlyWhileAnotherInstanceTakesTheRequests() throws IOException {
        AtomicInteger asked = new AtomicInteger();
        fixture.backend(
                "pausing",
                request -> request.response()
                        .setStatusCode(asked.incrementAndGet() == 1 ? 429 : 200)
                        .putHeader("Retry-After", "30")
                        .end());
        HttpServer other = listen(0);
        fixture.register(instance("pausing", other.actualPort()));
        Router router = fixture.router("routes: [{to: {service: pausing}}]");

        for (int i = 0; i < 30; i++) {
            assertThat(fixture.get(router, "/").body()).isEqualTo("up /");
        }
        assertThat(asked).hasValue(1);

        ProxyFixture.join(other.close());
        assertThat(statuses(router, "/", 5)).containsOnly(200);
    }

    @Test
    void errorsOfMostInstancesMoveTheRequestsToTheHealthyOne() throws IOException {
        fixture.backend("mixed", saying("up"));
        for (int i = 0; i < 3; i++) {
            fixture.backend(
                    "mixed", request -> request.response().setStatusCode(500).end());
        }
        Router router = fixture.router("routes: [{to: {service: mixed}}]");

        assertThat(IntStream.range(0, 100)
                        .map(i -> fixture.get(router, "/").statusCode())
                        .filter(status -> status != 200)
                        .count())
                .isLessThan(40);
    }

    private static HttpServer listen(int port) {
        return ProxyFixture.join(
                fixture.vertx.createHttpServer().requestHandler(saying("up")).listen(port, "127.0.0.1"));
    }

    @Test
    void silentInstanceLeavesTimeForAHealthyOne() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            // It is nearer, so it gets the first attempt, and it never responds to the TLS handshake.
            fixture.register(instance("half", silent.getLocalPort())
                    .withMetadata(Map.of("secure", "true"))
                    .withLocality(on("here", "zone-1")));
            fixture.backend("half", ProxyFixture::echo);
            Router router = fixture.router(
                    RouterConfig.defaults().withHere(on("here", "zone-1")),
                    plain().withRoutes(fixture.routes("routes: [{to: {service: half}, timeout: 9s}]")));

            HttpResponse<String> response = fixture.sendAsync(
                            request(router.address("http"), "/").POST(HttpRequest.BodyPublishers.ofString("order")))
                    .join();

            assertThat(response.body()).endsWith("\n\norder");
        }
    }
}
