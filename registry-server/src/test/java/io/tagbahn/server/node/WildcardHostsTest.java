// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.TestingWeb.Answer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No API registers an address at which callers would reach their own machine. */
@Tag("extended")
final class WildcardHostsTest {

    private static Node node;
    private static TestingWeb web;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = TestNodes.start(folder, Map.of("compat.consul", "true", "compat.eureka", "true", "node.drain", "0s"));
        web = new TestingWeb(node.httpAddress().orElseThrow());
        await().until(() -> web.get("/health/ready").status() == 200);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::", "[::]", "0:0:0:0:0:0:0:0", "::ffff:0.0.0.0", "0x0", "0.0.0.0X00"})
    void everySpellingIsRefusedWithTheFix(String host) {
        assertThat(put("agent/service/register", "{'Name':'known','Address':'10.0.0.1','Port':80}", host)
                        .status())
                .isEqualTo(200);

        List<Answer> answers = List.of(
                put("instances/cards-1", "{'service':'cards','host':'%s','port':80}", host),
                put("agent/service/register", "{'Name':'cards','Address':'%s','Port':80}", host),
                put("agent/service/register", "{'Name':'known','Address':'%s','Port':80}", host),
                put("catalog/register", "{'Node':'a','Address':'%s','Service':{'Service':'cards','Port':80}}", host),
                registerAtEureka("cards", host, host));

        assertThat(answers).allSatisfy(answer -> {
            assertThat(answer.status()).isEqualTo(400);
            assertThat(answer.response().body()).contains("register an address at which callers can reach");
        });
    }

    @Test
    void eurekasOtherAddressStandsInForAWildcard() {
        assertThat(registerAtEureka("by-address", "0.0.0.0", "10.0.0.2").status())
                .isEqualTo(204);
        assertThat(registerAtEureka("by-name", "cards.shop.example", "0.0.0.0").status())
                .isEqualTo(204);

        assertThat(web.get("/v1/services/by-address/instances").json().findValuesAsString("host"))
                .containsExactly("10.0.0.2");
        await().untilAsserted(() -> assertThat(TestingEureka.of(node).values("apps/by-address", "hostName"))
                .containsExactly("10.0.0.2"));
    }

    private static Answer put(String path, String json, String host) {
        return web.put("/v1/" + path, json.replace("%s", host).replace('\'', '"'));
    }

    private static Answer registerAtEureka(String app, String hostName, String address) {

        return web.post(
                "/eureka/apps/" + app,
                "{'instance':{'app':'%s','hostName':'%s','ipAddr':'%s','dataCenterInfo':{'name':'MyOwn'}}}"
                        .formatted(app, hostName, address)
                        .replace('\'', '"'));
    }
}
