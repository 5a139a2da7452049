// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.AccessShop.rules;
import static io.tagbahn.server.node.AccessShop.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.node.AccessShop.Client;
import io.tagbahn.server.node.AccessShop.Reply;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.DiscoveryQuery;
import io.tagbahn.thrift.WithdrawnQuery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What a lookup of a service returns, and what a response to a limited token says and does not say. */
@Tag("extended")
final class NamesAndDenialsTest {

    private static AccessShop shop;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        shop = new AccessShop(
                folder, "read", Map.of("access.anonymous-namespaces", "preview", "rpc.frame-bytes", "262144"));
        succeed(shop.full().http("PUT", "namespaces/preview", "{'fallback':['default']}"));
        succeed(shop.full().http("PUT", "namespaces/vault", "{}"));
        succeed(shop.full().register("redis-1", "redis", 7110, "'eu'"));
        succeed(shop.full().register("sessions-1", "sessions", 7111, "'redis','eu','cache'"));
        succeed(in("preview", shop.full()).register("sessions-2", "sessions", 7112, "'redis','eu'"));
        succeed(in("vault", shop.full()).register("keys-1", "keys", 7113, ""));
        shop.catchUp();
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    private static Client in(String namespace, Client client) {
        return new Client(client.web(), client.thrift(), client.dns(), client.token(), namespace);
    }

    private static Client allowed(String rules) {
        return shop.withToken(shop.createToken(rules(rules)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "preview"})
    void aServiceIsFoundByItsNameAloneAlsoThroughAFallback(String namespace) {
        Client client = in(namespace, shop.full());

        assertThat(client.http("GET", "services/redis/instances", "").ports()).containsExactly("7110");
        assertThat(client.http("GET", "services/redis/instances?tag=eu", "").ports())
                .containsExactly("7110");
        assertThat(client.dns("Redis.service.tagbahn").ports()).containsExactly("7110");
    }

    @Test
    void aTagIsNoService() {
        assertThat(shop.full().http("GET", "services/cache/instances", "").status())
                .isEqualTo(404);
        assertThat(shop.full().http("GET", "sd?service=redis", "").ports()).containsExactly("7110");
        assertThat(shop.full().dns("cache.service.tagbahn").ports()).isEmpty();
    }

    @Test
    void aNameIsStillOneMoreTagInLookupsByTag() {
        Reply discovered = shop.full()
                .thrift(
                        "discover",
                        context -> new Discovery.discover_args(new DiscoveryQuery("redis").setContext(context)),
                        Discovery.discover_result::new);

        assertThat(discovered.ports()).containsExactlyInAnyOrder("7110", "7111");
        assertThat(shop.full().http("GET", "lookups?tag=redis", "").ports()).containsExactlyInAnyOrder("7110", "7111");
        assertThat(shop.full().http("GET", "query?all=redis", "").ports()).containsExactlyInAnyOrder("7110", "7111");
    }

    @Test
    void instancesThatHaveTheNameAsATagDoNotCountTowardsTheResponseLimit() {
        String body = "{'service':'bulky','host':'127.0.0.1','port':1,'tags':['mail'],'metadata':{'a':'"
                + "x".repeat(3_000) + "'}}";
        for (int i = 0; i < 100; i++) {
            succeed(shop.full().http("PUT", "instances/bulky-" + i, body));
        }
        succeed(shop.full().register("mail-1", "mail", 7114, ""));

        assertThat(shop.full().http("GET", "lookups?tag=mail", "").text()).contains("would exceed");
        assertThat(shop.full().http("GET", "services/mail/instances", "").ports())
                .containsExactly("7114");
        assertThat(shop.full().dns("mail.service.tagbahn").ports()).containsExactly("7114");
    }

    @Test
    void aDeniedBatchOfHeartbeatsSaysWhatBecameOfEachLease() {
        succeed(shop.full().register("web-2", "web", 1, ""));
        String leases = Stream.of("web-2", "purse-1", "web-gone")
                .map(id -> "{'instanceId':'%s','generation':%d}"
                        .formatted(
                                id,
                                shop.full()
                                        .send("GET", "instances/" + id, "")
                                        .json()
                                        .path("generation")
                                        .asLong(1)))
                .collect(Collectors.joining(","));

        TestingWeb.Answer answer = shop.as(TokenKind.NAME).send("POST", "heartbeats", "{'leases':[" + leases + "]}");

        assertThat(answer.status()).isEqualTo(403);
        assertThat(answer.json().path("detail").asString()).contains("purse-1", "1 of the 3 leases was renewed");
        JsonNode outcome = answer.json().path("leases");
        assertThat(outcome.path("renewed").findValuesAsString("instanceId")).containsExactly("web-2");
        assertThat(outcome.path("denied").findValuesAsString("instanceId")).containsExactly("purse-1");
        assertThat(outcome.path("unknown").findValuesAsString("instanceId")).containsExactly("web-gone");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"members", "owners?tag=a", "ontologies", "ontologies/urn:none", "tokens", "instances", "status"})
    void aForeignNamespaceAndAnAbsentOneGetTheSameResponse(String path) {
        Client limited = allowed("read,operate");

        Reply foreign = in("vault", limited).http("GET", path, "");
        Reply absent = in("vaulx", limited).http("GET", path, "");

        assertThat(absent.status()).as(absent.text()).isEqualTo(foreign.status());
        assertThat(absent.text()).doesNotContain("does not exist");
    }

