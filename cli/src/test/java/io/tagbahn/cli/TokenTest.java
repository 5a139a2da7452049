// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.command.AccessOptions;
import io.tagbahn.cli.command.RegistryOptions;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.client.TokenSource;
import io.tagbahn.model.Unauthorized;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tokens and TLS, used from the command line and the client library. */
@Tag("extended")
class TokenTest {

    private static final String CONCEPT = "http://example.org/obras#Obra";
    private static final String LIVE = "HTTP/1.1 200";
    private static final Duration SOON = Duration.ofSeconds(20);

    @TempDir
    private Path folder;

    private final Map<String, String> more = new HashMap<>(Map.of("access.mode", "tokens"));

    private TestingNode node() {
        return TestingNode.start(folder.resolve("data"), more);
    }

    /** Returns the bootstrap token once the node accepts it. */
    private Path operator(TestingNode node) {
        Path file = folder.resolve("operator");
        Outcome made = TestingRun.of(
                "token", "bootstrap", "--data-dir", folder.resolve("data").toString(), "--out", file.toString());
        assertThat(made.exitCode()).as(made.err()).isZero();
        await().atMost(SOON).until(() -> at(node, file, "token", "list").exitCode() == ExitCode.DONE);
        return file;
    }

    private static Outcome at(TestingNode node, Path token, String... args) {
        return new TestingRun()
                .with(RegistryOptions.VARIABLE, node.address())
                .with(AccessOptions.TOKEN_FILE, token.toString())
                .run(args);
    }

    private static Outcome with(TestingNode node, String token, String... args) {
        return new TestingRun()
                .with(RegistryOptions.VARIABLE, node.address())
                .with(AccessOptions.TOKEN, token)
                .run(args);
    }

    private Outcome bootstrap(Path token, String rule) {
        String data = folder.resolve("data").toString();
        return TestingRun.of("token", "bootstrap", "--data-dir", data, "--in", token.toString(), "--allow", rule);
    }

    @Tag("slow")
    @Test
    void aSuppliedTokenKeepsItsFirstRulesAndItsRevocation() throws IOException {
        String id = "abcde23456";
        Path router = Files.writeString(folder.resolve("router"), "\uFEFFtgb_" + id + "_" + "k7".repeat(16) + "\r\n");
        Path password = Files.writeString(folder.resolve("password"), "swordfish");
        assertThat(bootstrap(password, "read").err()).contains("tgb_ID_SECRET").doesNotContain("swordfish");
        assertThat(bootstrap(router, "read concept=payment").err()).contains("give its IRI");

        assertThat(bootstrap(router, "read name=cards,wallet").err()).contains("repeat name= for each value");

        Outcome first = bootstrap(router, "register namespace=*");
        assertThat(succeed(first).strip()).isEqualTo(id);
        assertThat(first.err()).contains("warning", "did not exist");
        try (TestingNode node = node()) {
            Path operator = operator(node);
            succeed(at(node, router, "members"));
            assertThat(at(node, router, "token", "list").exitCode()).isEqualTo(ExitCode.USAGE);

            succeed(bootstrap(router, "read namespace=*"));
            awaitEmptyInbox();
            assertThat(succeed(at(node, operator, "token", "list")))
                    .contains("register namespace=*")
                    .doesNotContain("read namespace=*");

            succeed(at(node, operator, "token", "revoke", id));
            succeed(bootstrap(router, "register namespace=*"));
            awaitEmptyInbox();
            assertThat(at(node, router, "members").exitCode()).isEqualTo(ExitCode.USAGE);
        }
    }

