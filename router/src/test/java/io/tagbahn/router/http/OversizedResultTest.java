// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.Registration;
import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.model.InstanceId;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A service has more instances than one response can hold for a while, as in a crash loop. */
@Tag("extended")
final class OversizedResultTest {

    /** Longer than the router takes to sweep its targets. */
    private static final Duration LOOP = Duration.ofSeconds(3);

    @Test
    void callersKeepTheirHostsAndThenRecover(@TempDir Path folder) {
        try (ProxyFixture fixture = new ProxyFixture(folder, Map.of("node.drain", "0s", "rpc.frame-bytes", "64KiB"));
                HttpCaller running = callerOf(fixture)) {
            Registration blue =
                    fixture.backend("cards", request -> request.response().end("blue"));
            Router router = fixture.router(RouterConfig.defaults(), ProxyFixture.plain());
            await().until(() ->
                    call(running).equals("blue") && call(fixture, router).equals("blue"));

            int port = fixture.serve(request -> request.response().end("blue"));
            List<Registration> loop = IntStream.range(0, 12)
                    .mapToObj(number -> fixture.register(ProxyFixture.instance("cards", port)
                            .withId(new InstanceId("loop-" + number))
                            .withMetadata(Map.of("padding", "x".repeat(10_000)))))
                    .toList();
            try (HttpCaller late = callerOf(fixture)) {
                long endNanos = System.nanoTime() + LOOP.toNanos();
                while (System.nanoTime() - endNanos < 0) {
                    assertThat(List.of(call(running), call(fixture, router))).containsOnly("blue");
                }

                loop.forEach(Registration::close);
                fixture.backend("cards", request -> request.response().end("green"));
                blue.close();

                await().until(() -> List.of(call(running), call(late), call(fixture, router))
                        .equals(List.of("green", "green", "green")));
            }
        }
    }

    private static HttpCaller callerOf(ProxyFixture fixture) {
        return HttpCaller.of(Caller.of(fixture.registry, CallTarget.named("cards")));
    }

    private static String call(ProxyFixture fixture, Router router) {
        return fixture.call(router, "cards", "POST", "").body();
    }

    private static String call(HttpCaller caller) {
        try {
            return caller.send(
                            HttpRequest.newBuilder(URI.create("http://cards/")).build(), BodyHandlers.ofString())
                    .body();
        } catch (CallFailure e) {
            return e.toString();
        }
    }
}
