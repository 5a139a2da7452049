// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.importer.Feed;
import io.tagbahn.importer.Origin;
import io.tagbahn.importer.Source;
import io.tagbahn.importer.kubernetes.TestingProxy.Behaviour;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.net.Pem;
import io.tagbahn.text.SystemError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads a scripted API server through real sockets, with each kind of kubeconfig and each kind of failure. */
final class KubernetesSourceTest {

    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final Duration PATIENT = Duration.ofSeconds(30);
    private static final Duration IMPATIENT = Duration.ofMillis(200);
    private static final String SLICES = "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices";
    private static final String TRUSTING = "certificate-authority: cert.pem, tls-server-name: api.shop.example";
    private static final String CERTIFIED = "client-certificate: cert.pem, client-key: key.pem";
    private static final String PLUGIN = "exec: {apiVersion: client.authentication.k8s.io/v1, ";

    private static Path folder;
    private static SSLContext tls;

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Watchdog watchdog = closing(new Watchdog(Watchdog.LIMIT_DEFAULT, System::nanoTime));
    private Feed feed = new Feed(System::nanoTime);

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

    private <T extends AutoCloseable> T closing(T resource) {
        resources.add(resource);
        return resource;
    }

    private TestingApiServer plainServer() throws IOException {
        return closing(new TestingApiServer(Optional.empty()));
    }

    private static String at(String scheme, int port) {
        return "server: '" + scheme + "://127.0.0.1:" + port + "'";
    }

    private ApiServerConfig config(String cluster, String user) throws IOException {
        return config(cluster, user, Map.of());
    }

    private ApiServerConfig config(String cluster, String user, Map<String, String> variables) throws IOException {
        Path file = Files.writeString(folder.resolve("kubeconfig"), """
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                clusters: [{name: test, cluster: {%s}}]
                users: [{name: test, user: {%s}}]
                """.formatted(cluster, user));
        return new Kubeconfig(file, variables, warnings::add).read();
    }

    private Source start(ApiServerConfig config, Duration patience, String... namespaces) {
        feed = new Feed(System::nanoTime);
        Source source =
                closing(new KubernetesSource(() -> config, Set.of(namespaces), Optional.empty(), INTERVAL, patience));
        source.start(feed, watchdog);
        return source;
    }

    private Source imported(String cluster, String user) throws IOException {
        Source source = start(config(cluster, user), PATIENT, "shop");
        awaitPod("192.0.2.1");
        return source;
    }

