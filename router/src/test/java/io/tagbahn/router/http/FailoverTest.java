// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.router.http.ProxyFixture.instance;
import static io.tagbahn.router.http.ProxyFixture.on;
import static io.tagbahn.router.http.ProxyFixture.plain;
import static io.tagbahn.router.http.ProxyFixture.request;
import static io.tagbahn.router.http.ProxyFixture.saying;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.Registration;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.router.Targets;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nearness, retries and shutdown. The failing instance is the near one, so that it gets the first attempt. */
@Tag("extended")
final class FailoverTest {

    private static final RouterConfig HERE = RouterConfig.defaults().withHere(on("here", "zone-1"));

    private static ProxyFixture fixture;
    private static Router router;

    @BeforeAll
    static void start(@TempDir Path folder) {
        fixture = new ProxyFixture(folder);
        router = fixture.router(HERE, plain());
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    private static void nearAndFar(String service, int nearPort) {
        fixture.register(instance(service, nearPort).withLocality(on("here", "zone-1")));
        fixture.register(instance(service, fixture.serve(ProxyFixture::echo)).withLocality(on("there", "zone-2")));
    }

    @Test
    void distantInstanceGainsNoRequestsByAnsweringQuicklyWithErrors() {
        AtomicInteger errors = new AtomicInteger();
        AtomicInteger delayMillis = new AtomicInteger();
        int slow = fixture.serve(request -> Vertx.currentContext()
                .owner()
                .setTimer(delayMillis.get(), timer -> request.response().end()));
        int broken = fixture.serve(request -> {
            errors.incrementAndGet();
            request.response().setStatusCode(404).end();
        });
        fixture.register(instance("release", slow).withLocality(on("here", "zone-1")));
        fixture.register(instance("release", broken).withLocality(on("there", "zone-2")));

        // The router measures the distant instance once the near one has slowed down.
        while (errors.get() == 0) {
            assertThat(delayMillis.addAndGet(10)).isLessThan(1_000);
            Stream.generate(() -> fixture.sendAsync(
                            request(router.address("http"), "/").header("Tagbahn-Service", "release")))
                    .limit(4)
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        assertThat(Stream.generate(
                                () -> fixture.call(router, "release", "GET", "").statusCode())
                        .limit(40))
                .filteredOn(status -> status == 200)
                .hasSizeGreaterThan(30);
    }

    @Test
    void nodeComesBeforeZoneAndZoneBeforeTheRest() {
        fixture.register(instance("tiers", fixture.serve(saying("far"))).withLocality(on("c", "zone-2")));
        fixture.register(instance("tiers", fixture.serve(saying("zone"))).withLocality(on("b", "zone-1")));
        Registration near = fixture.register(
                instance("tiers", fixture.serve(saying("node"))).withLocality(on("here", "zone-1")));
        for (int i = 0; i < 8; i++) {
            assertThat(fixture.call(router, "tiers", "GET", "").body()).isEqualTo("node /");
        }

        near.deregister();

        await().until(() -> fixture.call(router, "tiers", "GET", "").body().equals("zone /"));
    }

    @Test
    void overloadedNearInstanceCausesNoErrorsAndLosesItsShare() {
        AtomicInteger rejected = new AtomicInteger();
        nearAndFar("busy", fixture.serve(request -> {
            rejected.incrementAndGet();
            request.response().setStatusCode(503).end("busy");
        }));

        for (int i = 0; i < 60; i++) {
            assertThat(fixture.call(router, "busy", "PUT", "order " + i).body()).endsWith("\n\norder " + i);
        }
        assertThat(rejected).hasValueBetween(1, 30);
    }

    @Test
    void requestsSpillOverWhileTheNearInstanceIsSaturated() {
        List<HttpServerRequest> waiting = new CopyOnWriteArrayList<>();
        nearAndFar("stuck", fixture.serve(waiting::add));

        // A burst would saturate the far instance too, and the two would then share the rest by weight.
        List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            responses.add(fixture.sendAsync(request(router.address("http"), "/").header("Tagbahn-Service", "stuck")));
            await().pollInterval(Duration.ofMillis(5))
                    .until(() -> waiting.size()
                                    + responses.stream()
                                            .filter(CompletableFuture::isDone)
                                            .count()
                            == responses.size());
        }

        assertThat(waiting).hasSizeBetween(1, 10);
        waiting.forEach(request -> request.response().end());
        assertThat(responses).allMatch(response -> response.join().statusCode() == 200);
    }

    /** No response arrives during the burst, so each instance is saturated by its first eight requests. */
    @Test
    void burstThatSaturatesBothInstancesIsSharedAndLosesNoRequest() {
        List<HttpServerRequest> near = new CopyOnWriteArrayList<>();
        List<HttpServerRequest> far = new CopyOnWriteArrayList<>();
        fixture.register(instance("burst", fixture.serve(near::add)).withLocality(on("here", "zone-1")));
        fixture.register(instance("burst", fixture.serve(far::add)).withLocality(on("there", "zone-2")));

        var responses = Stream.generate(() ->
                        fixture.sendAsync(request(router.address("http"), "/").header("Tagbahn-Service", "burst")))
                .limit(64)
                .toList();
        await().until(() -> near.size() + far.size() == responses.size());
        Stream.concat(near.stream(), far.stream())
                .forEach(request -> request.response().end());

        assertThat(responses).allMatch(response -> response.join().statusCode() == 200);
        assertThat(near).hasSizeGreaterThan(12);
        assertThat(far).hasSizeGreaterThan(12);
    }

    @Test
    void errorsOfTheOnlyInstanceReachTheClientOnceAndUnchanged() {
        AtomicInteger calls = new AtomicInteger();
        fixture.backend(
                "errors",
                request -> request.body().onSuccess(body -> {
                    calls.incrementAndGet();
                    request.response()
                            .setStatusCode(Integer.parseInt(body.toString()))
                            .putHeader("Retry-After", "9")
                            .end("own");
                }));

        for (int i = 0; i < 30; i++) {
            int status = List.of(429, 500, 503).get(i % 3);
            HttpResponse<String> response = fixture.call(router, "errors", "PUT", "" + status);
            assertThat(response.statusCode()).isEqualTo(status);
            assertThat(response.body()).isEqualTo("own");
            assertThat(response.headers().firstValue("Retry-After")).contains("9");
        }
        assertThat(calls).hasValue(30);
    }

    @Test
    void postIsRetriedOnlyIfItWasNotSent() throws IOException {
        int closedPort;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closedPort = socket.getLocalPort();
            nearAndFar("down", closedPort);
            nearAndFar("dying", fixture.serve(request -> request.connection().close()));
            nearAndFar(
                    "shedding",
                    fixture.serve(
                            request -> request.response().setStatusCode(503).end()));
        }
        String large = "x".repeat(4 * RequestBody.REPLAY_BYTES_MAX);

        assertThat(fixture.call(router, "down", "POST", large).body()).endsWith("\n\n" + large);
        assertThat(fixture.call(router, "dying", "POST", "pay").statusCode()).isEqualTo(502);
        assertThat(fixture.call(router, "dying", "PUT", "pay").body()).endsWith("\n\npay");
        assertThat(fixture.call(router, "shedding", "POST", "pay").statusCode()).isEqualTo(503);
    }

