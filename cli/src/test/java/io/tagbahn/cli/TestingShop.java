// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.command.AccessOptions;
import io.tagbahn.cli.command.RegistryOptions;
import io.tagbahn.client.CallConfig;
import io.tagbahn.client.LeaseConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A node that requires tokens, with the clients and routers of the teams that share its taxonomies. */
final class TestingShop implements AutoCloseable {

    private final Path folder;
    private final Map<String, String> settings = new HashMap<>();
    private final String root;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Deque<Runnable> closing = new ArrayDeque<>();
    private TestingNode node;

    TestingShop(Path folder, Map<String, String> more) {
        this.folder = folder;
        settings.putAll(Map.of("access.mode", "tokens", "http.listen", "127.0.0.1:0"));
        settings.putAll(more);
        root = TestingRun.of(
                        "token",
                        "bootstrap",
                        "--data-dir",
                        folder.resolve("node").toString())
                .out()
                .strip();
        node = TestingNode.start(folder.resolve("node"), settings);
        awaitReady(node);
    }

    TestingNode node() {
        return node;
    }

    String root() {
        return root;
    }

    void awaitReady(TestingNode at) {
        await().until(() -> run(at, root, "ontology list --json").exitCode() < 2);
    }

    void restart() {
        settings.put("node.listen", node.address());
        node.close();
        node = TestingNode.start(folder.resolve("node"), settings);
        awaitReady(node);
    }

    private static TestingRun as(TestingNode at, String token) {
        return new TestingRun().with(RegistryOptions.VARIABLE, at.address()).with(AccessOptions.TOKEN, token);
    }

    /** @param more arguments that contain spaces */
    static Outcome run(TestingNode at, String token, String command, String... more) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.addAll(List.of(more));
        return as(at, token).run(arguments.toArray(String[]::new));
    }

    Outcome succeed(String command, String... more) {
        Outcome outcome = run(node, root, command, more);
        assertThat(outcome.exitCode()).as("%s: %s", command, outcome).isZero();
        return outcome;
    }

    /** Uploads the taxonomy {@code https://NAME.example/ns}, whatever harm it does. */
    void put(String name, String concepts) throws IOException {
        String text = "ontology: https://" + name + ".example/ns\nprefix: " + name + "\nconcept-tags: true\nconcepts:\n"
                + concepts.indent(2);
        succeed(
                "ontology put --yes",
                Files.writeString(folder.resolve(name + ".yaml"), text).toString());
    }

    String token(String rule) {
        return succeed("token create --allow", rule).out().strip();
    }

    RegistryClient client(String token, Duration lease) {
        return client(node, token, lease);
    }

    RegistryClient client(TestingNode at, String token, Duration lease) {
        return client(at, token, lease, CallConfig.defaults());
    }

    RegistryClient client(TestingNode at, String token, Duration lease, CallConfig calls) {
        RegistryClient client = RegistryClient.connect(TestClients.config()
                .withCall(calls)
                .withRegistries(at.address())
                .withToken(token)
                .withLease(LeaseConfig.defaults().withDuration(lease)));
        closing.push(client::close);
        return client;
    }

    /** The URLs of a router's listeners. */
    record RouterUrls(String http, String admin) {}

    RouterUrls route(String token, String routes) throws IOException {
        Path file = Files.writeString(Files.createTempFile(folder, "routes", ".yaml"), routes);
        TestingRun run = as(node, token);
        CompletableFuture<Outcome> outcome = CompletableFuture.supplyAsync(
                () -> run.run("route", "--listen=127.0.0.1:0", "--admin=127.0.0.1:0", "--routes=" + file),
                task -> new Thread(task).start());
        closing.push(() -> {
            run.stop().raise();
            outcome.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        });
        await().until(() -> run.out().endsWith("\n") || outcome.isDone());
        assertThat(run.out()).as(run.err()).startsWith("ready");
        return new RouterUrls(
                run.out().replaceFirst("(?s).*http=(\\S+).*", "http://$1"),
                run.out().replaceFirst("(?s).*admin=(\\S+).*", "http://$1"));
    }

    /** Returns the status and the body. */
    String get(String url) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(url)), root);
    }

    /** Sends JSON to the node, and returns the status and the body. */
    String post(String path, String token, String json) throws IOException, InterruptedException {
        return send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + path))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json)),
                token);
    }

    /** Returns the status and the body. */
    String delete(String path, String token) throws IOException, InterruptedException {
        return send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + path))
                        .DELETE(),
                token);
    }

    private String send(HttpRequest.Builder request, String token) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                request.header("Authorization", "Bearer " + token)
                        .timeout(PATIENCE)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    @Override
    public void close() {
        closing.forEach(Runnable::run);
        node.close();
    }
}