    private static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .until(condition);
    }

    private void awaitPod(String address) {
        eventually(() -> feed.take().changes().keySet().stream()
                .anyMatch(key -> key.id().value().contains(address)));
    }

    private void awaitFailure(String pattern) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(
                                feed.take().failure().map(Throwable::getMessage).orElse(""))
                        .containsPattern(pattern));
        assertThat(feed.take().contactNanos()).isEmpty();
    }

    @Test
    void watchNeedsNoWebSocketAndContinuesFromItsVersion() throws IOException {
        TestingApiServer server = plainServer();
        imported(at("http", server.port()), "");
        eventually(() -> server.watches.containsKey(SLICES));
        HttpExchange watch = Objects.requireNonNull(server.watches.remove(SLICES));

        TestingApiServer.write(watch, "{'type': 'MODIFIED', 'object': " + TestingApiServer.slice("192.0.2.2") + "}");
        awaitPod("192.0.2.2");
        watch.close();

        eventually(() -> server.watches.containsKey(SLICES));
        HttpExchange next = Objects.requireNonNull(server.watches.get(SLICES));
        assertThat(next.getRequestURI().getQuery()).endsWith("resourceVersion=2");
        server.podAddress = "192.0.2.3";
        TestingApiServer.write(next, "{'type': 'ERROR', 'object': {'code': 410}}");
        awaitPod("192.0.2.3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"import-watch", "import-probe"})
    @Tag("slow")
    void stalledThreadEndsTheContactsAndIsReported(String thread) throws IOException {
        TestingApiServer server = plainServer();
        ApiServerConfig plain = config(at("http", server.port()), "");
        CountDownLatch released = new CountDownLatch(1);
        AtomicBoolean hanging = new AtomicBoolean();
        Credentials.Source credentials = patience -> {
            if (Thread.currentThread().getName().equals(thread) && hanging.get()) {
                released.await();
            }
            return plain.credentials().current(patience);
        };
        // A watch that the server ends is continued, so the importer stays current in between.
        server.endsWatches = true;
        start(
                new ApiServerConfig(
                        plain.server(),
                        plain.proxy(),
                        plain.authority(),
                        plain.serverName(),
                        plain.insecure(),
                        plain.headers(),
                        credentials,
                        plain.account(),
                        plain.warnings()),
                IMPATIENT,
                "shop");
        watchdog.start();
        awaitPod("192.0.2.1");

        hanging.set(true);
        eventually(() -> watchdog.stalledCount() > 0);
        long lastContactNanos = feed.take().contactNanos().orElseThrow();
        assertThat(Duration.ofNanos(System.nanoTime() - lastContactNanos)).isGreaterThan(IMPATIENT.multipliedBy(10));

        released.countDown();
        eventually(
                () -> watchdog.stalledCount() == 0 && feed.take().contactNanos().orElseThrow() != lastContactNanos);
    }

    @Test
    void reloadTakesNewCredentialsButNotAnotherServer() throws IOException {
        TestingApiServer server = plainServer();
        TestingApiServer other = plainServer();
        config(at("http", server.port()), "token: first");
        List<String> reported = new CopyOnWriteArrayList<>();
        KubernetesSource source = closing(new KubernetesSource(
                Optional.of(folder.resolve("kubeconfig")),
                Map.of(),
                Set.of("shop"),
                Optional.empty(),
                INTERVAL,
                reported::add));
        source.start(feed, watchdog);
        awaitPod("192.0.2.1");

        config(at("http", server.port()), "token: second");
        source.reload();
        config(at("http", other.port()), "token: third");
        source.reload();
        assertThat(reported).anyMatch(warning -> warning.contains("restart the importer"));
        Files.writeString(folder.resolve("kubeconfig"), "{");
        source.reload();
        assertThat(reported).anyMatch(warning -> warning.contains("not a valid kubeconfig"));
        config(at("http", server.port()), "tokenFile: late, colour: red");
        source.reload();

        server.requests.clear();
        eventually(() -> server.requests.stream()
                .anyMatch(request -> "Bearer second".equals(request.getFirst("Authorization"))));
        assertThat(other.requests).isEmpty();

        Files.writeString(folder.resolve("late"), "fourth");
        eventually(() -> server.requests.stream()
                .anyMatch(request -> "Bearer fourth".equals(request.getFirst("Authorization"))));
        assertThat(reported).filteredOn(warning -> warning.contains("colour")).hasSize(1);
    }

    @Test
    void silentWatchIsReplaced() throws IOException {
        TestingApiServer server = plainServer();
        start(config(at("http", server.port()), ""), IMPATIENT, "shop");
        awaitPod("192.0.2.1");

        server.podAddress = "192.0.2.2";

        awaitPod("192.0.2.2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SILENT    | no complete response within \\d+ms; check the network
            RESET     | Connection reset; check the address
            NOT_HTTP  | the response is not HTTP; check that the URL
            CUT_SHORT | closed before the response was complete; check
            WEB_PAGE  | is not Kubernetes.s JSON.*; check that the URL
            """)
    void brokenConnectionIsNamed(Behaviour behaviour, String message) throws IOException {
        TestingProxy broken = closing(new TestingProxy(behaviour, 0));

        start(config(at("http", broken.port()), ""), IMPATIENT, "shop");

        awaitFailure("cannot read Kubernetes at http://127.0.0.1:\\d+: .*" + message);
    }

    @Test
    void closedPortIsNamed() throws IOException {
        TestingApiServer server = plainServer();
        server.close();

        start(config(at("http", server.port()), ""), PATIENT, "shop");

        awaitFailure(
                SystemError.connectionRefused().message() + "; check the address, and that the API server is running");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            401 | the credentials were rejected .*; replace the token
            403 | may not watch (services)?(endpointslices)? in the namespace shop; grant
            503 | status 503 .not today.; check the health
            """)
    void refusedWatchIsNamedAndIsNoContact(int status, String message) throws IOException {
        TestingApiServer server = plainServer();
        server.status = exchange -> exchange.getRequestURI().getQuery().contains("watch=true") ? status : 200;

        start(config(at("http", server.port()), "token: secret"), PATIENT, "shop");

        awaitFailure(message);
    }

    @Tag("slow")
    @Test
    void namespaceThatLosesItsRoleDoesNotStopTheOthers() throws IOException {
        TestingApiServer server = plainServer();
        start(config(at("http", server.port()), ""), PATIENT, "gone", "shop");
        awaitPod("192.0.2.1");

        server.status = exchange -> exchange.getRequestURI().getPath().contains("/gone/") ? 403 : 200;
        eventually(() -> server.watches.size() == 4);
        server.watches.values().forEach(HttpExchange::close);

        eventually(() -> feed.take().unreadable().equals(Set.of("gone")));
        assertThat(feed.take().problems()).singleElement().asString().contains("in the namespace gone");
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tls-server-name: api.shop.example | not issued by a trusted CA.*; check certificate-authority
            certificate-authority: cert.pem   | certificate was refused: .*127.0.0.1.*; set tls-server-name
            certificate-authority: none.pem   | none.pem: no such file
            certificate-authority: key.pem    | key.pem: contains no certificate
            """)
    void untrustedServerIsNamed(String cluster, String message) throws IOException {
        TestingApiServer server = closing(new TestingApiServer(Optional.of(tls)));

        start(config(at("https", server.port()) + ", " + cluster, CERTIFIED), PATIENT, "shop");

        awaitFailure(message);
        assertThat(server.requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "CONNECT, http://me:secret@, Proxy-Authorization: Basic bWU6c2VjcmV0",
        "CONNECT, http://me@shop:p@ss@, Proxy-Authorization: Basic bWVAc2hvcDpwQHNz",
        "SOCKS, socks5://, hidden.invalid"
    })
    void proxyCarriesMutualTlsWithAnotherServerName(Behaviour behaviour, String prefix, String line)
            throws IOException {
        TestingApiServer server = closing(new TestingApiServer(Optional.of(tls)));
        TestingProxy proxy = closing(new TestingProxy(behaviour, server.port()));

        imported(
                "server: 'hidden.invalid:6443/prefix/', " + TRUSTING + ", proxy-url: '" + prefix + "127.0.0.1:"
                        + proxy.port() + "'",
                CERTIFIED);

        assertThat(proxy.lines).contains(line);
        eventually(() -> server.watches.containsKey("/prefix" + SLICES));
    }

    @Test
    void proxyThatRefusesIsNamedWithoutItsPassword() throws IOException {
        TestingProxy proxy = closing(new TestingProxy(Behaviour.NEEDS_PASSWORD, 0));

        start(
                config(
                        "server: 'https://hidden.invalid', proxy-url: 'http://me:secret@127.0.0.1:" + proxy.port()
                                + "'",
                        ""),
                PATIENT,
                "shop");

        awaitFailure("through the proxy 127.0.0.1:\\d+: the proxy refused the tunnel with status 407");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            api.shop.example | other.example                 | true
            api.shop.example | 'a, shop.example'             | false
            shop.example     | .shop.example                 | true
            api.shop.example | *.SHOP.example:443            | false
            api.shop.example | api.shop.example:6443         | true
            192.0.2.130      | 192.0.2.128/25                | false
            192.0.2.127      | '192.0.2.128/25,::/0,junk/99' | true
            [2001:db8::1]    | 2001:db8::/32                 | false
            api.shop.example | *                             | false
            127.0.0.1        | ''                            | false
            """)
    void environmentChoosesTheProxy(String host, String exceptions, boolean isProxied) {
        assertThat(Proxies.of(
                                URI.create("https://" + host),
                                Map.of("https_proxy", "proxy.example:3128", "NO_PROXY", exceptions))
                        .isPresent())
                .isEqualTo(isProxied);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            username: me, password: secret                 | Authorization             | Basic bWU6c2VjcmV0
            token: embedded, tokenFile: token              | Authorization             | Bearer rotated
            token: embedded, tokenFile: missing            | Authorization             | Bearer embedded
            as: me, as-groups: [ops]                       | Impersonate-Group         | ops
            as: me, as-user-extra: {shop/team: [payments]} | Impersonate-Extra-shop%2Fteam | payments
            """)
    void userBecomesHeaders(String user, String header, String value) throws IOException {
        TestingApiServer server = plainServer();
        Files.writeString(folder.resolve("token"), "rotated\r\n");

        imported(at("http", server.port()), user + ", colour: red");

        assertThat(server.requests).allMatch(headers -> value.equals(headers.getFirst(header)));
        assertThat(warnings).singleElement().asString().endsWith(": the field colour is unknown and has no effect");
    }

    private static void plugin(String script) throws IOException {
        Path file = Files.writeString(folder.resolve("plugin"), "#!/bin/sh\ncd \"$(dirname \"$0\")\"\n" + script);
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void pluginGetsItsInformationMayComplainAndRunsAgainAfterARejection() throws IOException {
        TestingApiServer server = plainServer();
        server.status =
                exchange -> "Bearer a-b-2".equals(exchange.getRequestHeaders().getFirst("Authorization")) ? 200 : 401;
        plugin("""
                echo "$KUBERNETES_EXEC_INFO" >>runs
                echo 'an update is available' >&2
                echo '{"status": {"token": "'$1-$PART-$(sed -n '$=' runs)'"}}'
                """);

        imported(
                at("http", server.port())
                        + ", extensions: [{name: client.authentication.k8s.io/exec, extension: {n: 1, s: '1'}}]",
                PLUGIN + "command: ./plugin, args: [a], env: [{name: PART, value: b}], provideClusterInfo: true}");

        assertThat(Files.readAllLines(folder.resolve("runs")))
                .hasSize(2)
                .allSatisfy(info -> assertThat(info)
                        .contains("\"interactive\":false", "127.0.0.1", "\"config\":{\"n\":1,\"s\":\"1\"}"));
        assertThat(warnings).singleElement().asString().endsWith("an update is available");
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ./plugin  | echo session expired >&2; exit 3 | exited with code 3: session expired; check
            ./plugin  | echo secret                      | did not print a valid ExecCredential; check
            ./plugin  | exec sleep 60                    | did not finish within
            ./missing | ''                               | does not start .*; get it from us
            """)
    void failingPluginIsQuoted(String command, String script, String message) throws IOException {
        plugin(script);

        start(
                config(
                        at("http", plainServer().port()),
                        PLUGIN + "command: " + command + ", installHint: get it from us}"),
                IMPATIENT,
                "shop");

        awaitFailure(message);
    }

    @ParameterizedTest
    @CsvSource({"hidden.invalid", "127.0.0.1"})
    void credentialsDoNotLeaveTheHostWithoutTls(String host) throws IOException {
        TestingApiServer server = plainServer();
        TestingProxy proxy = closing(new TestingProxy(Behaviour.SOCKS, server.port()));

        imported(
                "server: 'http://%s:%d', proxy-url: 'socks5://127.0.0.1:%d'"
                        .formatted(host, server.port(), proxy.port()),
                "token: secret");

        assertThat(server.requests).noneMatch(headers -> headers.containsKey("Authorization"));
        assertThat(warnings).singleElement().asString().contains("server", "no credentials are sent");
    }

    @ParameterizedTest
    @CsvSource({"hidden.invalid, token: secret, https", "hidden.invalid, '', http", "localhost, token: secret, http"})
    void remoteServerWithoutASchemeUsesTlsForCredentials(String host, String user, String scheme) throws IOException {
        assertThat(config("server: '" + host + ":6443'", user).server()).hasScheme(scheme);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http  | ''                                      | ''                                      | test  | next
            https | ''                                      | idp-certificate-authority: idp-cert.pem | test  | next
            https | certificate-authority: cluster-cert.pem | ''                                      | test  | next
            http  | certificate-authority: cert.pem         | ''                                      | other | next
            http  | certificate-authority: cert.pem         | ''                                      | test  | ''
            """)
    void rejectedOidcTokenIsRefreshed(
            String scheme, String cluster, String provider, String laterContext, String refreshToken) throws Exception {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        HttpServer issuer = scheme.equals("http") ? HttpServer.create(address, 0) : HttpsServer.create(address, 0);
        if (issuer instanceof HttpsServer secure) {
            secure.setHttpsConfigurator(new HttpsConfigurator(
                    certificate(folder, cluster.isEmpty() ? "idp-" : "cluster-", "ip:127.0.0.1")));
        }
        String url = scheme + "://127.0.0.1:" + issuer.getAddress().getPort();
        String rotation = refreshToken.isEmpty() ? "" : ", 'refresh_token': '" + refreshToken + "'";
        List<String> headers = new CopyOnWriteArrayList<>();
        issuer.createContext("/", exchange -> {
            exchange.getRequestHeaders().values().forEach(headers::addAll);
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, 0);
            TestingApiServer.write(
                    exchange, "{'token_endpoint': '" + url + "/token', 'id_token': 'renewed'" + rotation + "}");
            exchange.close();
        });
        issuer.start();
        resources.add(() -> issuer.stop(0));
        TestingApiServer server = plainServer();
        server.status =
                exchange -> "Bearer renewed".equals(exchange.getRequestHeaders().getFirst("Authorization")) ? 200 : 401;
        ApiServerConfig config = config(
                at("http", server.port()) + ", " + cluster,
                "as: admin, auth-provider: {name: oidc, config: {id-token: old, refresh-token: first, client-id: a,"
                        + " client-secret: b, idp-issuer-url: '" + url + "', " + provider + "}}");
        Path file = folder.resolve("kubeconfig");
        Files.writeString(
                file, Files.readString(file).replace("current-context: test", "current-context: " + laterContext));

        start(config, PATIENT, "shop");

        awaitPod("192.0.2.1");
        assertThat(headers).contains("Basic YTpi").doesNotContain("Bearer old", "admin");
        assertThat(file)
                .content()
                .contains("renewed", laterContext, refreshToken.isEmpty() ? "first" : refreshToken)
                .doesNotContain("-data");
    }

    @Test
    void oidcIssuerIsReachedThroughTheProxyOfTheEnvironment() throws Exception {
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, 0);
            TestingApiServer.write(
                    exchange, "{'token_endpoint': 'http://issuer.invalid/token', 'id_token': 'renewed'}");
            exchange.close();
        });
        proxy.start();
        resources.add(() -> proxy.stop(0));
        TestingApiServer server = plainServer();
        server.status =
                exchange -> "Bearer renewed".equals(exchange.getRequestHeaders().getFirst("Authorization")) ? 200 : 401;
        ApiServerConfig config = config(
                at("http", server.port()),
                "auth-provider: {name: oidc, config: {id-token: old, refresh-token: first, client-id: a,"
                        + " client-secret: b, idp-issuer-url: 'http://issuer.invalid'}}",
                Map.of("HTTP_PROXY", "127.0.0.1:" + proxy.getAddress().getPort()));

        start(config, PATIENT, "shop");

        awaitPod("192.0.2.1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            proxy-url: 'ftp://proxy'              | ""                              | proxy-url: must be a URL with a host and the scheme
            proxy-url: 'socks5://me:secret@proxy' | ""                              | proxy-url: a SOCKS proxy with a password
            certificate-authority-data: '?secret' | ""                              | certificate-authority-data must be a PEM file
            certificate-authority: cert.pem, insecure-skip-tls-verify: true | ""    | insecure-skip-tls-verify cannot be used with
            ""                                    | auth-provider: {name: gcp}      | auth-provider must be oidc
            ""                                    | token: secret, username: me     | username cannot be used with a token
            ""                                    | as-groups: [ops]                | require the field 'as'
            ""                                    | client-certificate: cert.pem    | requires client-key
            ""                                    | token: [secret                  | is not a valid kubeconfig at line 4,
            ""                                    | exec: {command: login}          | exec needs the apiVersion
            "" | exec: {apiVersion: client.authentication.k8s.io/v1, command: login, interactiveMode: Always} | interactiveMode must be
            """)
    void unusableFieldIsRefusedByName(String cluster, String user, String message) {
        assertThatThrownBy(() -> config("server: 'https://hidden.invalid', " + cluster, user))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }

    @Test
    void clustersThatShareACaGetDifferentNamesAndAdoptEarlierCopies() throws Exception {
        List<Origin> origins = new ArrayList<>();
        for (String uid : List.of("one", "one", "two", "", "")) {
            TestingApiServer server = plainServer();
            server.uid = Optional.of(uid).filter(each -> !each.isEmpty());
            origins.add(imported(at("http", server.port()) + ", certificate-authority: cert.pem", "")
                    .origin());
        }

        byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(folder.resolve("cert.pem")));
        assertThat(origins)
                .allMatch(origin -> origin.formerNames()
                        .contains("kubernetes-" + HexFormat.of().formatHex(hash, 0, 4)));
        assertThat(origins.get(0).name()).isEqualTo(origins.get(1).name());
        assertThat(origins.subList(1, 5)).extracting(Origin::name).doesNotHaveDuplicates();
        String claims = Base64.getUrlEncoder()
                .encodeToString("{\"kubernetes.io\": {\"serviceaccount\": {\"uid\": \"u\"}}}".getBytes(UTF_8));
        assertThat(ApiServerConfig.accountOf("head." + claims + ".signature")).contains("u");
    }

    @Test
    void noClusterIsGuessed() throws IOException {
        Path empty = Files.writeString(folder.resolve("kubeconfig"), "kind: Config\n");

        assertThatThrownBy(() -> new KubernetesSource(
                        Optional.empty(), Map.of(), Set.of(), Optional.empty(), INTERVAL, warnings::add))
                .hasMessageContaining("is required outside a pod");
        assertThatThrownBy(() -> new KubernetesSource(
                        Optional.of(empty), Map.of(), Set.of(), Optional.empty(), INTERVAL, warnings::add))
                .hasMessageContaining("has no current context");
    }
}
