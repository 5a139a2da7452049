// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.router.http.ProxyFixture.instance;
import static io.tagbahn.router.http.ProxyFixture.plain;
import static io.tagbahn.router.http.ProxyFixture.raw;
import static io.tagbahn.router.http.ProxyFixture.request;
import static io.tagbahn.router.http.ProxyFixture.saying;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.Registration;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceName;
import io.tagbahn.router.RateLimit;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.router.Targets;
import io.tagbahn.router.routes.Route;
import io.tagbahn.semantics.RdfFormat;
import io.vertx.core.MultiMap;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a request finds its target, and what the router records about it. */
final class RoutingTest {

    private static final String OBRAS = "http://example.org/obras#";

    private static ProxyFixture fixture;

    @BeforeAll
    static void start(@TempDir Path folder) {
        fixture = new ProxyFixture(folder);
        fixture.registry.ontologies().put(OntologyFile.taxonomy(new Iri("https://shop.example/ns"), """
                ontology: https://shop.example/ns
                prefix: shop
                concepts:
                  payment: {}
                  card-payment: {is-a: payment, services: [cards]}
                """.getBytes(
                        StandardCharsets.UTF_8)));
        fixture.backend("cards", saying("cards"), "eu");
        fixture.backend("orders", saying("orders"));
        fixture.backend("echo", ProxyFixture::echo);
    }

    @AfterEach
    void closeRouters() {
        fixture.closeRouters();
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    private static String get(Router router, String target, String... headers) throws IOException {
        return raw(
                router,
                "GET " + target + " HTTP/1.1\r\nConnection: close\r\n" + String.join("\r\n", headers) + "\r\n\r\n");
    }

    @Test
    void rulesComeFirstThenNamedTargetsThenTheDefault() throws IOException {
        Path routes = fixture.routes("""
                routes:
                  - match: {host: shop.example, prefix: /pay}
                    to: {concept: payment}
                    strip-prefix: true
                  - match: {host: "*.eu.example"}
                    to: {tag: eu}
                """);
        Router router = fixture.router(
                RouterConfig.defaults(), plain().withRoutes(routes).withDefaultTarget(Targets.service("orders")));

        assertThat(get(router, "/pay/charge?a=%20b", "Host: Shop.Example:80", "Tagbahn-Service: echo"))
                .contains("Tagbahn-Instance: cards")
                .endsWith("cards /charge?a=%20b");
        assertThat(get(router, "/%70ay", "Host: shop.example")).endsWith("cards /");
        assertThat(get(router, "/payroll", "Host: shop.example")).endsWith("orders /payroll");
        assertThat(get(router, "/x", "Host: www.eu.example")).endsWith("cards /x");
        assertThat(get(router, "/x", "Host: a", "Tagbahn-Service: cards")).endsWith("cards /x");
        assertThat(get(router, "/x", "Host: a", "Tagbahn-Concept: shop:payment"))
                .endsWith("cards /x");
        assertThat(get(router, "/x", "Host: cards.service.tagbahn:3000")).endsWith("cards /x");
        assertThat(get(router, "/x", "Host: payment.concept.tagbahn")).endsWith("cards /x");
        assertThat(get(router, "http://cards.service.tagbahn/x", "Host: a")).endsWith("cards /x");
        assertThat(get(router, "/x", "Host: nobody.service.tagbahn")).startsWith("HTTP/1.1 503");
        assertThat(get(router, "/x", "Host: paymnet.concept.tagbahn"))
                .startsWith("HTTP/1.1 503")
                .contains("paymnet");
        assertThat(get(router, "/x", "Host: a", "Tagbahn-Concept: a b")).startsWith("HTTP/1.1 400");
    }

    @Test
    void otherSpellingsOfAPathDoNotEvadeItsRule() throws IOException {
        Router router = fixture.router("""
                routes:
                  - {match: {prefix: /shop/admin}, to: {service: cards}}
                  - {match: {prefix: /caf%C3%A9}, to: {service: cards}, strip-prefix: true}
                  - {to: {service: orders}}
                """);

        for (String path : List.of(
                "//shop/admin", "/shop//admin", "/shop%2fadmin", "/shop\\admin", "/shop;a=1/admin", "/shop/admin;a")) {
            assertThat(get(router, path, "Host: a")).as(path).startsWith("HTTP/1.1 400");
        }
        assertThat(get(router, "/shop/admin//a%2Fb;c", "Host: a")).endsWith("cards /shop/admin//a%2Fb;c");
        assertThat(get(router, "/shop//a%2Fb;c", "Host: a")).endsWith("orders /shop//a%2Fb;c");
        assertThat(get(router, "/caf%c3%a9/x", "Host: a")).endsWith("cards /x");
    }

    @Test
    void ingressIgnoresNamedTargets() {
        Router router = fixture.router(RouterConfig.defaults(), plain(), plain().ingressOn(ProxyFixture.ANY_PORT));

        HttpResponse<String> response = fixture.sendAsync(
                        request(router.address("ingress"), "/").header("Tagbahn-Service", "cards"))
                .join();

        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.body()).contains("no route matches");
        assertThat(fixture.call(router, "cards", "GET", "").statusCode()).isEqualTo(200);
        assertThat(HttpConfig.on(new InetSocketAddress(0)).anyTarget()).isFalse();
    }