    private void awaitEmptyInbox() {
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(folder.resolve("data/access/inbox")).isEmptyDirectory());
    }

    @Test
    void aTeamAppliesAndExportsOnlyItsOwnServices() throws IOException {
        Path team = folder.resolve("team");
        Path operator;
        try (TestingNode node = node()) {
            operator = operator(node);
            succeed(at(node, operator, "namespace", "create", "prod"));
            succeed(at(node, operator, "apply", "--namespace", "prod", "-f", services("mail", "mail-1")));
            String read = "read namespace=prod";
            String write = "register,operate namespace=prod name=orders";
            Outcome created =
                    at(node, operator, "token", "create", "--allow", read, "--allow", write, "--out", team.toString());
            succeed(created);
            assertThat(created.err()).contains("tags are not limited").hasLineCount(1);
            assertThat(succeed(at(node, operator, "token", "list"))).containsIgnoringWhitespaces(read + "; " + write);
            assertThat(at(node, operator, "token", "create", "--allow", "read ns=prod")
                            .err())
                    .contains("--allow 'read ns=prod'", "namespace, name");
            assertThat(at(node, operator, "token", "create", "--allow", "read", "--name", "a")
                            .err())
                    .contains("cannot be combined");
        }
        try (TestingNode node = node()) {
            succeed(at(node, team, "apply", "-f", services("orders", "orders-1")));
            assertThat(succeed(at(node, team, "apply", "--prune", "-f", services("orders", "orders-2")))
                            .lines())
                    .containsExactly("created orders-2", "deleted orders-1");
            String exported = succeed(at(node, team, "export"));
            assertThat(exported).contains("orders-2").doesNotContain("mail");
            Path copy = Files.writeString(folder.resolve("exported.yaml"), exported);
            assertThat(at(node, team, "apply", "--prune", "-f", copy.toString()).err())
                    .contains("0 deleted, 1 unchanged");

            assertThat(at(node, team, "apply", "-f", services("mail", "mail-2")).err())
                    .contains("may not register", "in namespace 'prod'");
            assertThat(at(node, team, "export", "--namespace", "default").err())
                    .contains("may not read in namespace 'default'");
            assertThat(at(
                                    node,
                                    team,
                                    "snapshot",
                                    "save",
                                    folder.resolve("snapshot").toString())
                            .exitCode())
                    .isEqualTo(ExitCode.USAGE);
            assertThat(succeed(at(node, operator, "export", "--namespace", "prod")))
                    .contains("mail-1", "orders-2")
                    .doesNotContain("mail-2", "orders-1");
        }
    }

    private static String succeed(Outcome outcome) {
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        return outcome.out();
    }

    /** Writes a file for {@code apply} with one instance, and returns its path. */
    private String services(String service, String id) throws IOException {
        String yaml = "instances:\n  - {id: %s, service: %s, host: 10.0.0.1, port: 80}\n".formatted(id, service);
        return Files.writeString(folder.resolve(id + ".yaml"), yaml).toString();
    }

    @Test
    void bootstrapTokenIsCreatedThroughTheDataDirectory() throws IOException {
        try (TestingNode node = node()) {
            Outcome without = TestingRun.at(node, "names");
            assertThat(without.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(without.err()).contains("requires a token").contains("TAGBAHN_TOKEN");
            Path operator = operator(node);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(operator)))
                    .isEqualTo("rw-------");
            Outcome again = TestingRun.of("token", "bootstrap", "--out", operator.toString());
            assertThat(again.exitCode()).isEqualTo(ExitCode.USAGE);
            String operateOnly = at(node, operator, "token", "create", "--scope", "operate")
                    .out()
                    .strip();
            at(node, operator, "register", "--once", "--name", "s", "--id", "i", "--address", "10.0.0.1:80");
            assertThat(with(node, operateOnly, "deregister", "--id", "i").exitCode())
                    .isZero();
            assertThat(at(node, operator, "names").exitCode()).isEqualTo(ExitCode.NOTHING_FOUND);
        }
    }

    @Test
    void tokenIsCreatedShownOnceListedAndRevoked() {
        try (TestingNode node = node()) {
            Path operator = operator(node);
            Outcome made = at(
                    node,
                    operator,
                    "token",
                    "create",
                    "--scope",
                    "read,register",
                    "--name",
                    "livraria",
                    "--concept",
                    "<" + CONCEPT + ">",
                    "--ttl",
                    "1h",
                    "--note",
                    "the bookshop");
            assertThat(made.exitCode()).as(made.err()).isZero();
            String token = made.out().strip();
            assertThat(token).startsWith("tgb_");
            Outcome listed = at(node, operator, "token", "list");
            assertThat(listed.out())
                    .contains("concept=" + CONCEPT)
                    .contains("name=livraria")
                    .containsPattern("unused since \\S+Z +\\S+ +the bookshop")
                    .containsPattern("active +\\S+Z +bootstrap")
                    .doesNotContain(token.substring(15));
            Outcome inside = with(
                    node,
                    token,
                    "register",
                    "--once",
                    "--name",
                    "livraria",
                    "--address",
                    "10.0.0.1:80",
                    "--tag",
                    "<" + CONCEPT + ">");
            assertThat(inside.exitCode()).as(inside.err()).isZero();
            Outcome outside = with(
                    node,
                    token,
                    "register",
                    "--once",
                    "--name",
                    "livraria",
                    "--address",
                    "10.0.0.1:80",
                    "--tag",
                    "<http://example.org/obras#Genero>");
            assertThat(outside.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(outside.err())
                    .contains("may not register http://example.org/obras#Genero")
                    .contains(CONCEPT);
            assertThat(at(node, operator, "names").out()).isEqualTo(CONCEPT + "\nlivraria\n");
            JsonObject json = at(node, operator, "token", "revoke", token, "--json")
                    .json()
                    .getAsJsonObject();
            assertThat(json.get("id").getAsString()).isEqualTo(token.substring(4, 14));
            Outcome refused = with(node, token, "names");
            assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(refused.err()).contains("was revoked").doesNotContain(token.substring(15));
            assertThat(at(node, operator, "token", "revoke", "aaaaaaaaaa").exitCode())
                    .isEqualTo(ExitCode.NOTHING_FOUND);
        }
    }

    @Tag("slow")
    @Test
    void invalidInputIsReported() {
        try (TestingNode node = node()) {
            Path operator = operator(node);
            assertThat(at(node, operator, "token", "create", "--scope", "write").err())
                    .contains("'write'");
            assertThat(at(node, operator, "token", "create").err()).contains("--scope");
            assertThat(at(node, operator, "token", "create", "--scope", "ontology", "--name", "x")
                            .err())
                    .contains("cannot be limited");
            assertThat(at(node, operator, "token", "create", "--scope", "read", "--ttl", "1ms")
                            .err())
                    .contains("ttlMillis");
            assertThat(at(node, operator, "token").err()).contains("missing subcommand");
            assertThat(at(node, operator, "names", "--token", "x", "--token-file", "y")
                            .err())
                    .contains("cannot be used together");
            assertThat(with(node, "tgb_nonsense", "names").err()).contains("tgb_ID_SECRET");
        }
    }

    @Test
    void clientReloadsItsTokenFile() throws IOException {
        try (TestingNode node = node()) {
            Path operator = operator(node);
            Path file = folder.resolve("service");
            String first = at(node, operator, "token", "create", "--scope", "read,register")
                    .out()
                    .strip();
            String second = at(node, operator, "token", "create", "--scope", "read,register")
                    .out()
                    .strip();
            Files.writeString(file, first + "\n");
            RegistryClientConfig config =
                    TestClients.config().withRegistries(node.address()).withToken(TokenSource.file(file));
            assertThat(config.toString()).doesNotContain(first.substring(15));
            try (RegistryClient client = RegistryClient.connect(config);
                    Registration registration = client.register("svc", "10.0.0.1:80")) {
                assertThat(client.discover("svc").instances()).hasSize(1);
                Files.writeString(file, second + "\n");
                Files.setLastModifiedTime(file, FileTime.fromMillis(System.currentTimeMillis() + 5_000));
                at(node, operator, "token", "revoke", first);
                await().atMost(SOON)
                        .ignoreExceptionsInstanceOf(Unauthorized.class)
                        .until(() -> client.status().instances() == 1);
                assertThat(registration.state().toString()).isNotEmpty();
            }
            try (RegistryClient client = RegistryClient.connect(config.withToken(first))) {
                assertThatThrownBy(() -> client.discover("svc")).isInstanceOf(Unauthorized.class);
            }
        }
    }

    @Tag("slow")
    @Test
    void clientsSeeARenewedCertificateWithoutARestartAndTrustNoOther() throws IOException, GeneralSecurityException {
        TestingCertificates certificates = new TestingCertificates(folder.resolve("tls"));
        certificates.issue("first", "ip:127.0.0.1");
        more.put("tls.cert", certificates.certificate().toString());
        more.put("tls.key", certificates.key().toString());
        more.put("access.mode", "open");
        try (TestingNode node = node()) {
            TlsConfig trust = TlsConfig.trusting(certificates.authority());
            RegistryClientConfig config = TestClients.config()
                    .withRegistries(node.address())
                    .withCall(TestClients.config().call().withReadTimeout(Duration.ofSeconds(10)))
                    .withConnection(TestClients.config().connection().withConnectTimeout(Duration.ofSeconds(5)));
            try (RegistryClient client = RegistryClient.connect(config.withTls(trust))) {
                assertThat(client.status().ready()).isTrue();
                assertThat(seen(node)).isEqualTo("CN=first");
                assertThat(seenOverHttps(node)).isEqualTo("CN=first");
                assertThat(plainHttpAnswer(node)).doesNotContain("HTTP/");
                Files.writeString(certificates.certificate(), "no certificate");
                await().during(Duration.ofSeconds(2))
                        .atMost(SOON)
                        .until(() -> seen(node).equals("CN=first"));
                certificates.issue("second", "ip:127.0.0.1");
                await().atMost(SOON).until(() -> seen(node).equals("CN=second"));
                await().atMost(SOON).until(() -> seenOverHttps(node).equals("CN=second"));
                assertThat(client.status().ready()).isTrue();
            }
            try (RegistryClient client = RegistryClient.connect(config.withTls(TlsConfig.defaults()))) {
                assertThatThrownBy(client::status).hasMessageContaining("certif");
            }
            certificates.issue("elsewhere", "dns:elsewhere.example");
            await().atMost(SOON).until(() -> seen(node).equals("CN=elsewhere"));
            try (RegistryClient client = RegistryClient.connect(config.withTls(trust))) {
                assertThatThrownBy(client::status).hasMessageContaining("127.0.0.1");
            }
            certificates.issue("last", "ip:127.0.0.1");
            await().atMost(SOON).until(() -> seen(node).equals("CN=last"));
            Outcome told = TestingRun.at(
                    node, "node", "--tls-ca", certificates.authority().toString());
            assertThat(told.exitCode()).as(told.err()).isZero();
            Outcome plain = TestingRun.at(node, "node", "--timeout", "1s");
            assertThat(plain.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(plain.err()).contains("--tls");
        }
    }

    /** The subject of the certificate that a node presents to a client that trusts everything. */
    private static String seen(TestingNode node) throws IOException, GeneralSecurityException {
        try (SSLSocket socket = believing(node.port())) {
            socket.startHandshake();
            return subject(socket);
        }
    }

    /** The same for the HTTP port, where the liveness check must also succeed. */
    private static String seenOverHttps(TestingNode node) throws IOException, GeneralSecurityException {
        try (SSLSocket socket = believing(node.httpPort())) {
            assertThat(liveness(socket)).isEqualTo(LIVE);
            return subject(socket);
        }
    }

    private static String plainHttpAnswer(TestingNode node) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.httpPort())) {
            return liveness(socket);
        } catch (SocketException e) {
            assertThat(e).hasMessageContaining("reset"); // equivalent to a close
            return "";
        }
    }

    /** The start of the response to a liveness request. */
    private static String liveness(Socket socket) throws IOException {
        socket.setSoTimeout(Math.toIntExact(SOON.toMillis()));
        socket.getOutputStream().write("GET /health/live HTTP/1.1\r\nhost: localhost\r\n\r\n".getBytes(ISO_8859_1));
        return new String(socket.getInputStream().readNBytes(LIVE.length()), ISO_8859_1);
    }

    private static SSLSocket believing(int port) throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new Believing()}, new SecureRandom());
        return (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
    }

    private static String subject(SSLSocket socket) throws IOException {
        return ((X509Certificate) socket.getSession().getPeerCertificates()[0])
                .getSubjectX500Principal()
                .getName();
    }

    private static final class Believing implements X509TrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    @Tag("slow")
    @Test
    void nodesFindEachOtherThroughEncryptedPortsAndPlainOnes() throws IOException, GeneralSecurityException {
        TestingCertificates certificates = new TestingCertificates(folder.resolve("tls"));
        certificates.issue("nodes", "ip:127.0.0.1");
        Map<String, String> tls = new HashMap<>(Map.of(
                "tls.cert", certificates.certificate().toString(),
                "tls.key", certificates.key().toString(),
                "tls.client-ca", certificates.authority().toString()));
        try (TestingNode a = TestingNode.start(folder.resolve("a"), Map.of())) {
            tls.put("cluster.seeds", a.address());
            try (TestingNode b = TestingNode.start(folder.resolve("b"), tls)) {
                tls.put("cluster.seeds", b.address());
                try (TestingNode c = TestingNode.start(folder.resolve("c"), tls)) {
                    String[] asking = {
                        "members",
                        "--json",
                        "--timeout",
                        "10s",
                        "--tls-ca",
                        certificates.authority().toString(),
                        "--tls-cert",
                        certificates.certificate().toString(),
                        "--tls-key",
                        certificates.key().toString()
                    };
                    await().atMost(SOON).until(() -> {
                        Outcome members = TestingRun.at(c, asking);
                        return members.exitCode() == ExitCode.DONE
                                && members.json().getAsJsonArray().size() == 3;
                    });
                    Outcome unknown = TestingRun.at(
                            c, "members", "--tls-ca", certificates.authority().toString(), "--timeout", "2s");
                    assertThat(unknown.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
                }
            }
        }
    }
}
