// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.thrift.InstanceStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a pause as long as the peer timeout, a member refuses writes for a moment. A caller that retries loses none. */
@Tag("slow")
final class WriteAfterPauseTest {

    private final AtomicLong pausedNanos = new AtomicLong();
    private final Node paused;
    private final Node other;
    private final TestingCaller caller;
    private final TestingWeb web;

    WriteAfterPauseTest(@TempDir Path folder) {
        paused = TestNodes.start(
                folder.resolve("a"),
                Map.of("node.id", "a", "cluster.peer-timeout", "10s"),
                () -> System.nanoTime() + pausedNanos.get(),
                InstantSource.system());
        other = TestNodes.start(
                folder.resolve("b"), Map.of("node.id", "b", "cluster.seeds", TestNodes.address(paused)));
        TestNodes.awaitReady(List.of(paused, other));
        caller = new TestingCaller(paused.address());
        web = new TestingWeb(paused.httpAddress().orElseThrow());
        caller.register(TestingCaller.instance("cards-1", "cards", "127.0.0.1", 1));
    }

    @AfterEach
    void stop() {
        caller.close();
        paused.kill();
        other.kill();
    }

    @Test
    void retryOverThriftTakesEffect() {
        pause();
        caller.setStatus("cards-1", InstanceStatus.DRAINING, null);
        assertThat(status()).isEqualTo("DRAINING");
    }

    @Test
    void retryOverHttpTakesEffect() {
        // A first request can take longer than the node refuses writes.
        web.put("/v1/instances/cards-1/status", "{'status':'up'}");
        pause();
        TestingWeb.Answer answer = web.put("/v1/instances/cards-1/status", "{'status':'draining'}");
        assertThat(answer.status()).as(answer.response().body()).isBetween(200, 204);
        assertThat(status()).isEqualTo("DRAINING");
    }

    private void pause() {
        pausedNanos.addAndGet(Duration.ofSeconds(10).toNanos());
    }

    private String status() {
        return web.get("/v1/instances/cards-1").json().path("status").asString();
    }
}
