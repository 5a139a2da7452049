// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.metrics;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.edge.http.WebRequest;
import io.tagbahn.server.edge.http.WebResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class MetricsResourceTest {

    private static final WebRequest REQUEST =
            new WebRequest("GET", "/metrics", Map.of(), Map.of(), ByteBuffer.allocate(0), CallContext.NONE);

    private final Metrics metrics = new Metrics();

    private MetricsResource resource(Predicate<CallContext> entry, Supplier<CompletionStage<?>> refresh) {
        return new MetricsResource(
                metrics, context -> CompletableFuture.completedFuture(ByteBuffer.allocate(0)), entry, refresh);
    }

    private static String text(CompletionStage<WebResponse> answer) throws Exception {
        WebResponse response = answer.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        return StandardCharsets.UTF_8.decode(response.body()).toString();
    }

    /** Metrics must reveal stuck components, so a scrape must not wait for them. */
    @Test
    void respondsEvenIfStatsSourcesHang() throws Exception {
        metrics.gauge("tagbahn_tests", "Something.", () -> 7);
        try (MetricsResource stuck = resource(context -> true, CompletableFuture::new)) {
            assertThat(stuck.isSheddable()).isFalse();
            assertThat(text(stuck.handle(REQUEST))).contains("tagbahn_tests 7.0");
        }
    }

    @Test
    void respondsEvenIfStatsSourcesFail() throws Exception {
        try (MetricsResource failing =
                resource(context -> true, () -> CompletableFuture.failedFuture(new IllegalStateException("gone")))) {
            assertThat(text(failing.handle(REQUEST))).contains("jvm_memory_used_bytes");
        }
    }

    @Test
    void refusesWhenTooManyWait() throws Exception {
        CountDownLatch held = new CountDownLatch(1);
        metrics.gauge("tagbahn_tests", "Something that takes its time.", () -> {
            try {
                return held.await(PATIENCE.toSeconds(), TimeUnit.SECONDS) ? 1 : 0;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return -1;
            }
        });
        try (MetricsResource slow = resource(context -> true, () -> CompletableFuture.completedFuture(true))) {
            List<CompletableFuture<WebResponse>> answers = new ArrayList<>();
            for (int i = 0; i < 17; i++) { // one scrape in progress, plus those that may queue
                answers.add(slow.handle(REQUEST).toCompletableFuture());
            }
            assertThatThrownBy(() -> slow.handle(REQUEST).toCompletableFuture().join())
                    .isInstanceOf(CompletionException.class)
                    .hasCauseInstanceOf(Overloaded.class);
            held.countDown();
            for (CompletableFuture<WebResponse> answer : answers) {
                assertThat(answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).status())
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void requiresReadPermission() {
        try (MetricsResource closed = resource(
                context -> {
                    throw new Unauthorized("not you");
                },
                () -> CompletableFuture.completedFuture(true))) {
            assertThatThrownBy(() -> closed.handle(REQUEST)).isInstanceOf(Unauthorized.class);
        }
    }
}
