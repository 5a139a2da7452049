// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Concepts by their short names, from a registration to an explanation. */
@org.junit.jupiter.api.Tag("extended")
final class ShortNamesTest {

    private static final String IRI = "https://shop.example/ns";
    private static final String YAML_PATH = "/v1/ontologies/https:%2F%2Fshop.example%2Fns?format=yaml";
    private static final String SHOP = """
            # 100% of the café's services\r
            ontology: https://shop.example/ns
            prefix: shop
            concepts:
              payment: {synonyms: [billing]}
              card-payment: {is-a: payment, services: [cards]}   # the usual way
              invoice-payment: {is-a: payment}
              accepts:
              euro:
            """;

    @TempDir
    private Path folder;

    private final HttpClient http = HttpClient.newHttpClient();
    private @Nullable TestingNode started;

    @BeforeEach
    void startWithTaxonomy() throws IOException {
        start("data");
        put(SHOP);
    }

    private void start(String directory) {
        started = TestingNode.start(
                folder.resolve(directory),
                Map.of("http.listen", "127.0.0.1:0", "dns.listen", "127.0.0.1:0", "compat.consul", "true"));
    }

    @AfterEach
    void stop() {
        node().close();
    }

    private TestingNode node() {
        return Objects.requireNonNull(started);
    }

    private Outcome run(String... args) {
        return TestingRun.at(node(), args);
    }

    private void put(String taxonomy) throws IOException {
        Outcome outcome = run(
                "ontology",
                "put",
                "--yes",
                Files.writeString(folder.resolve("shop.yaml"), taxonomy).toString());
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    }

    private Outcome register(String name, String option) {
        return run("register", "--once", "--ttl=1h", "--name=" + name, "--address=10.0.0.1:80", option);
    }