    @Test
    void bodyBeyondTheReplayBufferIsNotRetried() {
        nearAndFar(
                "large",
                fixture.serve(request ->
                        request.end().onSuccess(end -> request.connection().close())));

        assertThat(fixture.call(router, "large", "PUT", "x".repeat(RequestBody.REPLAY_BYTES_MAX + 1))
                        .statusCode())
                .isEqualTo(502);
    }

    @Test
    void instanceThatDiesAfterTheResponseHeadIsReplaced() {
        nearAndFar(
                "head",
                fixture.serve(request -> request.response()
                        .putHeader("Content-Length", "5")
                        .writeHead()
                        .onComplete(written -> request.connection().close())));

        assertThat(fixture.call(router, "head", "GET", "").body()).startsWith("GET /");
    }

    @Test
    void stalePooledConnectionsFailNoIdempotentRequest() {
        Set<HttpConnection> used = ConcurrentHashMap.newKeySet();
        fixture.backend("stale", request -> {
            if (used.add(request.connection())) {
                request.response().end("fresh");
            } else {
                request.connection().close();
            }
        });

        for (int i = 0; i < 40; i++) {
            assertThat(fixture.call(router, "stale", "GET", "").body()).isEqualTo("fresh");
        }
    }

    /** Otherwise a POST could race the instance's close at the announced time, and fail. */
    @Tag("slow")
    @Test
    void idleConnectionIsClosedBeforeTheTimeThatTheInstanceAnnounces() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        fixture.backend("keep-alive", request -> {
            request.connection().closeHandler(closed::complete);
            request.response().putHeader("Keep-Alive", "timeout=600, max=100").end();
        });