    @Test
    void ingressNamesNoInstance() throws IOException {
        int port = fixture.serve(request -> request.response()
                .setStatusCode(302)
                .putHeader("Tagbahn-Instance", "stock/10.0.0.9:80")
                .putHeader("Content-Location", "https://cdn.shop.example/a")
                .putHeader(
                        "Location", "http://127.0.0.1:" + request.localAddress().port() + "//next?a=1")
                .end());
        fixture.register(ProxyFixture.instance("moved", port));

        HttpConfig config = plain().withRoutes(fixture.routes("""
                routes:
                  - {match: {prefix: /moved}, to: {service: moved}, strip-prefix: true}
                """));
        Router router = fixture.router(RouterConfig.defaults(), config, config.ingressOn(ProxyFixture.ANY_PORT));
        InetSocketAddress ingress = router.address("ingress");

        HttpResponse<String> moved =
                fixture.sendAsync(request(ingress, "/moved")).join();
        assertThat(moved.headers().map().toString()).doesNotContain("127.0.0.1", "10.0.0.9");
        assertThat(moved.headers().firstValue("Location")).hasValue("/moved/next?a=1");
        assertThat(moved.headers().firstValue("Content-Location")).hasValue("https://cdn.shop.example/a");
        assertThat(fixture.get(router, "/moved").headers().firstValue("Tagbahn-Instance"))
                .isPresent();
    }

    /** A test cannot listen on the default port of a scheme. */
    @ParameterizedTest
    @CsvSource({"pay.example, /pay?a=1, true", "pay.example, /login, false", "10.0.0.9, /login, true"})
    void ingressKeepsARedirectToASiteIfItLeavesTheRoute(String host, String path, boolean isHidden) {
        Instance instance = Instance.of(new ServiceName("pay"), HostPort.parse(host + ":443"));
        Route any = Route.to(CallTarget.named("pay"));
        Route route =
                new Route("", "/pay", any.destination(), false, Optional.empty(), false, Optional.empty(), any.rows());
        MultiMap headers = MultiMap.caseInsensitiveMultiMap().set("Location", "https://" + host + path);

        ProxyHeaders.hideOwnAddress(headers, "Location", instance, route);

        assertThat(headers.get("Location")).isEqualTo(isHidden ? path : "https://" + host + path);
    }

    @Test
    void errorsOfTheIngressDoNotQuoteTheTarget() throws IOException {
        HttpConfig config = plain().withRoutes(fixture.routes("routes: [{to: {service: db.internal}, timeout: 50ms}]"));
        Router router = fixture.router(RouterConfig.defaults(), config, config.ingressOn(ProxyFixture.ANY_PORT));

        assertThat(fixture.get(router, "/").body()).contains("db.internal");
        for (String type : List.of("text/plain", "application/grpc")) {
            HttpResponse<String> refused = fixture.sendAsync(
                            request(router.address("ingress"), "/").header("Content-Type", type))
                    .join();
            assertThat(refused.headers().map() + refused.body())
                    .doesNotContain("db.internal")
                    .contains("no instance can take");
        }
    }