    private HttpResponse<String> send(String method, String path, String json) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node().httpPort() + path))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Returns the port of the only SRV record of a name. */
    private int srvPort(String name) throws IOException {
        ByteBuffer query = ByteBuffer.allocate(512).put(HexFormat.of().parseHex("000100000001000000000000"));
        for (String label : (name + ".").split("\\.", -1)) {
            query.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        query.put(HexFormat.of().parseHex("00210001"));
        ByteBuffer response = ByteBuffer.allocate(512);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.send(new DatagramPacket(
                    query.array(), query.position(), InetAddress.getLoopbackAddress(), node().dnsPort()));
            socket.receive(new DatagramPacket(response.array(), response.capacity()));
        }
        assertThat(response.getShort(6)).as("answers").isEqualTo((short) 1);
        // After the question come a compressed name, type, class, TTL, length, priority and weight.
        return Short.toUnsignedInt(response.getShort(query.position() + 16));
    }

    private CompletableFuture<Outcome> inBackground(TestingRun run, String... args) {
        run.with("TAGBAHN_REGISTRY", node().address());
        return CompletableFuture.supplyAsync(() -> run.run(args), task -> new Thread(task).start());
    }

    @Test
    void consulTagJoinsItsConceptEverywhereWhileConceptTagsAreOn() throws Exception {
        HttpServer backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        backend.start();
        int port = backend.getAddress().getPort();
        TestingRun router = new TestingRun();
        TestingRun watch = new TestingRun();
        List<CompletableFuture<Outcome>> running = List.of(
                inBackground(router, "route", "--listen=127.0.0.1:0"),
                inBackground(watch, "watch", "--concept=payment"));
        try {
            String service = "{'Name':'adyen','Address':'127.0.0.1','Port':" + port + ",'Tags':['card-payment']}";
            assertThat(send("PUT", "/v1/agent/service/register", service).statusCode())
                    .isEqualTo(200);
            await().until(() -> router.out().endsWith("\n"));
            assertThat(run("discover", "--concept=payment").exitCode()).isEqualTo(1);

            put("concept-tags: true\n" + SHOP);

            assertThat(srvPort("payment.concept.tagbahn")).isEqualTo(port);
            HttpRequest call = HttpRequest.newBuilder(
                            URI.create(router.out().strip().replace("ready http=", "http://")))
                    .header("Tagbahn-Concept", "payment")
                    .build();
            assertThat(http.send(call, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(204);
            await().until(() -> watch.out().contains(":" + port));
            for (String form : List.of("--infer=registry", "--infer=client", "--not=other")) {
                assertThat(run("discover", "--concept=payment", "--explain", form)
                                .out())
                        .contains("because card-payment names the concept card-payment, which is a payment\n");
            }
            assertThat(run("concepts").out()).containsPattern("(?m)^payment +1 ");
            assertThat(send(
                                    "GET",
                                    "/v1/sparql?query=PREFIX%20tb:%3Chttps://tagbahn.io/ns%23%3EASK%7B?t%20tb:satisfies%20%22payment%22%7D",
                                    "")
                            .body())
                    .contains("true");
            assertThat(register("a", "--tag=card-payment").err()).isEmpty();
            assertThat(register("b", "--tag=Card-Payment").err()).contains("use the tag card-payment");
            assertThat(register("invoice-payment", "--zone=a").exitCode()).isZero();
            assertThat(run("discover", "--concept=invoice-payment").exitCode()).isZero();

            put(SHOP);

            assertThat(run("discover", "--concept=payment").exitCode()).isEqualTo(1);
            assertThat(run("discover", "--tag=card-payment").out()).contains(":" + port);
        } finally {
            router.stop().raise();
            watch.stop().raise();
            running.forEach(CompletableFuture::join);
            backend.stop(0);
        }
    }

    @Test
    void registrationsResolveShortNamesAndWarnAboutTagsThatOnlyLookLikeThem() throws Exception {
        assertThat(register("a", "--concept=invoice-payment").out()).contains("lease 1h,");
        assertThat(register("b", "--concept=shop:card-payment").err()).isEmpty();
        assertThat(register("cards", "--tag=card-payment").err()).isEmpty();
        assertThat(register("x", "--concept=card-paymnet").err()).contains("--concept", "did you mean 'card-payment'?");
        assertThat(register("x", "--tag=card-payment").err())
                .contains("does not join it", "--concept card-payment", "concept-tags: true");
        assertThat(register("x", "--tag=shop:card-payment").err())
                .contains("does not join it", IRI + "#card-payment")
                .doesNotContain("concept-tags");
        String body = "{'service':'h','host':'10.0.0.1','port':80,'concepts':['billing']}";
        assertThat(send("POST", "/v1/instances", body).statusCode()).isEqualTo(201);
        assertThat(send("POST", "/v1/instances", body.replace("billing", "pay")).body())
                .contains("concepts[0]", "did you mean");
        Path file = folder.resolve("services.yaml");
        Files.writeString(file, "instances:\n- {service: f, host: 10.0.0.1, port: 80, concepts: [euro, erou]}");
        assertThat(run("apply", "-f", file.toString()).err()).contains("services.yaml:2", "'erou'");
        Files.writeString(file, "instances:\n- {service: f, host: 10.0.0.1, port: 80, concepts: payment}");
        assertThat(run("apply", "-f", file.toString()).err()).contains("1 created");
        assertThat(run("apply", "-f", file.toString()).err()).contains("1 unchanged");

        assertThat(run("discover", "--concept=payment", "--explain").out())
                .contains(" a/", " b/", " h/", " f/")
                .contains("because cards is a card-payment, which is a payment\n")
                .contains("because invoice-payment is a payment\n")
                .doesNotContain(" x/");
        assertThat(run("discover", "--concept=payment", "--explain", "--json").out())
                .contains("urn:tagbahn:service:cards");
    }

    @Test
    void statementPatternsTakeShortNames() throws Exception {
        register("a", "--tag=<" + IRI + "#card-payment> <" + IRI + "#accepts> <" + IRI + "#euro>");

        for (String form : List.of("--infer=registry", "--infer=client", "--not=other")) {
            for (String pattern : List.of("payment accepts euro", "shop:payment * *")) {
                assertThat(run("discover", "--statement=" + pattern, "--explain", form)
                                .out())
                        .as("%s %s", pattern, form)
                        .contains(" a/", "because card-payment is a payment\n");
            }
            assertThat(run("discover", "--statement=paymnet * *", form).err()).contains("did you mean 'payment'?");
        }
        assertThat(run("watch", "--statement=payment accepts *", "--changes=1").out())
                .contains(" a/");
        assertThat(send("GET", "/v1/matches?statement=payment%20accepts%20*", "")
                        .body())
                .contains("\"a/");
    }

    @Test
    void clientAddsAConceptOnceItsTaxonomyIsLoaded() throws IOException {
        try (RegistryClient client = TestClients.connect(node().address())) {
            Registration registration = client.register(
                    Instance.of(new ServiceName("a"), HostPort.parse("10.0.0.1:80")), List.of(Tag.parse("eu")));

            client.ontologies().addConcepts(registration, List.of("refund", "payment"));
            await().until(() -> run("discover", "--concept=payment").exitCode() == 0);
            await().untilAsserted(
                            () -> assertThat(registration.pendingConcepts()).containsOnlyKeys("refund"));
            put(SHOP + "  refund:\n");

            await().until(() -> registration.pendingConcepts().isEmpty());
            await().until(() -> run("discover", "--concept=refund").exitCode() == 0);
            assertThat(registration.tags()).hasSize(3);
        }
    }

    @Test
    void yamlSurvivesARestartAndASnapshot() throws Exception {
        String snapshot = folder.resolve("snapshot").toString();
        assertThat(run("snapshot", "save", snapshot).exitCode()).isZero();
        node().close();
        start("data");
        assertThat(run("ontology", "get", IRI, "--format=yaml").out()).isEqualTo(SHOP);
        node().close();
        start("empty");
        assertThat(run("snapshot", "restore", snapshot).exitCode()).isZero();

        assertThat(send("GET", YAML_PATH, "").body()).isEqualTo(SHOP);

        String turtle = run("ontology", "get", IRI).out();
        Path edited = Files.writeString(folder.resolve("shop.ttl"), turtle.replaceFirst("billing", "bills"));
        assertThat(run("ontology", "put", edited.toString()).exitCode()).isZero();
        assertThat(run("ontology", "get", IRI, "--format=yaml").err()).contains("has no YAML");
        assertThat(send("GET", YAML_PATH, "").statusCode()).isEqualTo(404);
    }
}
