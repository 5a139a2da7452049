// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.node.TestingWeb.Answer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Callers behind a proxy, as quotas see them. The message of an exhausted quota names the caller. */
@Tag("extended")
final class TrustedProxiesTest {

    private static final long SEED = Long.getLong("proxies.seed", 1);

    @TempDir
    private Path folder;

    private Node start(String trusted) {
        return TestNodes.start(
                folder,
                Map.of(
                        "compat.consul",
                        "true",
                        "compat.eureka",
                        "true",
                        "compat.trusted-proxies",
                        trusted,
                        "admission.mode",
                        "enforce",
                        "quota.calls-per-second",
                        "1",
                        "quota.burst",
                        "2"));
    }

    private static Answer get(TestingWeb web, String path, String forwardedFor) {
        return web.send(web.request(path).header("X-Forwarded-For", forwardedFor));
    }

    private static String refusal(TestingWeb web, String path, String forwardedFor) {
        return Stream.generate(() -> get(web, path, forwardedFor).response().body())
                .limit(1_000)
                .filter(body -> body.contains("quota"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void eachCallerBehindATrustedProxyHasItsOwnQuotaOnEveryApi() {
        try (Node node = start("127.0.0.0/8,10.0.0.0/24")) {
            TestingWeb web = new TestingWeb(node.httpAddress().orElseThrow());

            assertThat(refusal(web, "/v1/owners?tag=t", "192.0.2.1")).contains("'192.0.2.1'");
            assertThat(get(web, "/v1/owners?tag=t", "192.0.2.2").status()).isEqualTo(200);
            assertThat(refusal(web, "/v1/catalog/services", "192.0.2.9, 192.0.2.3:4711, 10.0.0.7"))
                    .contains("'192.0.2.3'");
            assertThat(refusal(web, "/eureka/apps", "[2001:db8::1]:4711")).contains("'2001:db8:0:0:0:0:0:1'");
            assertThat(refusal(web, "/v1/owners?tag=t", "batch.shop.example")).contains("'batch.shop.example'");
            assertThat(refusal(web, "/v1/owners?tag=t", "unix:")).contains("'127.0.0.1'");
        }
    }

    @Test
    void otherCallersCannotChooseTheirAddress() {
        try (Node node = start("10.0.0.0/24")) {
            TestingWeb web = new TestingWeb(node.httpAddress().orElseThrow());

            assertThat(refusal(web, "/v1/owners?tag=t", "192.0.2.1")).contains("'127.0.0.1'");
        }
    }

    @Test
    void noHeaderFailsARequest() {
        Random random = new Random(SEED);
        String[] parts = {",", ":", "[", "]", " ", ".", "127.0.0.1", "::1", "80", "99999", "a", "%"};
        try (Node node = start("127.0.0.0/8")) {
            TestingWeb web = new TestingWeb(node.httpAddress().orElseThrow());
            for (int i = 0; i < 300; i++) {
                String header = random.ints(random.nextInt(6), 0, parts.length)
                        .mapToObj(part -> parts[part])
                        .collect(Collectors.joining());

                assertThat(get(web, "/v1/owners?tag=t", header).status())
                        .as("seed %d: %s", SEED, header)
                        .isIn(200, 429);
            }
        }
    }
}
