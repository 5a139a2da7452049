// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.FAST_PAYMENT;
import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.fact;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.provider;
import static io.tagbahn.client.TestShop.rules;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application with a cache file restarts while the registry is down. */
class RestartDuringOutageTest {

    private static final List<Function<RegistryClient, Caller>> CALLERS = List.of(
            client -> Caller.of(client, CallTarget.named("acme")),
            client -> Caller.of(client, new CallTarget.Meant(MatchQuery.parse(NS + "card"))),
            client -> Caller.of(
                    client,
                    new CallTarget.Queried(InstanceQuery.builder().all("acme").build())),
            client -> Caller.of(SemanticCopy.of(client, rules("").withTags()), FAST_PAYMENT),
            client -> Caller.of(
                    SemanticCopy.of(client, rules("").withTags()),
                    TestShop.selector("{ ?provider :settlementDays ?days } ORDER BY ?days LIMIT 1")));

    private static TcpProxy link;
    private static RegistryClientConfig config;

    @BeforeAll
    static void runOnceAndLoseTheRegistry(@TempDir Path folder) throws IOException {
        Node node = TestNodes.start(folder);
        link = new TcpProxy(node.address());
        config = TestClients.patient(link.address())
                .withKept(KeptConfig.defaults().withFile(folder.resolve("cache")));
        try (RegistryClient providers = RegistryClient.connect(TestClients.patient(node));
                RegistryClient client = RegistryClient.connect(config)) {
            providers.register(
                    "acme", "10.0.0.1:1", fact(":acme a :card"), fact(":acme :settlementDays 1"), NS + "card");
            providers.register("giro", "10.0.0.1:2", provider("giro", 5));
            assertEveryWayFindsItsHost(client);
        } finally {
            link.cut();
            node.kill();
        }
    }

    @AfterAll
    static void closeLink() throws IOException {
        link.close();
    }

    private static void assertEveryWayFindsItsHost(RegistryClient client) {
        for (Function<RegistryClient, Caller> way : CALLERS) {
            try (Caller caller = way.apply(client)) {
                int port = caller.call(
                        PATIENCE,
                        Idempotency.IDEMPOTENT,
                        host -> host.instance().port());
                assertThat(port).as("%s", caller).isEqualTo(1);
            }
        }
        assertThat(ports(SemanticIndex.over(client, List.of()).discover(NS + "card")))
                .containsExactly(1);
    }

    @Test
    void callersAndAnIndexUseTheHostsOfTheLastRun() {
        try (RegistryClient client = RegistryClient.connect(config)) {
            assertEveryWayFindsItsHost(client);
        }
    }

    @Test
    void inferredResultIsServedAsStaleAndOnlyForTheSameRules() {
        try (RegistryClient client = RegistryClient.connect(config)) {
            SemanticCopy same = SemanticCopy.of(client, rules("").withTags());
            SemanticCopy other =
                    SemanticCopy.of(client, rules("[(?a :p ?b) -> (?b :p ?a)]").withTags());

            assertThat(same.discover(FAST_PAYMENT).freshness().stale()).isTrue();
            assertThatThrownBy(() -> other.discover(FAST_PAYMENT)).isInstanceOf(RegistryException.class);
            assertThatThrownBy(() -> client.semanticDiscover(FAST_PAYMENT)).isInstanceOf(RegistryException.class);
        }
    }
}
