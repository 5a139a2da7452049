// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A POST fails if it races the instance's close of an idle connection. */
@Tag("slow")
final class IdleConnectionsTest {

    @ParameterizedTest
    @CsvSource({"Server, gunicorn, 2000", "Keep-Alive, timeout=1, 900"})
    void connectionIsNotReusedWhenTheInstanceMayBeClosingIt(
            String header, String value, long idleMillis, @TempDir Path folder) {
        try (ProxyFixture fixture = new ProxyFixture(folder)) {
            fixture.backend(
                    "cards",
                    request -> request.response()
                            .putHeader(header, value)
                            .end(request.remoteAddress().toString()));
            Router router = fixture.router(RouterConfig.defaults(), ProxyFixture.plain());
            fixture.call(router, "cards", "POST", "warm-up");
            String first = fixture.call(router, "cards", "POST", "charge").body();

            String second = await().pollDelay(Duration.ofMillis(idleMillis))
                    .until(() -> fixture.call(router, "cards", "POST", "charge").body(), body -> !body.isEmpty());

            assertThat(second).startsWith("127.0.0.1:").isNotEqualTo(first);
        }
    }
}
