// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.CallConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.Pem;
import io.tagbahn.net.TlsIdentity;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.peer.GossipEdge;
import io.tagbahn.server.security.KeyFolder;
import io.tagbahn.testsupport.FreePorts;
import io.tagbahn.testsupport.IssuedCertificate;
import io.tagbahn.testsupport.IssuedCertificate.Usage;
import io.tagbahn.testsupport.LoggedWarnings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that join a seed whose ports require certificates. */
@Tag("extended")
final class JoinWithCertificatesTest {

    private static final String REFUSED = "answers but refuses this node";

    private static IssuedCertificate root;
    private static Path authority;
    private static Path serverOnly;
    private static Path client;
    private static Path keys;

    @TempDir
    private Path folder;

    @BeforeAll
    static void issueCertificates(@TempDir Path shared) throws Exception {
        root = IssuedCertificate.authority("root");
        authority = root.write(shared.resolve("ca.pem"));
        serverOnly = root.issue("node", Usage.SERVER).write(shared.resolve("server.pem"));
        client = root.issue("cards", Usage.CLIENT).write(shared.resolve("client.pem"));
        keys = createKeys(shared);
    }

    private static Path createKeys(Path parent) throws IOException {
        return KeyFolder.create(parent.resolve("keys"), "tagbahn", List.of(), new SecureRandom())
                .of("any");
    }

    private static Map<String, String> mutualTls(Path certificate, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("tls.cert", certificate.toString());
        settings.put("tls.key", certificate.toString());
        settings.put("tls.client-ca", authority.toString());
        return settings;
    }

    private static Map<String, String> withKeys(Path directory) {
        return Map.of("cluster.keys-dir", directory.toString(), "http.listen", "127.0.0.1:0");
    }

    /** A run of {@code tagbahn serve}, which must end cleanly on a signal. */
    private final class JoiningNode implements AutoCloseable {
        private final TestingRun run = new TestingRun();
        private final CompletableFuture<Outcome> outcome;
        private final Path data;
        private boolean hasFailed;

        JoiningNode(String seed, Map<String, String> settings) {
            this("joining", "127.0.0.1:0", seed, settings);
        }

        JoiningNode(String name, String listen, String seeds, Map<String, String> settings) {
            data = folder.resolve(name);
            List<String> line = new ArrayList<>(
                    List.of("serve", "--listen=" + listen, "--set=cluster.seeds=" + seeds, "--data-dir=" + data));
            Map<String, String> all = new HashMap<>(settings);
            all.putAll(Map.of("cluster.listen", "127.0.0.1:0", "http.listen", "off", "node.drain", "0s"));
            all.forEach((key, value) -> line.add("--set=" + key + "=" + value));
            outcome = CompletableFuture.supplyAsync(
                    () -> run.run(line.toArray(String[]::new)), task -> new Thread(task).start());
        }

        void awaitMembership() {
            await().until(() ->
                    outcome.isDone() || (run.out().startsWith("ready") && Files.exists(data.resolve("peers"))));
            assertThat(outcome).as(run.err()).isNotDone();
        }

        String awaitError() {
            assertThat(outcome.thenApply(Outcome::exitCode))
                    .succeedsWithin(PATIENCE)
                    .isNotEqualTo(0);
            assertThat(run.out()).isEmpty();
            hasFailed = true;
            return run.err();
        }

        @Override
        public void close() {
            if (hasFailed) {
                return;
            }
            run.stop().raise();
            assertThat(outcome.thenApply(Outcome::exitCode))
                    .succeedsWithin(PATIENCE)
                    .as(run.err())
                    .isEqualTo(0);
        }
    }

    @Test
    void clusterKeysSufficeToJoinAndAllowNothingElse() throws Exception {
        Map<String, String> settings = mutualTls(serverOnly, withKeys(keys));
        try (TestingNode seed = TestingNode.start(folder.resolve("seed"), settings);
                JoiningNode node = new JoiningNode(seed.address(), settings)) {
            node.awaitMembership();

            Path member = keys.resolve("node.pem");
            Path memberKey = keys.resolve("node.key");
            assertThatThrownBy(() -> countMembers(seed, member, memberKey)).isInstanceOf(RegistryException.class);
            assertThatThrownBy(() -> requestNamespace("PUT", seed, member, memberKey))
                    .isInstanceOf(IOException.class);

            await().ignoreExceptions().until(() -> countMembers(seed, client, client) == 2);
            assertThat(requestNamespace("DELETE", seed, client, client)).isEqualTo(404);
        }
    }

