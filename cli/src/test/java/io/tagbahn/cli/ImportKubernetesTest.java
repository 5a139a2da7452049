// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code import --from kubernetes} from a scripted API server. Each run is a new importer, which remembers nothing. */
@Tag("extended")
final class ImportKubernetesTest {

    private static final String GOOD =
            "'tagbahn.io/tags': 'v2', 'tagbahn.io/port': 'api', 'tagbahn.io/metadata': 'team=payments'";

    private final TestingNode node;
    private final HttpServer server;
    private final Path kubeconfig;

    private volatile String annotations = GOOD;
    private volatile String endpoints = ready("192.0.2.1", "192.0.2.2");

    ImportKubernetesTest(@TempDir Path folder) throws IOException {
        node = TestingNode.start(folder.resolve("data"));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        kubeconfig = Files.writeString(
                folder.resolve("kubeconfig"), """
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                clusters: [{name: test, cluster: {server: 'http://127.0.0.1:%d'}}]
                users: [{name: test, user: {}}]
                """.formatted(server.getAddress().getPort()));
        server.createContext("/", this::respond);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        node.close();
    }

    private static String ready(String... addresses) {
        return Stream.of(addresses)
                .map(address -> "{'addresses': ['" + address + "']}")
                .collect(Collectors.joining(","));
    }

    private void respond(HttpExchange exchange) throws IOException {
        exchange.sendResponseHeaders(200, 0);
        if (exchange.getRequestURI().getQuery().contains("watch=true")) {
            exchange.getResponseBody().flush();
            return;
        }
        String path = exchange.getRequestURI().getPath();
        String item = path.endsWith("services") ? """
                {'metadata': {'namespace': 'shop', 'name': 'cards', 'annotations': {%s}},
                 'spec': {'ports': [{'name': 'admin'}, {'name': 'api'}]}}""".formatted(annotations) : """
                {'metadata': {'namespace': 'shop', 'name': 'a', 'labels': {'kubernetes.io/service-name': 'cards'}},
                 'addressType': 'IPv4', 'ports': [{'name': 'admin', 'port': 9090}, {'name': 'api', 'port': 8080}],
                 'endpoints': [%s]}""".formatted(endpoints);
        String list =
                "{'metadata': {'resourceVersion': '1'}, 'items': [" + (path.contains("/shop/") ? item : "") + "]}";
        try (exchange) {
            exchange.getResponseBody().write(list.replace('\'', '"').getBytes(UTF_8));
        }
    }

    private Outcome importOnce() {
        return TestingRun.at(
                node, "import", "--from=kubernetes", "--kubeconfig=" + kubeconfig, "--source-namespace=shop");
    }

    private String discover(String tag) {
        return TestingRun.at(node, "discover", "--namespace=shop", "--json", tag)
                .out();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'tagbahn.io/tags': 'v2', 'tagbahn.io/port': 'apu'",
                "'tagbahn.io/tags': '<v2'",
                "'tagbahn.io/ignore': 'no'",
                "'tagbahn.io/tag': 'v2', 'tagbahn.io/prot': 'api'"
            })
    void podsOfAServiceWithAMistypedAnnotationKeepTheirSettings(String mistyped) {
        assertThat(importOnce().exitCode()).isZero();
        annotations = mistyped;

        Outcome unchanged = importOnce();

        assertThat(unchanged.out()).isEmpty();
        assertThat(unchanged.err()).contains("Service shop/cards", "last good settings", "2 unchanged");
        assertThat(unchanged.exitCode()).isEqualTo(2);

        endpoints = ready("192.0.2.3") + ", {'addresses': ['192.0.2.2'], 'conditions': {'ready': false}}";
        importOnce();
        assertThat(discover("v2"))
                .contains("cards/192.0.2.3:8080", "payments")
                .doesNotContain("192.0.2.1", "192.0.2.2");
    }

    @Test
    void validAnnotationsApplyBesideAnUnknownOneAndIgnoringDeletesTheCopies() {
        importOnce();
        annotations = GOOD.replace("v2", "v3") + ", 'tagbahn.io/owner': 'ann'";
        importOnce();
        assertThat(discover("v3")).contains("192.0.2.1");

        annotations = "'tagbahn.io/ignore': 'true'";
        assertThat(importOnce().err()).contains("2 deleted");
    }
}
