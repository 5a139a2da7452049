// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.TestProviders;
import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.router.Router;
import io.tagbahn.testsupport.FreePorts;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Routes to the cheapest provider, which stays registered whatever happens to it. */
@Tag("extended")
final class BackupRoutingTest {

    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final BreakerConfig BREAKER = BreakerConfig.defaults();

    private final Set<String> seenByBest = ConcurrentHashMap.newKeySet();
    private final Set<String> seenByBackup = ConcurrentHashMap.newKeySet();
    private volatile Handler<HttpServerRequest> best = saying("best");
    private volatile Handler<HttpServerRequest> backup = saying("backup");
    private final int bestPort = FreePorts.next();
    private ProxyFixture fixture;
    private HttpServer bestServer;
    private Router router;
    private int requests;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        fixture = new ProxyFixture(folder);
        bestServer = startBest();
        TestProviders.register(fixture.registry, "acme", "1", bestPort);
        TestProviders.register(fixture.registry, "giro", "2", fixture.serve(request -> {
            seenByBackup.add(request.query());
            backup.handle(request);
        }));
        Files.writeString(folder.resolve("cheapest.rq"), TestProviders.CHEAPEST);
        router = fixture.router("""
                routes:
                  - {match: {prefix: /ties}, to: {sparql: cheapest.rq, ties: true}}
                  - {match: {prefix: /hurried}, to: {sparql: cheapest.rq}, timeout: 500ms}
                  - to: {sparql: cheapest.rq}
                """);
        awaitAnswerFrom("best", "/");
        seenByBackup.clear();
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private HttpServer startBest() {
        return ProxyFixture.join(fixture.vertx
                .createHttpServer()
                .requestHandler(request -> {
                    seenByBest.add(request.query());
                    best.handle(request);
                })
                .listen(bestPort, "127.0.0.1"));
    }

    private static Handler<HttpServerRequest> saying(String name) {
        return request -> request.response().end(name);
    }

    private static Handler<HttpServerRequest> failingWith(int status) {
        return request -> request.response().setStatusCode(status).end("failed");
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String path) {
        return fixture.sendAsync(ProxyFixture.request(router.address("http"), path + "?" + requests++)
                .method(method, HttpRequest.BodyPublishers.ofString("charge")));
    }

    private List<String> answers(int count, String method, String path) {
        return Stream.generate(() -> send(method, path).join().body())
                .limit(count)
                .toList();
    }

    /** Sends ten requests a second, without waiting for the responses in between. */
    private List<String> steadyAnswers(int count) {
        List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
        await().pollInterval(INTERVAL).until(() -> responses.add(send("POST", "/")) && responses.size() == count);
        return responses.stream().map(response -> response.join().body()).toList();
    }

    private void awaitAnswerFrom(String name, String path) {
        await().pollInterval(INTERVAL).until(() -> answers(1, "POST", path).contains(name));
    }

    @Test
    void killedProviderLosesNoRequestAndGetsThemBackWhenItRecovers() {
        ProxyFixture.join(bestServer.close());
        send("POST", "/").join(); // it may still take the pooled connection, and so counts as in flight

        assertThat(steadyAnswers(10)).containsOnly("backup");
        assertThat(fixture.metrics(router))
                .containsPattern("tagbahn_router_backup_attempts_total.*} " + seenByBackup.size());

        bestServer = startBest();
        await().until(() -> !answers(5, "POST", "/").contains("backup"));
    }

    @Test
    void rejectedRequestGoesToTheBackupWhateverItsMethod() {
        best = failingWith(429);
        assertThat(answers(50, "POST", "/")).containsOnly("backup");

        // The backup may have executed this one, so the client must not hear that it was rejected.
        backup = request -> request.connection().close();
        assertThat(send("POST", "/").join().statusCode()).isEqualTo(502);
    }

    @ParameterizedTest
    @CsvSource({"500, POST", "503, PUT"})
    void failingProviderLosesOnlyTheRequestsThatOpenAndProbeItsBreaker(int status, String method) {
        best = failingWith(status);
        long beganNanos = System.nanoTime();

        int lost = 40 - Collections.frequency(answers(40, method, "/"), "backup");

        int probes = (int) Duration.ofNanos(System.nanoTime() - beganNanos).dividedBy(BREAKER.openFor());
        assertThat(lost).isBetween(1, BREAKER.failuresInRow() + probes);
        assertThat(seenByBackup).doesNotContainAnyElementsOf(seenByBest);
    }

    @Test
    void hangingProviderIsAvoidedUntilItRecovers() {
        best = request -> {};

        await().until(() -> answers(1, "PUT", "/hurried").contains("backup"));

        assertThat(seenByBackup).doesNotContainAnyElementsOf(seenByBest);
        best = saying("best");
        awaitAnswerFrom("best", "/");
    }

    @Test
    void slowProviderKeepsItsRequests() {
        answers(20, "POST", "/");
        best = request ->
                fixture.vertx.setTimer(500, timer -> request.response().end("best"));

        assertThat(steadyAnswers(20)).containsOnly("best");
    }

    @Test
    void canaryGetsItsWeightsShareAndAnotherProviderTiesOnlyOnRequest() {
        TestProviders.registerCanary(fixture.registry, "acme", "1", fixture.serve(saying("canary")));
        TestProviders.register(fixture.registry, "rival", "1", fixture.serve(saying("rival")));
        awaitAnswerFrom("rival", "/ties");

        await().untilAsserted(() -> assertThat(Collections.frequency(answers(50, "POST", "/"), "canary"))
                .isBetween(7, 13));
        assertThat(answers(30, "POST", "/")).isSubsetOf("best", "canary");
    }
}
