// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.AccessShop.succeed;
import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.AccessShop.Client;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/** A node that requires tokens, and whose DNS answers for the namespace {@code prod} only. */
@Tag("extended")
final class DnsNamespacesTest {

    private static AccessShop shop;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        shop = new AccessShop(folder, "none", Map.of("dns.listen", "127.0.0.1:0", "dns.namespaces", "prod"));
        succeed(shop.full().http("PUT", "namespaces/shared", "{}"));
        succeed(shop.full().http("PUT", "namespaces/prod", "{'fallback':['shared']}"));
        succeed(in("prod", shop.full()).register("cards-1", "cards", 7150, ""));
        succeed(in("prod", shop.full()).register("orders-1", "Orders", 7150, ""));
        succeed(in("shared", shop.full()).register("db-1", "postgres", 7150, ""));
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    private static Client in(String namespace, Client client) {
        return new Client(client.web(), client.thrift(), client.dns(), client.token(), namespace);
    }

    private static TestingDns.Answer ask(String name) {
        return Objects.requireNonNull(shop.full().dns()).tcp(name, Type.SRV);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cards.service.prod.ns.tagbahn.",
                "payment.concept.prod.ns.tagbahn.",
                "orders.service.prod.ns.tagbahn.",
                "postgres.service.prod.ns.tagbahn.",
                "cards.service.prod.ns.consul."
            })
    void aListedNamespaceIsAnswered(String name) {
        await().untilAsserted(() -> assertThat(ask(name).answers().toString()).contains(" 7150 "));
    }

    @Test
    void aMissingNameInAListedNamespaceDoesNotExist() {
        await().until(() -> ask("nothing.service.prod.ns.tagbahn.").code() == Rcode.NXDOMAIN);
        assertThat(ask("prod.ns.tagbahn.").code()).isEqualTo(Rcode.NOERROR);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cards.service.tagbahn.",
                "payment.concept.tagbahn.",
                "cards.service.consul.",
                "postgres.service.shared.ns.tagbahn.",
                "cards.service.absent.ns.tagbahn."
            })
    void otherNamespacesAreRefused(String name) {
        assertThat(ask(name).code()).isEqualTo(Rcode.REFUSED);
    }

    @Test
    void noOtherInterfaceIsOpened() {
        for (String token : List.of("", "dns")) {
            Client stranger = in("prod", shop.withToken(token));

            assertThat(stranger.http("GET", "services/cards/instances", "").isDenied())
                    .isTrue();
            assertThat(stranger.consul("GET", "health/service/cards", "").isDenied())
                    .isTrue();
            assertThat(stranger.eureka("GET", "apps", "").isDenied()).isTrue();
        }
    }

    @Test
    void theListAlsoLimitsAnOpenNode(@TempDir Path folder) {
        Map<String, String> settings = Map.of(
                "dns.listen", "127.0.0.1:0",
                "dns.namespaces", "prod");
        try (Node node = TestNodes.start(folder, settings);
                TestingCaller caller = new TestingCaller(node.address());
                TestingDns dns = new TestingDns(node.dnsAddress().orElseThrow())) {
            caller.register(instance("cards-1", "cards", "10.0.0.1", 80));

            assertThat(dns.tcp("cards.service.tagbahn.", Type.A).code()).isEqualTo(Rcode.REFUSED);
        }
    }
}