        assertThat(fixture.call(router, "keep-alive", "GET", "").statusCode()).isEqualTo(200);

        assertThat(closed).succeedsWithin(PATIENCE);
    }

    @Test
    void discardedRejectionThatNeverEndsLosesItsConnection() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        nearAndFar("unfinished", fixture.serve(request -> {
            request.connection().closeHandler(closed::complete);
            request.response()
                    .setStatusCode(503)
                    .putHeader("Content-Length", "9")
                    .write("part");
        }));
        Router strict = fixture.router(
                HERE, plain().withLimits(new ClientLimits(9, PATIENCE, Duration.ofMillis(100), PATIENCE)));

        assertThat(fixture.call(strict, "unfinished", "GET", "").statusCode()).isEqualTo(200);

        assertThat(closed).succeedsWithin(PATIENCE);
    }

    @Test
    void deadlineGives504AndCancelsTheRequest() throws IOException {
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        fixture.backend("silent", request -> request.response().closeHandler(cancelled::complete));
        Router impatient = fixture.router("routes: [{to: {service: silent}, timeout: 200ms}]");

        await().until(() -> fixture.get(impatient, "/").statusCode() == 504 && cancelled.isDone());
    }

    @Test
    void drainFinishesRequestsInFlight() {
        CompletableFuture<HttpServerRequest> arrived = new CompletableFuture<>();
        fixture.backend("draining", arrived::complete);
        Router leaving = fixture.router(HERE, plain().withDefaultTarget(Targets.service("draining")));
        var response = fixture.sendAsync(request(leaving.address("http"), "/"));
        assertThat(arrived).succeedsWithin(PATIENCE);

        CompletableFuture<Void> closed = CompletableFuture.runAsync(leaving::close, task -> new Thread(task).start());
        await().until(() -> fixture.sendAsync(request(leaving.address("admin"), "/health"))
                        .join()
                        .statusCode()
                == 503);
        assertThat(closed).isNotDone();
        arrived.join().response().end("done");

        assertThat(response.join().body()).isEqualTo("done");
        assertThat(response.join().headers().firstValue("Connection")).contains("close");
        assertThat(closed).succeedsWithin(Duration.ofSeconds(20));
    }

    @Test
    void routingContinuesWithoutTheRegistry(@TempDir Path folder) {
        try (ProxyFixture own = new ProxyFixture(folder)) {
            int port = own.serve(saying("up"));
            own.registry.advertise(new RegisterRequest(
                    instance("orders", port), List.of(), Optional.empty(), RegisterMode.REPLACE, OptionalLong.empty()));
            Router alone = own.router(HERE, plain().withDefaultTarget(Targets.service("orders")));

            own.node.kill();

            assertThat(own.call(alone, "unknown", "GET", "").body()).contains("503", "the registry is unavailable");
            assertThat(own.get(alone, "/").body()).isEqualTo("up /");
        }
    }
}
