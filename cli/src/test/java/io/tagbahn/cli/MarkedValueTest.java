// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.KeptConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Binds a marked value through each interface, and looks for it in everything that leaves the process. */
@Tag("extended")
final class MarkedValueTest {

    private static final String MARK = "zq7marked";
    private static final String LITERAL = "\"" + MARK + "@shop.example\"";
    private static final String ADDRESS = "<mailto:" + MARK + "@shop.example>";
    private static final List<String> VALUES = List.of(LITERAL, ADDRESS, ":" + MARK);
    private static final String QUERY = """
            PREFIX : <https://shop.example/ns#>
            SELECT ?provider { ?provider :accepts ?currency ; :fee ?fee FILTER (!sameTerm(?fee, ?customer)) } ORDER BY ?fee LIMIT 1
            """;

    /** Everything that has left a process. */
    private final List<String> seen = new CopyOnWriteArrayList<>();

    private final Logger logger = Logger.getLogger("io.tagbahn");
    private final Handler logs = new Handler() {
        @Override
        public void publish(LogRecord line) {
            seen.add(new SimpleFormatter().format(line));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @TempDir
    private Path input;

    @TempDir
    private Path output;

    @BeforeEach
    void listen() {
        logger.setLevel(Level.ALL);
        logger.addHandler(logs);
    }

    @AfterEach
    void stopListening() {
        logger.removeHandler(logs);
        logger.setLevel(null);
    }

    @Test
    void valueStaysInItsProcess() throws Exception {
        Path query = Files.writeString(input.resolve("cheapest.rq"), QUERY);
        Path description = Files.writeString(
                input.resolve("acme.ttl"),
                "@prefix : <https://shop.example/ns#> . :acme a :card ; :accepts :EUR ; :fee 1 .");
        try (TestingNode node = TestingNode.start(output.resolve("node"), Map.of("http.listen", "127.0.0.1:0"));
                TestingRelay relay = new TestingRelay()) {
            Queue<String> requests = new ConcurrentLinkedQueue<>();
            relay.start(node.port(), requests::add);
            Outcome registered = TestingRun.at(
                    node,
                    "register",
                    "--once",
                    "--ttl=1h",
                    "--name=acme",
                    "--id=acme",
                    "--address=127.0.0.1:1",
                    "--description=" + description);
            assertThat(registered.exitCode()).as("%s", registered).isZero();

            bindInJava(relay.address(), SparqlSelector.read(query));
            bindOnTheCommandLine(relay.address(), query);
            bindInRoutes(relay.address());

            String callers = get("127.0.0.1:" + node.httpPort() + "/v1/callers");
            assertThat(callers).contains("--bind currency=:EUR --bind customer=…");
            get("127.0.0.1:" + node.httpPort() + "/metrics");
            Outcome refusal = TestingRun.at(node, "deregister", "acme", "--if-safe");
            assertThat(refusal.err()).contains("cheapest.rq");
            seen.addAll(
                    List.of(refusal.toString(), TestingRun.at(node, "callers").toString(), String.join("", requests)));
            assertThat(String.join("", requests)).contains("cheapest.rq");
        }
        try (Stream<Path> files = Files.walk(output)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                seen.add(file + ": " + Files.readString(file, ISO_8859_1));
            }
        }

        assertThat(output.resolve("cache")).isNotEmptyFile();
        assertThat(output.resolve("access.log")).isNotEmptyFile();
        assertThat(seen).filteredOn(text -> text.contains(MARK)).isEmpty();
    }

    private void bindInJava(String registry, SparqlSelector template) {
        Reasoning reasoning = Reasoning.rdfs().withTags();
        try (RegistryClient client = RegistryClient.connect(TestClients.patient(registry)
                        .withCaller("checkout")
                        .withKept(KeptConfig.defaults().withFile(output.resolve("cache"))));
                SemanticCopy copy = SemanticCopy.of(client, reasoning);
                Caller caller = Caller.of(copy, template)) {
            SemanticIndex index = SemanticIndex.over(client, reasoning);
            for (String value : VALUES) {
                SparqlSelector found = template.withTurtle("currency", ":EUR").withTurtle("customer", value);
                for (SparqlSelector selector :
                        List.of(found, found.withTurtle("currency", value), found.withTurtle("provider", value))) {
                    index.select(selector);
                    // The second use of a value is followed.
                    for (int use = 0; use < 2; use++) {
                        seen.add(String.valueOf(catchThrowable(
                                () -> caller.call(selector, Duration.ofMillis(300), Idempotency.IDEMPOTENT, host -> {
                                    throw new NotSent("refused");
                                }))));
                    }
                    copy.select(selector);
                    CompletableFuture<Object> listed = new CompletableFuture<>();
                    try (InstanceWatch watch = InstanceWatch.of(copy, selector, listed::complete)) {
                        await().until(listed::isDone);
                        seen.add(watch.toString());
                    }
                }
            }
            for (String function : List.of("REGEX(STR(?fee), ?customer)", "REPLACE(STR(?fee), ?customer, '') = ''")) {
                SparqlSelector failing = SparqlSelector.parse(QUERY.replace("!sameTerm(?fee, ?customer)", function))
                        .withTurtle("customer", "\"(" + MARK + "\"");
                seen.add(catchThrowable(() -> index.select(failing)).toString());
            }
            for (String invalid : List.of(MARK, "\"" + MARK + "\"^^<http://www.w3.org/2001/XMLSchema#integer>")) {
                seen.add(catchThrowable(() -> template.withTurtle("customer", invalid))
                        .toString());
            }
        }
    }

    private void bindOnTheCommandLine(String registry, Path query) {
        for (String value : VALUES) {
            // Its diagnostics go to the person who has typed the value.
            Outcome outcome = TestingRun.of(
                    "discover",
                    "--registry=" + registry,
                    "--sparql=" + query,
                    "--bind=currency=:EUR",
                    "--bind=customer=" + value);
            assertThat(outcome.out()).as("%s", outcome).contains("acme");
            seen.add(outcome.out());
        }
    }

    private void bindInRoutes(String registry) throws IOException, InterruptedException {
        Path routes = Files.writeString(input.resolve("routes.yaml"), """
                routes:
                  - {match: {prefix: /a}, to: {sparql: cheapest.rq, bind: {currency: ':EUR', customer: '%s'}}}
                  - {match: {prefix: /b}, to: {sparql: cheapest.rq, bind: {currency: '%2$s', customer: '%2$s'}}}
                """.formatted(LITERAL, ADDRESS));
        TestingRun run = new TestingRun();
        CompletableFuture<Outcome> outcome = CompletableFuture.supplyAsync(
                () -> run.run(
                        "route",
                        "--registry=" + registry,
                        "--listen=127.0.0.1:0",
                        "--admin=127.0.0.1:0",
                        "--routes=" + routes,
                        "--access-log=" + output.resolve("access.log")),
                task -> new Thread(task).start());
        try {
            await().until(() -> run.out().endsWith("\n") || outcome.isDone());
            assertThat(run.out()).as(run.err()).startsWith("ready");
            for (String path : List.of("/a", "/b")) {
                get(run.out().replaceFirst("(?s).*http=(\\S+).*", "$1") + path);
            }
            assertThat(get(run.out().replaceFirst("(?s).*admin=(\\S+).*", "$1") + "/metrics"))
                    .contains("at /a #", "at /b #");
        } finally {
            run.stop().raise();
            seen.add(outcome.join().toString());
        }
    }

    private String get(String url) throws IOException, InterruptedException {
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://" + url)).build(),
                        HttpResponse.BodyHandlers.ofString());
        seen.add(response.headers() + response.body());
        return response.body();
    }
}
