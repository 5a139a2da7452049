// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.client.TokenSource;
import io.tagbahn.model.Iri;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Uses one token with right and wrong settings. After each test, its secret must be in no output, log, metric, response or file, and
 * must not have crossed this machine's network interface unless the test has turned TLS off.
 */
@Tag("extended")
final class TokenSecrecyTest {

    private static final String SECRET = "marked".repeat(5) + "22";
    private static final String TOKEN = "tgb_abcde23456_" + SECRET;
    private static final String REFUSAL = "others on the network could read the token";

    @TempDir
    private Path folder;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<TestingRun> runs = new ArrayList<>();
    private final List<String> shown = new ArrayList<>();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream traffic = new ByteArrayOutputStream();
    private ServerSocket relay;
    private TestingNode node;
    private String file;

    /** The node listens on loopback, and a relay on the network interface records what is sent to it. */
    @BeforeEach
    void start() throws IOException {
        InetAddress external = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .findFirst()
                .orElseThrow();
        relay = new ServerSocket(0, 50, external);
        file = Files.writeString(folder.resolve("token"), TOKEN).toString();
        Outcome added = newRun().run("token", "bootstrap", "--data-dir", data().toString(), "--in", file);
        assertThat(added.exitCode()).as(added.err()).isZero();
        node = TestingNode.start(data(), Map.of("access.mode", "tokens"));
        threads.execute(this::relayConnections);
    }

    @AfterEach
    void findNoSecret() throws IOException, InterruptedException {
        try {
            assertThat(get("/metrics")).contains("tagbahn_");
            get("/v1/callers");
            get("/v1/tokens");
        } finally {
            runs.forEach(run -> run.stop().raise());
            node.close();
            relay.close();
            for (Socket socket : sockets) {
                socket.close();
            }
            threads.shutdown();
        }
        // The node logs to the standard error of the latest run.
        runs.forEach(run -> shown.add(run.out() + run.err()));
        try (Stream<Path> files = Files.walk(data())) {
            for (Path stored : files.filter(Files::isRegularFile).toList()) {
                shown.add(Files.readString(stored, ISO_8859_1));
            }
        }
        assertThat(shown)
                .filteredOn(text -> text.contains(SECRET.substring(0, 16)))
                .isEmpty();
        assertThat(traffic.toString(ISO_8859_1)).doesNotContain(SECRET);
    }

    @Test
    void commandsRefuseToSendTheTokenUnencrypted() {
        for (String command : List.of(
                "members",
                "services --namespace prod",
                "discover --name cards",
                "watch --name cards",
                "register --name cards --address 127.0.0.1:9001",
                "register --name cards --address 127.0.0.1:9001 -- sleep 60",
                "route --listen 127.0.0.1:0 --to cards")) {
            Outcome refused =
                    withToken(remote()).run(command.replaceFirst(" |$", " -vv ").split(" "));
            assertThat(refused.err()).as(command).contains(REFUSAL, "TAGBAHN_TLS=false", "--tls-ca");
            assertThat(refused.exitCode()).as(command).isEqualTo(ExitCode.USAGE);
        }
    }

