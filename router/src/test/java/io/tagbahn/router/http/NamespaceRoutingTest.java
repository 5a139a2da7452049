// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.Registration;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NotFound;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A router in the namespace {@code preview}, which falls back to {@code staging}. */
@Tag("extended")
final class NamespaceRoutingTest {

    private static ProxyFixture fixture;
    private static Router router;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        fixture = new ProxyFixture(folder);
        create("prod");
        create("staging");
        create("preview", "staging");
        Stream.of("default", "prod", "preview").forEach(namespace -> backend(namespace, "orders"));
        backend("staging", "cards");
        Path routes = fixture.routes("""
                routes:
                  - {match: {prefix: /prod}, to: {service: orders, namespace: prod}}
                  - {match: {prefix: /missing}, to: {service: orders, namespace: missing}}
                """);
        router = Router.start(
                fixture.registry.inNamespace("preview"),
                RouterConfig.defaults(),
                List.of(HttpListener.factory(ProxyFixture.plain().withRoutes(routes))));
        assertThat(router.awaitReady(PATIENCE)).isTrue();
    }

    @AfterAll
    static void stop() {
        router.close();
        fixture.close();
    }

    private static void create(String name, String... fallback) {
        fixture.registry
                .namespaces()
                .put(new NamespaceInfo(
                        new Namespace(name),
                        Stream.of(fallback).map(Namespace::new).toList()));
    }

    /** Starts an instance that responds with its namespace. Its id is the same in every namespace. */
    private static Registration backend(String namespace, String service) {
        int port = fixture.serve(request -> request.response().end(namespace));
        return fixture.registry
                .inNamespace(namespace)
                .register(ProxyFixture.instance(service, port).withId(new InstanceId(service)), List.of());
    }

    private static String get(String target, String... headers) throws IOException {
        return ProxyFixture.raw(
                router,
                "GET " + target + " HTTP/1.1\r\nConnection: close\r\n" + String.join("\r\n", headers) + "\r\n\r\n");
    }

    @Test
    void onlyARuleChoosesAnotherNamespace() throws IOException {
        assertThat(get("/prod", "Host: a")).endsWith("prod");
        assertThat(get("/?ns=prod", "Host: a", "Tagbahn-Service: orders", "Tagbahn-Namespace: prod"))
                .endsWith("preview");
        assertThat(get("/", "Host: orders.service.prod.ns.tagbahn")).startsWith("HTTP/1.1 404");
        assertThat(get("/", "Host: a", "Tagbahn-Service: orders in namespace prod"))
                .startsWith("HTTP/1.1 503");
        assertThat(get("/", "Host: a", "Tagbahn-Service: \u0001prod\u0001orders"))
                .startsWith("HTTP/1.1 400");
    }

    @Test
    void ruleWithAnUnknownNamespaceSaysSo() throws IOException {
        assertThat(get("/missing", "Host: a")).startsWith("HTTP/1.1 503").contains("the namespace does not exist");
    }

    @Test
    void routerInAnUnknownNamespaceDoesNotStart() {
        try (Router lost = Router.start(fixture.registry.inNamespace("stagin"), RouterConfig.defaults(), List.of())) {
            assertThatThrownBy(() -> lost.awaitReady(PATIENCE))
                    .isInstanceOf(NotFound.class)
                    .hasMessageContaining("did you mean 'staging'");
        }
    }

    @Test
    void movesToTheFallbackAndBackWithoutAFailedRequest() {
        callUntilServedBy("staging");
        Registration own = backend("preview", "cards");
        callUntilServedBy("preview");
        own.deregister();
        callUntilServedBy("staging");
    }

    private static void callUntilServedBy(String namespace) {
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        HttpResponse<String> response;
        do {
            response = fixture.call(router, "cards", "POST", "");
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        } while (!response.body().equals(namespace) && System.nanoTime() - deadlineNanos < 0);
        assertThat(response.body()).isEqualTo(namespace);
    }
}