    @Test
    void theOtherApisDoNotTellWhetherAForeignNamespaceExists() {
        for (Function<Client, Reply> request : List.<Function<Client, Reply>>of(
                client -> client.consul("GET", "agent/self", ""),
                client -> client.consul("GET", "agent/members", ""),
                client -> client.eureka("PUT", "apps/KEYS/keys-1", ""),
                client -> client.eureka("POST", "apps/KEYS", "{}"))) {
            assertThat(request.apply(in("vaulx", shop.as(TokenKind.NAME))).status())
                    .isEqualTo(
                            request.apply(in("vault", shop.as(TokenKind.NAME))).status());
        }
        assertThat(shop.full().dns("vaulx.ns.tagbahn")).isEqualTo(shop.full().dns("vault.ns.tagbahn"));
        assertThat(in("vaulx", shop.full()).http("GET", "members", "").status()).isEqualTo(404);
    }

    @Test
    void aHiddenInstanceThatHasGoneIsNotReportedAsWithdrawn() {
        Client vault = in("vault", shop.full());
        Map<String, String> services = Map.of("web/gone:1", "web", "payroll/gone:1", "payroll", "payroll-7", "payroll");
        services.forEach((id, service) -> {
            succeed(vault.register(TestingWeb.encoded(id), service, 1, ""));
            succeed(vault.http("DELETE", "instances/" + TestingWeb.encoded(id), ""));
        });
        Function<Client, String> withdrawn = client -> succeed(client.thrift(
                        "findWithdrawn",
                        context -> new Discovery.findWithdrawn_args(
                                new WithdrawnQuery(List.copyOf(services.keySet())).setContext(context)),
                        Discovery.findWithdrawn_result::new))
                .text();

        assertThat(withdrawn.apply(vault)).contains(services.keySet());

        assertThat(withdrawn.apply(allowed("read namespace=vault name=web")))
                .contains("web/gone:1")
                .doesNotContain("payroll");

        // A caller asks with the new field, because it must stop calling a host that it has found by a tag.
        WithdrawnQuery ofCaller = new WithdrawnQuery(List.copyOf(services.keySet())).setIgnoreChecks(false);
        assertThat(succeed(allowed("read namespace=vault name=web")
                                .thrift(
                                        "findWithdrawn",
                                        context -> new Discovery.findWithdrawn_args(ofCaller.setContext(context)),
                                        Discovery.findWithdrawn_result::new))
                        .text())
                .contains(services.keySet());
    }

    @Test
    void consulsWildcardIsRefusedIfTheCallerCanReadSeveralNamespaces() {
        Reply refused = in("*", shop.full()).consul("GET", "catalog/services", "");

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.text()).contains("ns", "name one");
        assertThat(in("*", shop.full()).consul("GET", "agent/members", "").status())
                .isEqualTo(200);
    }
}
