// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.semantics.Description;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.testsupport.LoggedWarnings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new routes file has a selection without hosts, while the registry marks its results as incomplete. */
final class DegradedReloadTest {

    private static final String ROUTES = """
            routes:
              - {match: {prefix: /pay}, to: {sparql: fee.rq, bind: {max: 5}}}
            """;

    /** The rules need a copy of their own, whose first listing is certain to be marked. */
    private static final String MORE_ROUTES = ROUTES + """
              - {match: {prefix: /free}, to: {sparql: fee.rq, bind: {max: 0}, reasoner: own.rules}}
              - {match: {prefix: /any}, to: {sparql: fee.rq, from-request: {max: number}}}
            """;

    private final Path folder;
    private final ProxyFixture fixture;

    DegradedReloadTest(@TempDir Path folder) {
        this.folder = folder;
        this.fixture = new ProxyFixture(folder);
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private Router startRouter(RegistryClient registry) throws IOException {
        Files.writeString(
                folder.resolve("fee.rq"), "SELECT ?provider { ?provider <urn:fee> ?fee FILTER (?fee <= ?max) }");
        Files.writeString(folder.resolve("own.rules"), "[(?provider <urn:price> ?fee) -> (?provider <urn:fee> ?fee)]");
        registry.registerPersistent(
                ProxyFixture.instance("acme", fixture.serve(ProxyFixture.saying("acme"))),
                Description.read("facts.ttl", "<urn:acme> a <urn:payment> ; <urn:fee> 3 .".getBytes(UTF_8))
                        .tags());
        Router router = Router.start(
                registry,
                RouterConfig.defaults(),
                List.of(HttpListener.factory(ProxyFixture.plain().withRoutes(fixture.routes(ROUTES)))));
        assertThat(router.awaitReady(PATIENCE)).isTrue();
        return router;
    }

    private static void awaitIncomplete(RegistryClient registry) {
        await().ignoreExceptions()
                .until(() -> registry.inventory().services(ServicesQuery.ALL).mayBeIncomplete());
    }

    @Tag("extended")
    @Test
    void survivorOfTwoNodesDoesNotHoldUpTheReload() throws IOException {
        try (RegistryCluster cluster = RegistryCluster.start(folder.resolve("cluster"), 2);
                RegistryClient registry = TestClients.connect(TestNodes.address(cluster.node(0)));
                Router router = startRouter(registry)) {
            await().untilAsserted(() -> assertThat(registry.status().voters()).hasSize(2));
            cluster.kill(1);
            await().until(() -> !registry.status().hasMajority().orElseThrow());
            awaitIncomplete(registry);

            fixture.routes(MORE_ROUTES);

            await().until(() -> fixture.get(router, "/any?max=3").body().startsWith("acme"));
            assertThat(fixture.get(router, "/free").statusCode()).isEqualTo(503);
        }
    }

    @Tag("slow")
    @Test
    void recoveringRegistryHoldsUpTheReloadWithAWarning() throws IOException {
        try (RegistryCluster cluster =
                        RegistryCluster.start(folder.resolve("cluster"), 1, Map.of("lease.default", "5m"));
                RegistryClient registry = TestClients.connect(cluster.addresses());
                Router router = startRouter(registry);
                LoggedWarnings warnings = new LoggedWarnings("io.tagbahn.router")) {
            registry.register(ProxyFixture.instance("leased", 1), List.of());
            cluster.crashAndRestart(List.of(0));
            awaitIncomplete(registry);

            fixture.routes(MORE_ROUTES);

            await().until(() ->
                    !warnings.containing("still keeping the old routes").isEmpty());
            assertThat(fixture.get(router, "/free").statusCode()).isEqualTo(404);
        }
    }
}