    @Test
    void refusedNodeSaysWhyOnceAndJoinsWhenItsCertificateIsReplaced() throws Exception {
        Path certificate = Files.copy(serverOnly, folder.resolve("node.pem"));
        try (LoggedWarnings warnings = new LoggedWarnings("io.tagbahn.server");
                TestingNode seed = TestingNode.start(folder.resolve("seed"), mutualTls(serverOnly, Map.of()));
                JoiningNode node = new JoiningNode(seed.address(), mutualTls(certificate, Map.of()))) {
            await().until(() -> !warnings.containing(REFUSED).isEmpty());

            root.issue("node", Usage.ANY).write(certificate);

            node.awaitMembership();
            assertThat(warnings.containing(REFUSED))
                    .singleElement()
                    .asString()
                    .contains(seed.address(), "tls.client-ca");
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeWithForeignKeysJoinsOnceTheyAreReplaced(boolean requiresClientCertificates) throws Exception {
        Path foreign = createKeys(folder);
        Map<String, String> settings =
                requiresClientCertificates ? mutualTls(serverOnly, withKeys(keys)) : withKeys(keys);
        try (LoggedWarnings warnings = new LoggedWarnings("io.tagbahn.server");
                TestingNode seed = TestingNode.start(folder.resolve("seed"), settings);
                JoiningNode node = new JoiningNode(seed.address(), withKeys(foreign))) {
            await().until(() -> !warnings.containing(REFUSED).isEmpty());

            for (String name : List.of("gossip.keys", "ca.pem", "node.pem", "node.key")) {
                Files.copy(keys.resolve(name), foreign.resolve(name), StandardCopyOption.REPLACE_EXISTING);
            }

            node.awaitMembership();
        }
    }

    @Tag("slow")
    @Test
    void httpPortAsASeedIsAnError() {
        try (TestingNode seed = TestingNode.start(folder.resolve("seed"), Map.of("http.listen", "127.0.0.1:0"));
                JoiningNode node = new JoiningNode("127.0.0.1:" + seed.httpPort(), Map.of())) {
            assertThat(node.awaitError()).contains("cluster.seeds", "HTTP port");
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void twoOfThreeNewSeedsStartWithoutOneThatLacksTheirKeys(boolean hasForeignKeys) throws IOException {
        List<String> addresses =
                Stream.generate(() -> "127.0.0.1:" + FreePorts.next()).limit(3).toList();
        String seeds = String.join(",", addresses);
        Map<String, String> mistake = hasForeignKeys ? withKeys(createKeys(folder)) : Map.of();
        try (JoiningNode odd = new JoiningNode("odd", addresses.get(0), seeds, mistake);
                JoiningNode first = new JoiningNode("first", addresses.get(1), seeds, withKeys(keys));
                JoiningNode second = new JoiningNode("second", addresses.get(2), seeds, withKeys(keys))) {
            first.awaitMembership();
            second.awaitMembership();

            assertThat(odd.run.out()).isEmpty();
            if (!hasForeignKeys) {
                assertThat(odd.awaitError()).contains("cluster.keys-dir");
            }
        }
    }

    @Tag("slow")
    @Test
    void rejectionEndsANodeOnlyOnceTheSeedSaysThatItHasACluster() {
        AtomicInteger questions = new AtomicInteger();
        BooleanSupplier isNew = () -> {
            if (questions.incrementAndGet() < 3) {
                throw new NotReady("node is starting", Optional.empty());
            }
            return false;
        };
        RpcService service =
                GossipEdge.seed("another", false, () -> HostPort.parse("127.0.0.1:1"), isNew, System::nanoTime);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (EventLoops loops = EventLoops.start("seed", 1, System::nanoTime);
                RpcServer seed = RpcServer.start(loops, address, service, RpcLimits.defaults());
                JoiningNode node = new JoiningNode("127.0.0.1:" + seed.address().getPort(), Map.of())) {
            assertThat(node.awaitError()).contains("cluster.name");
            assertThat(questions).hasValueGreaterThanOrEqualTo(3);
        }
    }

    private static int countMembers(TestingNode node, Path certificate, Path key) {
        TlsConfig tls = new TlsConfig(Optional.of(authority), Optional.of(certificate), Optional.of(key));
        try (RegistryClient registry = RegistryClient.connect(TestClients.config()
                .withRegistries(node.address())
                .withCall(CallConfig.defaults().withReadTimeout(Duration.ofSeconds(3)))
                .withTls(tls))) {
            return registry.members().size();
        }
    }

    private static int requestNamespace(String method, TestingNode node, Path certificate, Path key) throws Exception {
        TlsIdentity identity = TlsIdentity.readValid(certificate, key, Instant.now(), "");
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity.keyManagers(), Pem.trustManagers(Pem.certificates(authority, "")), null);
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("https://127.0.0.1:" + node.httpPort() + "/v1/namespaces/prod"))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(method.equals("PUT") ? "{}" : ""))
                .timeout(PATIENCE)
                .build();
        return HttpClient.newBuilder()
                .sslContext(context)
                .build()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
