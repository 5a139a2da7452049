// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.testsupport.ClassCleanup;
import io.tagbahn.testsupport.Suites;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One thread of a node hangs in the node's clock, while its other threads run. */
@Tag("extended")
final class StalledThreadTest {

    private static final String ANY_PORT = "127.0.0.1:0";
    private static final String CARDS = "/v1/services/cards/instances";

    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final GossipingNodes others;
    private final Node node;
    private final TestingWeb web;
    private volatile String hanging = "no thread";

    StalledThreadTest(@TempDir Path folder) {
        others = new GossipingNodes(folder);
        node = TestNodes.startWithDefaults(
                folder.resolve("a"),
                Map.of(
                        "node.id",
                        "a",
                        "node.drain",
                        "0s",
                        "cluster.settle",
                        "300ms",
                        "compat.consul",
                        "true",
                        "compat.eureka",
                        "true",
                        "compat.eureka-warm-up",
                        "0s",
                        "dns.listen",
                        ANY_PORT),
                new Node.Sources(this::nanoTime, this::instant, new SecureRandom(), Duration.ZERO));
        web = new TestingWeb(node.httpAddress().orElseThrow());
        eventually(
                () -> web.put("/v1/instances/kept", "{'service':'cards','host':'127.0.0.1','port':2,'persistent':true}")
                                .status()
                        < 300);
    }

    private long nanoTime() {
        hangIfChosen();
        return System.nanoTime();
    }

    private Instant instant() {
        hangIfChosen();
        return Instant.now();
    }

    private void hangIfChosen() {
        if (Thread.currentThread().getName().startsWith(hanging)) {
            released.join();
        }
    }

    /** Gives work to a thread that does not read the clock while it is idle. The requests may never return. */
    private void occupy(String thread) {
        Runnable work = switch (thread) {
            case "health-" ->
                () -> web.put(
                        "/v1/instances/checked",
                        "{'service':'checked','host':'127.0.0.1','port':%d,'check':{'kind':'TCP','intervalMillis':500}}"
                                .formatted(node.advertised().port()));
            case "gossip-news" -> () -> others.start("b", node.advertised().toString());
            case "watches" -> () -> web.get("/v1/watch?tag=cards");
            case "mirror", "consul-queries" -> () -> web.get("/v1/catalog/service/cards?index=1&wait=1s");
            case "eureka-fetches" -> () -> web.get("/eureka/apps");
            default -> () -> {};
        };
        CompletableFuture<?> _ = CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }

    @AfterEach
    void stop() {
        released.complete(null);
        others.close();
        node.kill();
    }

    private void awaitStatus(String path, int status) {
        eventually(() -> web.get(path).status() == status);
    }

    static Stream<String> threads() {
        return Suites.split(
                2,
                Stream.of(
                        "registry-writer",
                        "rpc-",
                        "dns-",
                        "gossip-",
                        "gossip-news",
                        "cluster-timer",
                        "health-",
                        "watches",
                        "mirror",
                        "consul-queries",
                        "eureka-fetches"));
    }

    @Tag(Suites.SPLIT)
    @ParameterizedTest
    @MethodSource("threads")
    void nodeRefusesReadsAndIsNotReadyUntilTheThreadRunsAgain(String thread) {
        awaitStatus(CARDS, 200);

        hanging = thread;
        occupy(thread);
        awaitStatus("/health/ready", 503);
        assertThat(web.get(CARDS).problem()).isEqualTo("not-ready");
        assertThat(web.get("/health/live").status()).isEqualTo(200);
        assertThat(web.get("/metrics").response().body())
                .containsPattern("\ntagbahn_threads_stalled [1-9]")
                .contains("\ntagbahn_ready 0");

        released.complete(null);
        awaitStatus("/health/ready", 200);
        awaitStatus(CARDS, 200);
    }

    /** The port cannot report the stall of its own loop. A scrape fails instead, for which there is an alert too. */
    @Test
    void nodeIsNotReadyWhileAnHttpLoopHasStalled() {
        awaitStatus(CARDS, 200);

        hanging = "http-";
        eventually(() -> !node.status().ready());

        released.complete(null);
        awaitStatus("/health/ready", 200);
    }

    @Tag("slow")
    @Test
    void noNodeListsAnInstanceWhoseDeregistrationAStalledWriterMissed() {
        Map<String, String> joining = Map.of("cluster.seeds", node.advertised().toString(), "cluster.settle", "300ms");
        Node second = TestNodes.startWithDefaults(ClassCleanup.newDirectory(), joining);
        TestNodes.startWithDefaults(ClassCleanup.newDirectory(), joining);
        TestingWeb other = new TestingWeb(second.httpAddress().orElseThrow());
        eventually(() -> node.cluster().view().currentRing().size() == 3
                && second.cluster().view().currentRing().size() == 3
                && other.put("/v1/instances/old", "{'service':'cards','host':'127.0.0.1','port':1}")
                                .status()
                        < 300
                && web.get(CARDS).response().body().contains("\"old\""));

        hanging = "registry-writer";
        awaitStatus("/health/ready", 503);
        eventually(() -> other.delete("/v1/instances/old").status() != 503);

        assertThat(web.get(CARDS).status()).isEqualTo(503);
        assertThat(web.get("/metrics").response().body()).containsPattern("\ntagbahn_threads_stalled [1-9]");
        assertThat(node.cluster().ownership().status().bootstrapped())
                .as("what the node tells others about its data")
                .isFalse();
        assertThat(other.get(CARDS).response().body()).doesNotContain("\"old\"");

        released.complete(null);
        eventually(() -> {
            TestingWeb.Answer answer = web.get(CARDS);
            boolean complete =
                    answer.status() == 200 && !answer.json().path("degraded").asBoolean();
            assertThat(complete && answer.response().body().contains("\"old\"")).isFalse();
            return complete;
        });
    }

    @Test
    @Tag("slow")
    void stallThatLastsFailsLivenessAndDoesNotPreventStopping() {
        hanging = "cluster-timer";

        await().atMost(Duration.ofMinutes(3))
                .until(() -> web.get("/health/live").status() == 503);

        assertThat(CompletableFuture.runAsync(node::close, task -> new Thread(task).start()))
                .succeedsWithin(Duration.ofMinutes(1));
    }
}
