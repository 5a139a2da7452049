// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.router.http.ProxyFixture.plain;
import static io.tagbahn.router.http.ProxyFixture.request;
import static io.tagbahn.router.http.ProxyFixture.saying;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.testsupport.BlockingRecorder;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A router's event loops do not block, and its probes notice a thread that does. */
@Tag("extended")
final class RouterThreadsTest {

    private final Path folder;
    private final ProxyFixture fixture;

    RouterThreadsTest(@TempDir Path folder) {
        this.folder = folder;
        this.fixture = new ProxyFixture(folder);
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private String get(Router router, String listener, String path) {
        HttpResponse<String> response =
                fixture.sendAsync(request(router.address(listener), path)).join();
        return response.statusCode() + " " + response.body().strip();
    }

    @ParameterizedTest
    @ValueSource(strings = {"tagbahn-client-io", "tagbahn-client-timer"})
    void routerIsNotReadyButKeepsRoutingWhileItCannotHearFromTheRegistry(String thread) throws IOException {
        fixture.backend("cards", saying("cards"));
        Path routes = fixture.routes("routes: [{match: {prefix: /}, to: {service: cards}}]");
        Router router = fixture.router(RouterConfig.defaults(), plain().withRoutes(routes));
        await().until(() -> get(router, "http", "/pay").equals("200 cards /pay"));
        CompletableFuture<Void> released = new CompletableFuture<>();
        try {
            Objects.requireNonNull(fixture.registry.engine().threads().get(thread))
                    .execute(released::join);

            await().until(() -> get(router, "admin", "/health").equals("503 stalled"));
            assertThat(get(router, "admin", "/health/live")).isEqualTo("200 live");
            assertThat(get(router, "admin", "/metrics")).contains("\ntagbahn_threads_stalled 1");
            assertThat(get(router, "http", "/pay")).isEqualTo("200 cards /pay");
        } finally {
            released.complete(null);
        }
        await().until(() -> get(router, "admin", "/health").equals("200 ready"));
    }

    @Tag("slow")
    @Test
    void eventLoopsNeverBlock() throws IOException {
        fixture.backend("cards", saying("cards"));
        Path routes = fixture.routes("routes: [{match: {prefix: /}, to: {service: cards}}]");
        try (OutputStream accessLog = Files.newOutputStream(folder.resolve("access.log"))) {
            Router router =
                    fixture.router(RouterConfig.defaults().withAccessLog(accessLog), plain().withRoutes(routes));
            try (BlockingRecorder calls = new BlockingRecorder()) {
                await().until(() -> get(router, "http", "/pay").equals("200 cards /pay"));
                assertThat(get(router, "admin", "/metrics")).startsWith("200 ");

                assertThat(calls.on("vert.x-eventloop-.*|router-timer|tagbahn-client-(io-[-0-9]+|timer)", folder))
                        .isEmpty();
            }
            router.close();
        }
    }
}