    @Test
    void importerSaysWhyItSendsNothing() {
        for (String command : List.of(
                "import --from tagbahn --into default --follow --credentials-file " + file + " --registry " + remote()
                        + " " + node.address(),
                "import --from tagbahn --into default --follow --credentials-file " + file + " " + remote())) {
            TestingRun run = withToken(node.address());
            CompletableFuture<Outcome> ended =
                    CompletableFuture.supplyAsync(() -> run.run(command.split(" ")), threads);
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(run.err()).contains(REFUSAL));
            run.stop().raise();
            assertThat(ended).succeedsWithin(PATIENCE);
        }
    }

    @Test
    void turningTlsOffSendsTheToken() {
        assertSends(
                () -> succeed(withToken(remote()).with("TAGBAHN_TLS", "false").run("services")));
        assertSends(() -> succeed(withToken(remote()).run("services", "--tls=false")));
        assertSends(() -> succeed(withToken(node.address())
                .run(
                        "import",
                        "--from",
                        "tagbahn",
                        "--into=default",
                        "--dry-run",
                        "--source-tls=false",
                        "--credentials-file",
                        file,
                        remote())));
        for (RegistryClientConfig config : List.of(
                config(remote()).withTls(false).withToken(TOKEN),
                config(remote()).withToken(TOKEN).withTls(false))) {
            assertSends(() -> {
                try (RegistryClient client = RegistryClient.connect(config)) {
                    assertThat(client.members()).hasSize(1);
                }
            });
        }
    }

    @Test
    void loopbackNeedsNoSettingEvenBesideOtherAddresses() {
        succeed(withToken("localhost:" + node.port()).run("services", "-vv"));
        try (RegistryClient client =
                RegistryClient.connect(config(remote() + "," + node.address()).withToken(TOKEN))) {
            for (int i = 0; i < 20; i++) {
                assertThat(client.register("cards", "127.0.0.1:" + (9001 + i)).registered())
                        .succeedsWithin(PATIENCE);
                assertThat(client.members()).hasSize(1);
            }
        }
    }

    @Test
    void supplierIsRefusedOnlyOnceItHasAToken() {
        AtomicReference<Optional<String>> token = new AtomicReference<>(Optional.empty());
        try (RegistryClient client = RegistryClient.connect(config(remote()).withToken(TokenSource.from(token::get)))) {
            assertThat(client.status().ready()).isTrue();
            token.set(Optional.of(TOKEN));
            assertThat(failure(client::members)).contains(REFUSAL);
        }
    }

    @Test
    void misplacedTokenIsNotPrinted() {
        for (String variable : List.of("TOKEN_FILE", "TLS_CA", "TLS", "REGISTRY", "NAMESPACE", "LOG_FORMAT")) {
            for (String value : List.of(TOKEN, "Bearer " + TOKEN.substring(0, 40), "https://" + TOKEN + "@localhost")) {
                Outcome failed = newRun().with("TAGBAHN_REGISTRY", node.address())
                        .with("TAGBAHN_" + variable, value)
                        .run("services", "-vv");
                assertThat(failed.exitCode()).as(variable).isNotZero();
            }
        }
        for (String command : List.of(
                "%s",
                "members %s",
                "members --tokn=%s",
                "members --token-file %s",
                "members --tls-ca %s",
                "members --tls-cert %1$s --tls-key %1$s",
                "members --timeout %s",
                "token revoke %sx",
                "token bootstrap --in %s --data-dir " + data(),
                "serve --set tls.key=%s",
                "ontology put %s",
                "import --from tagbahn --into default --credentials-file %s " + node.address(),
                "import --from consul --credentials-file " + SECRET + " http://127.0.0.1:" + node.httpPort())) {
            Outcome failed = withToken(node.address()).run((command.formatted(TOKEN) + " -vv").split(" "));
            assertThat(failed.exitCode()).as(command).isNotZero();
        }
        assertThat(failure(() -> TokenSource.file(Path.of(TOKEN)))).contains("must be the name of a file");
        assertThat(failure(() -> TlsConfig.trusting(Path.of(TOKEN)))).contains("must be the name of a file");
        failure(() -> config(TOKEN));
        failure(() -> config(remote()).withNamespace(TOKEN));
        shown.add(config(remote()).withToken(TOKEN).withTls(false).toString());
    }

    @Test
    void responsesDoNotQuoteTheToken() throws IOException, InterruptedException {
        assertThat(get("/" + TOKEN)).contains("tgb_abcde23456_...");
        for (String path : List.of(
                "/v1/services?token=",
                "/v1/services?ns=",
                "/v1/instances?limit=",
                "/v1/instances/",
                "/v1/catalog/services?token=",
                "/v1/agent/service/",
                "/eureka/apps/cards/")) {
            get(path + TOKEN);
        }
    }

    @Test
    void tokenInALookupIsRecordedWithoutItsSecret() throws IOException, InterruptedException {
        for (String path : List.of(
                "/v1/query?all=%s",
                "/v1/query?any=cards&any=%s",
                "/v1/query?all=cards&where=zone=%s",
                "/v1/services/%s",
                "/v1/health/service/%s",
                "/v1/health/service/cards?tag=%s",
                "/v1/health/service/cards?node-meta=key:%s",
                "/eureka/apps/%s",
                "/eureka/vips/%s")) {
            get(path.formatted(TOKEN));
            shown.removeLast(); // only its sender sees a response
        }
        try (RegistryClient client =
                RegistryClient.connect(config(node.address()).withToken(TOKEN))) {
            // Whether these fail does not matter, only what the node records.
            var _ = catchThrowable(() -> client.semanticDiscover(TOKEN));
            var _ = catchThrowable(() -> client.semanticDiscover("https://shop.example/" + TOKEN));
        }

        assertThat(withToken(node.address()).run("callers").out()).contains("--any cards --any tgb_abcde23456_...");
    }

    @Test
    void tokenAsACallerOrAnArgumentIsNotRecorded() {
        succeed(withToken(node.address()).with("TAGBAHN_CALLER", TOKEN).run("discover", "--name", "cards"));
        succeed(withToken(node.address()).with("TAGBAHN_CALLER", TOKEN).run("namespace", "create", "team"));
        try (RegistryClient client =
                RegistryClient.connect(config(node.address()).withToken(TOKEN))) {
            failure(() -> client.ontologies().remove(new Iri("urn:" + TOKEN)));
        }

        assertThat(withToken(node.address()).run("callers").out()).contains("tgb_abcde23456_...");
    }

    @Test
    void tokenIsNotRegisteredAsANameOrATag() {
        for (String options : List.of("--name %s", "--name cards --id %s", "--name cards --tag %s")) {
            String command = "register --once --address 127.0.0.1:9001 " + options.formatted(TOKEN);

            assertThat(withToken(node.address()).run(command.split(" ")).err())
                    .as(options)
                    .contains("contains a token");
        }
    }

    private Path data() {
        return folder.resolve("data");
    }

    private String remote() {
        return relay.getInetAddress().getHostAddress() + ":" + relay.getLocalPort();
    }

    private TestingRun newRun() {
        TestingRun run = new TestingRun();
        runs.add(run);
        return run;
    }

    private TestingRun withToken(String registry) {
        return newRun().with("TAGBAHN_REGISTRY", registry).with("TAGBAHN_TOKEN_FILE", file);
    }

    private static RegistryClientConfig config(String registries) {
        return TestClients.config().withRegistries(registries);
    }

    private static void succeed(Outcome outcome) {
        assertThat(outcome.exitCode()).as(outcome.err()).isIn(ExitCode.DONE, ExitCode.NOTHING_FOUND);
    }

    private void assertSends(Runnable action) {
        action.run();
        assertThat(traffic.toString(ISO_8859_1)).contains(TOKEN);
        traffic.reset();
    }

    /** Returns the stack trace of the call's exception. */
    private String failure(ThrowingCallable call) {
        StringWriter trace = new StringWriter();
        catchThrowable(call).printStackTrace(new PrintWriter(trace));
        shown.add(trace.toString());
        return trace.toString();
    }

    private String get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + path))
                .header("Authorization", "Bearer " + TOKEN)
                .build();
        String body = HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofString())
                .body();
        shown.add(body);
        return body;
    }

    private void relayConnections() {
        try {
            while (true) {
                Socket client = relay.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), node.port());
                sockets.addAll(List.of(client, server));
                threads.execute(() -> copy(client, server));
                threads.execute(() -> copy(server, client));
            }
        } catch (IOException e) {
            // The test has ended.
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[8192];
        try (to) {
            for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                traffic.write(buffer, 0, count);
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException e) {
            // One side has closed its connection.
        }
    }
}