    @Test
    void statementReachesTheBookAndFilmServicesOfTheCaseStudy() throws IOException {
        try (InputStream obras = RdfFormat.class.getResourceAsStream("/io/tagbahn/casestudy/obras.ttl")) {
            fixture.registry
                    .ontologies()
                    .put(new OntologyFile(new Iri("http://example.org/obras"), RdfFormat.TURTLE, obras.readAllBytes()));
        }
        String horror = "<" + OBRAS + "%s> <" + OBRAS + "temUmGenero> <" + OBRAS + "Terror>";
        fixture.backend("books", saying("books"), horror.replace("%s", "Livro"));
        fixture.backend("films", saying("films"), horror.replace("%s", "Filme"));
        fixture.backend("paintings", saying("paintings"), "<" + OBRAS + "Obra> a <" + OBRAS + "Pintura>");
        Router router = fixture.router("routes:\n  - to: {statement: '" + horror.replace("%s", "Obra") + "'}");

        Set<String> seen = new HashSet<>();
        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            seen.add(fixture.get(router, "/").body());
            return seen.size() >= 2;
        });

        assertThat(seen).containsExactlyInAnyOrder("books /", "films /");
    }

    @Test
    void queryPrefersAndExcludes() throws IOException {
        fixture.backend("stock", saying("plain"), "v2");
        fixture.backend("stock", saying("fast"), "v2", "ssd");
        fixture.backend("stock", saying("old"), "v2", "ssd", "deprecated");
        Router router = fixture.router("routes: [{to: {query: {all: [stock, v2], not: deprecated, prefer: [ssd]}}}]");

        for (int i = 0; i < 8; i++) {
            assertThat(fixture.get(router, "/").body()).isEqualTo("fast /");
        }
    }

    @Test
    void queryRankedByRelevanceUsesTheHighestScore() throws IOException {
        fixture.backend("depot", saying("one"), "cooled");
        fixture.backend("depot", saying("both"), "cooled", "guarded");
        Router router = fixture.router("routes: [{to: {query: {any: [cooled, guarded], mode: any, rank: relevance}}}]");

        for (int i = 0; i < 8; i++) {
            assertThat(fixture.get(router, "/").body()).isEqualTo("both /");
        }
    }

    @Test
    void changedFileIsReloadedUnlessItIsBad() throws IOException {
        Router router = fixture.router("routes: [{to: {service: cards}}]");

        fixture.routes("routes: [{to: {servise: orders}}]");
        await().until(() -> fixture.metrics(router).contains("reload_failures_total 1"));
        assertThat(fixture.get(router, "/").body()).isEqualTo("cards /");

        fixture.routes("routes: [{to: {service: orders}}]");
        await().until(() -> fixture.get(router, "/").body().equals("orders /"));
    }

    @Test
    void instanceGetsForwardingHeadersAndNoHopByHopOnes() throws IOException {
        Router router = fixture.router("routes: [{match: {prefix: /e}, to: {service: echo}, strip-prefix: true}]");

        String response = get(
                router,
                "/e/x",
                "Host: shop.example",
                "Connection: X-Secret",
                "X-Secret: 1",
                "Keep-Alive: 5",
                "X-Forwarded-For: 192.0.2.1",
                "X-Forwarded-Proto: https",
                "Tagbahn-Service: cards",
                "traceparent: abc",
                "X-Kept: yes");

        assertThat(response.substring(response.indexOf("\r\n\r\n")))
                .contains("host: shop.example\n", "x-kept: yes\n", "traceparent: abc\n", "via: 1.1 tagbahn-")
                .contains("x-forwarded-for: 127.0.0.1\n", "x-forwarded-proto: http\n")
                .contains("x-forwarded-host: shop.example\n", "x-forwarded-prefix: /e\n")
                .doesNotContain("x-secret", "keep-alive", "connection", "tagbahn-service", "192.0.2.1");
    }

    @Test
    void trustedProxyKeepsItsHeadersAndItsClientsHaveTheirOwnRateLimits() throws IOException {
        Router router = fixture.router(RouterConfig.defaults().withRateLimit(new RateLimit(1, 0)), plain(true));
        String host = "Host: echo.service.tagbahn";

        // The proxy appends the client's address. What comes before it is the client's own claim.
        AtomicInteger claims = new AtomicInteger();
        await().until(() -> get(router, "/", host, "X-Forwarded-For: a" + claims.incrementAndGet() + ", 192.0.2.1")
                .startsWith("HTTP/1.1 429"));

        assertThat(get(router, "/", host, "X-Forwarded-For: 192.0.2.2", "X-Forwarded-Proto: https"))
                .contains("x-forwarded-for: 192.0.2.2, 127.0.0.1\n", "x-forwarded-proto: https\n");
    }

    @Test
    void instanceThatPointsAtTheRouterDoesNotLoop() {
        Router router = fixture.router(RouterConfig.defaults(), plain().withDefaultTarget(Targets.service("loop")));
        fixture.register(instance("loop", router.address("http").getPort()));

        await().until(() -> fixture.get(router, "/").statusCode() == 508);
    }

    @Test
    void lastInstanceIsNotCalledOnceItHasDeregistered() {
        Registration only = fixture.backend("brief", saying("brief"));
        fixture.register(
                instance("brief", fixture.serve(saying("other"))).withMetadata(Map.of("protocol", "tchannel")));
        Router router = fixture.router(RouterConfig.defaults(), plain());
        assertThat(fixture.call(router, "brief", "GET", "").body()).isEqualTo("brief /");

        only.deregister();

        // Shorter than the 30 s for which other callers distrust an empty list.
        await().atMost(Duration.ofSeconds(20))
                .until(() -> fixture.call(router, "brief", "GET", "").statusCode() == 503);
    }

    @Test
    void rateLimitAppliesToEachTarget() throws IOException {
        Router router = fixture.router("routes: [{match: {prefix: /slow}, to: {service: cards}, rate-limit: 1}]");

        HttpResponse<String> limited =
                await().until(() -> fixture.get(router, "/slow"), response -> response.statusCode() == 429);

        assertThat(limited.headers().firstValue("Retry-After")).contains("1");
        assertThat(fixture.call(router, "orders", "GET", "").statusCode()).isEqualTo(200);
    }

    @Test
    void requestAppearsInMetricsAccessLogAndTrace() throws IOException {
        String trace = "0af7651916cd43dd8448eb211c80319c";
        CompletableFuture<String> exported = new CompletableFuture<>();
        int collector = fixture.serve(request -> request.body().onSuccess(body -> {
            exported.complete(body.toString(StandardCharsets.ISO_8859_1));
            request.response().end();
        }));
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        Router router = fixture.router(
                RouterConfig.defaults()
                        .withAccessLog(log)
                        .withTracing(new RouterConfig.Tracing(
                                URI.create("http://127.0.0.1:" + collector + "/v1/traces"), 0)),
                plain());

        String response = get(
                router,
                "/a?secret=1",
                "Host: echo.service.tagbahn",
                "traceparent: 00-" + trace + "-b7ad6b7169203331-01");

        assertThat(response).contains("traceparent: 00-" + trace).doesNotContain("b7ad6b7169203331");
        assertThat(fixture.metrics(router))
                .contains("tagbahn_router_requests_total{protocol=\"http\",status=\"200\",target=\"echo\"} 1")
                .contains("tagbahn_router_instances{protocol=\"http\",target=\"echo\"} 1")
                .contains("tagbahn_router_requests_active 0");
        router.close();
        assertThat(log.toString(StandardCharsets.UTF_8))
                .hasLineCount(1)
                .contains("\"path\":\"/a\"", "\"target\":\"echo\"", "\"status\":\"200\"", "\"instance\":\"echo", trace);
        assertThat(exported).succeedsWithin(PATIENCE).asString().contains("GET echo", "tagbahn-router");
    }
}
