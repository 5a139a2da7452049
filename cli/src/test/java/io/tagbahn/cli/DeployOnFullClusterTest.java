// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a full cluster, each kind of provider replaces its instance, although a runaway takes all the room that is freed. */
@Tag("extended")
final class DeployOnFullClusterTest {

    @TempDir
    private Path folder;

    private String registry = "";
    private volatile int version;
    private int runaways;

    @Test
    void deploysLoseNoInstanceBeforeAndAfterANodeHasLeft() throws IOException {
        List<Node> nodes = new ArrayList<>(List.of(TestNodes.start(Map.of("limits.bytes", "128KiB"))));
        registry = nodes.get(0).advertised().toString();
        nodes.add(TestNodes.start(Map.of("limits.bytes", "128KiB", "cluster.seeds", registry)));
        nodes.add(TestNodes.start(Map.of("limits.bytes", "128KiB", "cluster.seeds", registry)));
        TestNodes.awaitReady(nodes);
        HttpServer kubernetes = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        kubernetes.createContext("/", this::respond);
        kubernetes.start();
        Files.writeString(folder.resolve("kubeconfig"), """
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                clusters: [{name: test, cluster: {server: 'http://127.0.0.1:%d'}}]
                users: [{name: test, user: {}}]
                """.formatted(
                        kubernetes.getAddress().getPort()));
        try (RegistryClient client =
                RegistryClient.connect(TestClients.patient(registry).withNamespace(new Namespace("shop")))) {
            importPod();
            Registration library = client.register(instance("library", version), List.of());
            CompletableFuture<Outcome> wrapper = wrap();
            for (int deploy = 0; deploy < 4; deploy++) {
                if (deploy == 2) {
                    nodes.get(2).close();
                }
                runAway(client);
                library.deregister();
                stop(wrapper);
                runAway(client);
                version = deploy + 1;

                library = client.register(instance("library", version), List.of());
                wrapper = wrap();
                importPod();
            }
            stop(wrapper);
        } finally {
            folder.resolve("stop-" + version).toFile().mkdir();
            kubernetes.stop(0);
        }
    }

    private static Instance instance(String service, int number) {
        return Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80"))
                .withId(new InstanceId(service + "-" + number));
    }

    private void runAway(RegistryClient client) {
        try {
            while (true) {
                client.advertise(new RegisterRequest(
                        instance("runaway", runaways++),
                        List.of(),
                        Optional.of(Duration.ofHours(1)),
                        RegisterMode.REPLACE,
                        OptionalLong.empty()));
            }
        } catch (Overloaded e) {
            assertThat(e).hasMessageContaining("the registry is full");
        }
    }

    private String discover(String service) {
        return TestingRun.of("discover", "--registry", registry, "--namespace=shop", "--json", service)
                .out();
    }

    private CompletableFuture<Outcome> wrap() {
        String id = "wrapped-" + version;
        List<String> line = new ArrayList<>(List.of("register", "--registry", registry, "--namespace=shop"));
        line.addAll(
                List.of("--name=wrapped", "--id=" + id, "--address=10.0.0.2:80", "--drain=0s", "--", "/bin/sh", "-c"));
        line.add("until [ -e \"$0\" ]; do sleep 0.1; done");
        line.add(folder.resolve("stop-" + version).toString());
        CompletableFuture<Outcome> ended = CompletableFuture.supplyAsync(
                () -> TestingRun.of(line.toArray(String[]::new)), task -> new Thread(task).start());
        await().until(() -> ended.isDone() || discover("wrapped").contains(id));
        assertThat(ended).isNotDone();
        return ended;
    }

    private void stop(CompletableFuture<Outcome> wrapper) throws IOException {
        Files.createDirectory(folder.resolve("stop-" + version));
        assertThat(wrapper.join().exitCode()).as(wrapper.join().err()).isZero();
    }

    private void importPod() {
        Outcome outcome = TestingRun.of(
                "import",
                "--registry=" + registry,
                "--from=kubernetes",
                "--kubeconfig=" + folder.resolve("kubeconfig"),
                "--source-namespace=shop");
        assertThat(discover("cards")).as(outcome.err()).contains("192.0.2." + (1 + version));
    }

    private void respond(HttpExchange exchange) throws IOException {
        exchange.sendResponseHeaders(200, 0);
        if (exchange.getRequestURI().getQuery().contains("watch=true")) {
            exchange.getResponseBody().flush();
            return;
        }
        String item = exchange.getRequestURI().getPath().endsWith("services") ? """
                {'metadata': {'namespace': 'shop', 'name': 'cards'}, 'spec': {'ports': [{'name': 'api'}]}}""" : """
                {'metadata': {'namespace': 'shop', 'name': 'a', 'labels': {'kubernetes.io/service-name': 'cards'}},
                 'addressType': 'IPv4', 'ports': [{'name': 'api', 'port': 8080}],
                 'endpoints': [{'addresses': ['192.0.2.%d']}]}""".formatted(1 + version);
        String list = "{'metadata': {'resourceVersion': '1'}, 'items': [" + item + "]}";
        try (exchange) {
            exchange.getResponseBody().write(list.replace('\'', '"').getBytes(UTF_8));
        }
    }
}
