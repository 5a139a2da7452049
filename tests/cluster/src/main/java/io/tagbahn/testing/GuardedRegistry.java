// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testing;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** An in-process node that requires TLS and tokens, with an operator client. */
public final class GuardedRegistry implements AutoCloseable {

    private static final String ALIAS = "node";
    private static final String PASSWORD = "changeit";

    private final RegistryCluster cluster;
    private final Path authority;
    private final RegistryClient operator;

    private GuardedRegistry(RegistryCluster cluster, Path authority, String operatorToken) {
        this.cluster = cluster;
        this.authority = authority;
        this.operator = RegistryClient.connect(TestClients.config()
                .withRegistries(cluster.addresses())
                .withTls(TlsConfig.trusting(authority))
                .withToken(operatorToken));
    }

    /** Starts the node and waits until it accepts the operator's token. */
    public static GuardedRegistry start(Path folder)
            throws IOException, GeneralSecurityException, InterruptedException {
        KeyStore keys = selfSigned(folder);
        Path certificate = pem(
                folder.resolve("node.pem"),
                "CERTIFICATE",
                keys.getCertificate(ALIAS).getEncoded());
        Path key = pem(
                folder.resolve("node.key"),
                "PRIVATE KEY",
                keys.getKey(ALIAS, PASSWORD.toCharArray()).getEncoded());
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(RegistryCluster.dataDirectory(folder, 0)).put(first.token());
        Map<String, String> settings = Map.of(
                "access.mode",
                "tokens",
                "cluster.plain",
                "true",
                "tls.cert",
                certificate.toString(),
                "tls.key",
                key.toString());
        GuardedRegistry registry = new GuardedRegistry(
                RegistryCluster.start(folder, 1, settings),
                certificate,
                first.toNewToken(List.of()).token());
        try {
            await().ignoreExceptions()
                    .until(() -> !registry.operator.tokens().list().isEmpty());
        } catch (RuntimeException e) {
            registry.close();
            throw e;
        }
        return registry;
    }

    private static KeyStore selfSigned(Path folder) throws IOException, GeneralSecurityException, InterruptedException {
        Path store = folder.resolve("store.p12");
        Path said = folder.resolve("keytool.txt");
        List<String> line = new ArrayList<>();
        line.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        line.addAll(List.of("-genkeypair", "-alias", ALIAS, "-keyalg", "EC", "-startdate", "-1d"));
        line.addAll(List.of("-dname", "CN=node", "-ext", "san=ip:127.0.0.1"));
        line.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
        Process keytool = new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();
        try {
            if (!keytool.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS) || keytool.exitValue() != 0) {
                throw new IOException("keytool: " + Files.readString(said));
            }
        } finally {
            keytool.destroyForcibly();
        }
        return KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
    }

    private static Path pem(Path file, String what, byte[] encoded) throws IOException {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded);
        return Files.writeString(file, "-----BEGIN " + what + "-----\n" + lines + "\n-----END " + what + "-----\n");
    }

    public String address() {
        return cluster.addresses();
    }

    /** Returns the PEM file that clients must trust. */
    public Path authority() {
        return authority;
    }

    /** Returns a client with full permissions. */
    public RegistryClient operator() {
        return operator;
    }

    /** Creates a token that may only read and register one service. */
    public NewToken tokenFor(String service) {
        TokenLimits limits = new TokenLimits(List.of(service), List.of(), List.of(), List.of());
        return operator.tokens()
                .create(new TokenRequest(
                        Set.of(Scope.READ, Scope.REGISTER), limits, Optional.empty(), Optional.empty()));
    }

    public void revoke(NewToken token) {
        operator.tokens().revoke(token.info().id());
    }

    @Override
    public void close() {
        operator.close();
        cluster.close();
    }
}
