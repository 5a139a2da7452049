// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The files that the commands of a release read or wrote keep their meaning. */
@ParameterizedClass
@MethodSource("releases")
@SuppressWarnings("NullAway.Init") // start() sets the node
@Tag("extended")
final class ReleasedFilesTest {

    private static final Pattern ROUTER_READY = Pattern.compile("ready http=\\S+:(\\d+) admin=\\S+:(\\d+)\n");

    private final Path fixture;
    private TestingNode node;

    ReleasedFilesTest(String release) {
        fixture = Released.file(release);
    }

    static Stream<String> releases() {
        return Released.since("37a0be0");
    }

    @BeforeEach
    void start(@TempDir Path data) {
        node = TestingNode.start(data, Map.of("health.checks", "false", "node.drain", "0s"));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void snapshotRestoresWithoutLoss() throws IOException {
        assertThat(succeed("snapshot", "restore", file("snapshot.zip")).err())
                .contains("3 ontologies, 4 tokens, 2 status overrides and 3 persistent registrations");

        assertRecordedRegistrations();
    }

    @Test
    void taxonomyAndApplyFileKeepTheirMeaning() throws IOException {
        succeed("ontology", "put", file("taxonomy.yaml"));
        succeed("apply", "--file", file("services.yaml"));

        assertRecordedRegistrations();
        assertThat(succeed("apply", "--file", file("export.yaml"), "--prune").err())
                .contains("0 created, 0 updated, 0 deleted, 3 unchanged");
    }

    private void assertRecordedRegistrations() throws IOException {
        Released.assertSameExport(succeed("export").out(), Files.readString(fixture.resolve("export.yaml")));
        assertThat(succeed("discover", "--concept", "storage").out()).contains("192.0.2.10:5432", "[2001:db8::1]:6379");
        assertThat(succeed("discover", "--concept", "datastore").out())
                .contains("192.0.2.10:5432")
                .doesNotContain("6379");
        if (Files.readString(fixture.resolve("taxonomy.yaml")).contains("was:")) {
            assertThat(succeed("discover", "--concept", "key-value-store").out())
                    .as("the former name of cache")
                    .contains("[2001:db8::1]:6379")
                    .doesNotContain("5432");
        }
    }

    @Test
    void topologyIsStillPlanned() {
        Outcome plan = TestingRun.of("plan", file("topology.yaml"));

        assertThat(plan.out())
                .as(plan.err())
                .contains("shop/publication", "shop/auth", "shop/upload", "MONGO_HOST", "virginia-1", "london-1");
    }

    @Test
    void routesKeepTheirMeaningAndTheRouterItsMetrics() throws IOException {
        HttpServer backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Seen", exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        backend.start();
        String address = "127.0.0.1:" + backend.getAddress().getPort();
        Map.of("cards", "https://shop.example/ns#payment", "search", "ssd", "books", "paper")
                .forEach((name, tag) -> succeed(
                        "register", "--name", name, "--id", name, "--address", address, "--tag", tag, "--persistent"));
        TestingRun router = new TestingRun();
        CompletableFuture<Outcome> outcome = CompletableFuture.supplyAsync(
                () -> router.run(
                        "route",
                        "--registry=" + node.address(),
                        "--listen=127.0.0.1:0",
                        "--admin=127.0.0.1:0",
                        "--routes=" + file("routes.yaml")),
                task -> new Thread(task).start());
        try {
            await().until(() -> router.out().endsWith("\n") || outcome.isDone());
            assertThat(router.out()).as(router.err()).matches(ROUTER_READY);
            Matcher ports = ROUTER_READY.matcher(router.out());
            assertThat(ports.matches()).isTrue();

            assertThat(get(ports.group(1), "www.shop.example", "/pay/card"))
                    .containsIgnoringCase("Tagbahn-Instance: cards\r")
                    .containsIgnoringCase("Seen: /card\r");
            Map.of("/search", "search", "/books", "books", "/tagged", "search")
                    .forEach((path, instance) -> assertThat(get(ports.group(1), "localhost", path))
                            .containsIgnoringCase("Tagbahn-Instance: " + instance + "\r")
                            .containsIgnoringCase("Seen: " + path + "\r"));
            assertThat(get(ports.group(1), "localhost", "/pay")).contains(" 404 ");
            Released.assertNothingRemoved(
                    "router-metrics.txt", routerMetrics(get(ports.group(2), "localhost", "/metrics")));
        } finally {
            router.stop().raise();
            backend.stop(0);
        }
        assertThat(outcome.join().exitCode()).isZero();
    }

    /** Returns the name of each metric with the names of its labels. */
    private static SortedSet<String> routerMetrics(String response) {
        SortedSet<String> metrics = new TreeSet<>();
        response.lines()
                .filter(line -> line.startsWith("tagbahn_"))
                .forEach(line ->
                        metrics.add(line.substring(0, line.lastIndexOf(' ')).replaceAll("=\"[^\"]*\"", "")));
        return metrics;
    }

    private static String get(String port, String host, String path) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port))) {
            socket.setSoTimeout(60_000);
            String request = "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new AssertionError(path, e);
        }
    }

    private String file(String name) {
        return fixture.resolve(name).toString();
    }

    private Outcome succeed(String... args) {
        Outcome outcome = TestingRun.at(node, args);
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        return outcome;
    }
}
