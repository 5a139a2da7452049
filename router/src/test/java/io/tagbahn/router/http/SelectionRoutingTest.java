// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.semantics.Description;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Routes whose instances the router selects with Jena. */
@Tag("extended")
final class SelectionRoutingTest {

    private static final String QUERY = """
            PREFIX : <https://shop.example/ns#>
            SELECT ?provider { ?provider a :payment ; :settlementDays ?d ; :fee ?fee FILTER (?d <= ?maxDays) }
            ORDER BY ?fee LIMIT 1
            """;
    private static final String RULES = """
            @prefix : <https://shop.example/ns#> .
            [fast: (?method :settlementDays ?days) le(?days, 2) -> (?method rdfs:subClassOf :fast-payment)]
            """;
    private static final String ROUTES = """
            routes:
              - match: {prefix: /cheapest}
                to: {sparql: cheapest.rq, bind: {maxDays: 5}}
              - match: {prefix: /fast}
                to: {concept: 'https://shop.example/ns#fast-payment', reasoner: fast.rules}
            """;

    @TempDir
    private Path folder;

    private ProxyFixture fixture;
    private Registration giro;

    @BeforeEach
    void start() throws IOException {
        fixture = new ProxyFixture(folder);
        provide(fixture.registry, "acme", 1, 3);
        giro = provide(fixture.registry, "giro", 4, 2);
        provide(fixture.registry, "slow", 9, 1);
        write("cheapest.rq", QUERY);
        write("fast.rules", RULES);
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private static Description describe(String name, int days, int fee) {
        String facts = "@prefix : <https://shop.example/ns#> . :%s a :payment ; :settlementDays %d ; :fee %d ."
                .formatted(name, days, fee);
        return Description.read("facts.ttl", facts.getBytes(StandardCharsets.UTF_8));
    }

    private Registration provide(RegistryClient registry, String name, int days, int fee) {
        int port = fixture.serve(request -> request.response().end(name));
        return registry.register(
                ProxyFixture.instance(name, port), describe(name, days, fee).tags());
    }

    /** Replaces a file at once, so that the router never counts an empty version as a failure. */
    private void write(String name, String text) throws IOException {
        Files.move(
                Files.writeString(folder.resolve("draft"), text), folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Sends requests until the new provider responds. The old one must respond to all the others. */
    private void awaitMove(Router router, String path, String from, String to) {
        await().pollInterval(Duration.ofMillis(5)).until(() -> {
            String provider = fixture.get(router, path).body();
            assertThat(provider).isIn(from, to);
            return provider.equals(to);
        });
    }

    private void awaitMetric(Router router, String sample) {
        await().untilAsserted(() -> assertThat(fixture.metrics(router)).contains("tagbahn_router_" + sample));
    }

    @Test
    void routesSelectByAQueryOrByRulesAndFailOver() throws IOException {
        Router router = fixture.router(ROUTES);

        assertThat(fixture.get(router, "/fast").body()).isEqualTo("acme");
        assertThat(fixture.get(router, "/cheapest?maxDays=9").body()).isEqualTo("giro");
        assertThat(fixture.metrics(router)).contains("target=\"selection cheapest.rq with maxDays=… at /cheapest #");

        CompletableFuture<Void> left = CompletableFuture.runAsync(giro::close);
        awaitMove(router, "/cheapest", "giro", "acme");
        left.join();
    }

    @Test
    void requestsLeaveTheBestProviderWhenItsCertificateExpires() throws IOException {
        Instant expiry = Instant.now().plusSeconds(2);
        String until = "'%s'^^<http://www.w3.org/2001/XMLSchema#dateTime>".formatted(expiry);
        write(
                "cheapest.rq",
                QUERY.replace("LIMIT 1", "")
                        .replace("FILTER", "FILTER (?provider != :giro || NOW() < " + until + ") FILTER"));
        Router router = fixture.router(ROUTES);

        awaitMove(router, "/cheapest", "giro", "acme");

        assertThat(Instant.now()).isAfter(expiry);
    }

    @Test
    void lastInstanceGetsRequestsAfterItsLeaseHasExpired() throws IOException {
        Router router = fixture.router("""
                routes:
                  - match: {prefix: /cheapest}
                    to: {sparql: cheapest.rq, bind: {maxDays: 0}}
                  - to: {service: instant}
                """);
        Instance instant = ProxyFixture.instance(
                "instant", fixture.serve(request -> request.response().end("instant")));
        Consumer<Duration> register = lease -> fixture.registry.advertise(new RegisterRequest(
                instant,
                describe("instant", 0, 9).tags(),
                Optional.of(lease),
                RegisterMode.REPLACE,
                OptionalLong.empty()));
        register.accept(Duration.ofHours(1));
        List<String> paths = List.of("/cheapest", "/other");
        paths.forEach(
                path -> await().until(() -> fixture.get(router, path).body().equals("instant")));

        register.accept(Duration.ofSeconds(1));
        await().untilAsserted(() ->
                assertThatThrownBy(() -> fixture.registry.discover("instant")).isInstanceOf(NoPeersAvailable.class));

        await().during(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(paths)
                        .allMatch(path -> fixture.get(router, path).body().equals("instant")));
    }

    @Test
    void changedQueriesRulesAndValuesApplyOnEveryListenerWithoutALostRequest() throws IOException {
        HttpConfig config = ProxyFixture.plain().withRoutes(fixture.routes(ROUTES));
        Router router = fixture.router(RouterConfig.defaults(), config, config.ingressOn(ProxyFixture.ANY_PORT));

        write("fast.rules", RULES.replace("le(?days, 2)", "ge(?days, 9)"));
        awaitMove(router, "/fast", "acme", "slow");
        write("routes.yaml", ROUTES.replace("maxDays: 5", "maxDays: 9"));
        awaitMove(router, "/cheapest", "giro", "slow");
        awaitMetric(router, "targets 2");
        assertThat(fixture.metrics(router)).containsPattern("tagbahn_router_instances\\{.*at /cheapest #");
        write("cheapest.rq", "\uFEFF" + QUERY.replace("BY ?fee", "BY ?d ?fee").replace("\n", "\r\n"));
        awaitMove(router, "/cheapest", "slow", "acme");

        awaitMetric(router, "targets 2");
        assertThat(fixture.sendAsync(ProxyFixture.request(router.address("ingress"), "/cheapest"))
                        .join()
                        .body())
                .isEqualTo("acme");
        // The former selections are gone, but the copy that they shared with this one is not.
        provide(fixture.registry, "instant", 0, 9);
        awaitMove(router, "/cheapest", "acme", "instant");
    }

    @Test
    void badVersionLeavesTheOldRoutesActiveUntilItIsRepaired() throws IOException {
        Router router = fixture.router(ROUTES);

        write("fast.rules", "[broken");
        awaitMetric(router, "reload_failures_total 1");
        assertThat(fixture.get(router, "/fast").body()).isEqualTo("acme");

        // Only running this selection shows that it is bad.
        write("routes.yaml", "routes: [{to: {sparql: cheapest.rq, bind: {maxDays: 5}, namespace: missing}}]");
        awaitMetric(router, "reload_failures_total 2");
        write("routes.yaml", "routes: [{to: {sparql: later.rq, bind: {maxDays: 9}}}]");
        awaitMetric(router, "reload_failures_total 3");
        assertThat(fixture.get(router, "/cheapest").body()).isEqualTo("giro");
        assertThatThrownBy(() -> fixture.router(
                        RouterConfig.defaults(), ProxyFixture.plain().withRoutes(folder.resolve("routes.yaml"))))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContainingAll("routes.yaml:1: sparql: ", "later.rq");

        write("later.rq", QUERY);
        awaitMove(router, "/cheapest", "giro", "slow");
    }

    @Test
    void emptySelectionIsRejectedOnlyIfATermIsUnknown() throws IOException {
        Router router = fixture.router(ROUTES);

        write("cheapest.rq", QUERY.replace(":fee", ":fees"));
        await().until(() -> {
            assertThat(fixture.get(router, "/cheapest").body()).isEqualTo("giro");
            return fixture.metrics(router).contains("reload_failures_total 1");
        });

        write(
                "cheapest.rq",
                QUERY.replace("ORDER BY ?fee", "ORDER BY ?d ?fee")
                        .replace("FILTER", "OPTIONAL { ?provider :rebate [] } FILTER"));
        awaitMove(router, "/cheapest", "giro", "acme");

        write("cheapest.rq", QUERY.replace("?d <=", "?d + 100 <="));
        await().until(() -> fixture.get(router, "/cheapest").statusCode() == 503);
    }

    @Test
    void routeWithAMisspelledNegationIsRejectedAlsoIfRequestsBringItsValues() throws IOException {
        Router router = fixture.router(ROUTES);
        write("other.rq", QUERY.replace("FILTER", "MINUS { ?provider :setlementDays 4 } FILTER"));

        write("routes.yaml", "routes: [{to: {sparql: other.rq, from-request: {maxDays: number}}}]");

        awaitMetric(router, "reload_failures_total 1");
        assertThat(fixture.get(router, "/cheapest").body()).isEqualTo("giro");
    }

    @Test
    void duringAnOutageNewSelectionsWaitButOtherChangesApply() throws IOException {
        Router router = fixture.router(ROUTES);
        fixture.node.close();

        write("fast.rules", RULES.replace("2", "3"));
        awaitMetric(router, "targets 3");
        await().during(Duration.ofSeconds(1))
                .until(() -> fixture.get(router, "/fast").body().equals("acme"));

        write("fast.rules", RULES);
        write("routes.yaml", ROUTES.replace("/fast", "/quick"));
        await().until(() -> fixture.get(router, "/quick").body().equals("acme"));
    }
}
