// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.KeptConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.testsupport.Timeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The descriptions, cached selections and routes of a release still select the same hosts. */
@ParameterizedClass
@MethodSource("releases")
@Tag("extended")
final class ReleasedSelectionsTest {

    private final Path fixture;

    ReleasedSelectionsTest(String release) {
        fixture = Released.file(release + "/selections");
    }

    static Stream<String> releases() {
        return Released.since("01d94ea4");
    }

    @Test
    void clientCacheSelectsHostsWhileTheRegistryIsDown(@TempDir Path folder) throws Exception {
        Path cache = Files.copy(fixture.resolve("client-cache.bin"), folder.resolve("cache"));
        SparqlSelector cheapest = SparqlSelector.read(fixture.resolve("cheapest.rq"))
                .with("days", 2)
                .withTurtle("currency", ":EUR");
        Reasoning fast = Reasoning.rules(fixture.resolve("fast.rules")).withTags();
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            RegistryClientConfig config = TestClients.config()
                    .withRegistries("127.0.0.1:" + notListening.getLocalPort())
                    .withKept(KeptConfig.defaults().withFile(cache));
            try (RegistryClient client = RegistryClient.connect(config);
                    SemanticCopy rdfs = SemanticCopy.of(client, Reasoning.rdfs().withTags());
                    SemanticCopy rules = SemanticCopy.of(client, fast);
                    Caller byQuery = Caller.of(rdfs, cheapest);
                    Caller byRule = Caller.of(rules, MatchQuery.parse("fast-payment"))) {
                for (Caller caller : List.of(byQuery, byRule)) {
                    String called = caller.call(
                            Timeouts.PATIENCE,
                            Idempotency.IDEMPOTENT,
                            host -> host.address().toString());
                    assertThat(called).isEqualTo("192.0.2.70:8080");
                }
                boolean hasRows =
                        Released.since("0d03402c").anyMatch(release -> fixture.endsWith(release + "/selections"));
                Optional<String> provider = byQuery.call(
                        Timeouts.PATIENCE,
                        Idempotency.IDEMPOTENT,
                        host -> host.row().text("provider"));
                assertThat(provider)
                        .isEqualTo(hasRows ? Optional.of("https://shop.example/ns#acme-pay") : Optional.empty());
            }
        }
    }

    @Test
    void snapshotRestoresADescription(@TempDir Path data) {
        try (TestingNode node = TestingNode.start(data, Map.of("node.drain", "0s"))) {
            succeed(node, "snapshot", "restore", file("snapshot.zip"));

            assertThat(succeed(
                            node, "discover", "--sparql", file("cheapest.rq"), "--bind=days=2", "--bind=currency=:EUR"))
                    .contains("192.0.2.70:8080");
        }
    }

    @Test
    void routesSelectByTheRecordedTags(@TempDir Path data) throws IOException {
        HttpServer backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        backend.start();
        try (TestingNode node = TestingNode.start(data, Map.of("node.drain", "0s"))) {
            succeed(node, "ontology", "put", file("shop.ttl"));
            succeed(node, "ontology", "put", file("methods.ttl"));
            String address = "--address=127.0.0.1:" + backend.getAddress().getPort();
            for (String id : List.of("acme", "acme-slow")) {
                succeed(
                        node,
                        "register",
                        "--name=" + id,
                        "--id=" + id,
                        address,
                        "--tags-file=" + file(id + ".tags"),
                        "--persistent");
            }
            assertThatRoutesCallOnly("acme", node);
        } finally {
            backend.stop(0);
        }
    }

    private void assertThatRoutesCallOnly(String instance, TestingNode node) {
        TestingRun router = new TestingRun();
        CompletableFuture<Outcome> outcome = CompletableFuture.supplyAsync(
                () -> router.run(
                        "route",
                        "--registry=" + node.address(),
                        "--listen=127.0.0.1:0",
                        "--routes=" + file("routes.yaml")),
                task -> new Thread(task).start());
        try {
            await().until(() -> router.out().endsWith("\n") || outcome.isDone());
            assertThat(router.out()).as(router.err()).startsWith("ready http=");
            String address = router.out().replaceFirst("(?s)ready http=(\\S+).*", "$1");
            HttpClient http =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
            for (String path : List.of("/pay", "/fast")) {
                HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + path))
                        .build();
                await().until(() ->
                        http.send(request, BodyHandlers.discarding()).statusCode() == 204);
                for (int call = 0; call < 10; call++) {
                    assertThat(http.sendAsync(request, BodyHandlers.discarding())
                                    .join()
                                    .headers()
                                    .firstValue("Tagbahn-Instance"))
                            .contains(instance);
                }
            }
        } finally {
            router.stop().raise();
        }
        assertThat(outcome.join().exitCode()).isZero();
    }

    private String file(String name) {
        return fixture.resolve(name).toString();
    }

    private static String succeed(TestingNode node, String... args) {
        Outcome outcome = TestingRun.at(node, args);
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        return outcome.out();
    }
}
