// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.importer.Feed;
import io.tagbahn.importer.Source;
import io.tagbahn.net.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Connects a source to a scripted API server through real sockets. */
abstract class KubernetesFixture {

    static final Duration INTERVAL = Duration.ofMillis(100);
    static final Duration PATIENT = Duration.ofSeconds(30);
    static final Duration IMPATIENT = Duration.ofMillis(200);
    static final String SLICES = "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices";
    static final String TRUSTING = "certificate-authority: cert.pem, tls-server-name: api.shop.example";
    static final String CERTIFIED = "client-certificate: cert.pem, client-key: key.pem";
    static final String PLUGIN = "exec: {apiVersion: client.authentication.k8s.io/v1, ";

    static Path folder;
    static SSLContext tls;

    final List<AutoCloseable> resources = new ArrayList<>();
    final List<String> warnings = new CopyOnWriteArrayList<>();
    final Watchdog watchdog = closing(new Watchdog(Watchdog.LIMIT_DEFAULT, System::nanoTime));
    Feed feed = new Feed(System::nanoTime);

    /** One certificate serves as the CA, the server's and the client's. Its key is an EC key in PKCS #8. */
    @BeforeAll
    static void createCertificate(@TempDir Path shared) throws Exception {
        folder = shared;
        tls = certificate(folder, "", "dns:api.shop.example");
    }

    static SSLContext certificate(Path folder, String prefix, String name) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC"));
        command.addAll(List.of("-genkeypair -keyalg EC -dname CN=api -ext san=%s -keystore %sstore -storepass changeit"
                .formatted(name, prefix)
                .split(" ", -1)));
        assertThat(new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .start()
                        .waitFor())
                .isZero();
        KeyStore store = KeyStore.getInstance(folder.resolve(prefix + "store").toFile(), "changeit".toCharArray());
        PrivateKey key = (PrivateKey) store.getKey("mykey", "changeit".toCharArray());
        List<X509Certificate> chain = List.of((X509Certificate) store.getCertificate("mykey"));
        writePem(folder.resolve(prefix + "key.pem"), "PRIVATE KEY", key.getEncoded());
        writePem(
                folder.resolve(prefix + "cert.pem"), "CERTIFICATE", chain.get(0).getEncoded());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(Pem.keyManagers(key, chain), Pem.trustManagers(chain), null);
        return context;
    }

    private static void writePem(Path file, String label, byte[] der) throws IOException {
        Files.writeString(
                file,
                "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                        .formatted(label, Base64.getMimeEncoder().encodeToString(der), label));
    }

    @AfterEach
    void closeAll() throws Exception {
        for (int i = resources.size() - 1; i >= 0; i--) {
            resources.get(i).close();
        }
    }

    <T extends AutoCloseable> T closing(T resource) {
        resources.add(resource);
        return resource;
    }

    TestingApiServer plainServer() throws IOException {
        return closing(new TestingApiServer(Optional.empty()));
    }

    static String at(String scheme, int port) {
        return "server: '" + scheme + "://127.0.0.1:" + port + "'";
    }

    ApiServerConfig config(String cluster, String user) throws IOException {
        return config(cluster, user, Map.of());
    }

    ApiServerConfig config(String cluster, String user, Map<String, String> variables) throws IOException {
        Path file = Files.writeString(folder.resolve("kubeconfig"), """
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                clusters: [{name: test, cluster: {%s}}]
                users: [{name: test, user: {%s}}]
                """.formatted(cluster, user));
        return new Kubeconfig(file, variables, warnings::add).read();
    }

    Source start(ApiServerConfig config, Duration patience, String... namespaces) {
        feed = new Feed(System::nanoTime);
        Source source =
                closing(new KubernetesSource(() -> config, Set.of(namespaces), Optional.empty(), INTERVAL, patience));
        source.start(feed, watchdog);
        return source;
    }

    Source imported(String cluster, String user) throws IOException {
        Source source = start(config(cluster, user), PATIENT, "shop");
        awaitPod("192.0.2.1");
        return source;
    }

    static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .until(condition);
    }

    void awaitPod(String address) {
        eventually(() -> feed.take().changes().keySet().stream()
                .anyMatch(key -> key.id().value().contains(address)));
    }

    void awaitFailure(String pattern) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(
                                feed.take().failure().map(Throwable::getMessage).orElse(""))
                        .containsPattern(pattern));
        assertThat(feed.take().contactNanos()).isEmpty();
    }
}
