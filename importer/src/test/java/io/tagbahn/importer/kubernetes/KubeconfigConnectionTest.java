// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tagbahn.importer.Origin;
import io.tagbahn.importer.kubernetes.TestingProxy.Behaviour;
import io.tagbahn.model.InvalidArgument;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Connects to an API server with each kind of kubeconfig: certificates, proxies and credentials. */
@Tag("extended")
final class KubeconfigConnectionTest extends KubernetesFixture {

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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{current-context: a, contexts: [{name: a, context: {cluster: a}}], clusters: [{name: a, cluster: CLUSTER}]}",
                """
                {
                \t"current-context": "a",
                \t"contexts": [{"name": "a", "context": {"cluster": "a"}}],
                \t"clusters": [{"name": "a", "cluster":
                \t\t{"server": "https:\\/\\/right.invalid", "insecure-skip-tls-verify": true}}]
                }""",
                "CONTEXT clusters: [{name: a, cluster: {server: 'https://right.invalid', insecure-skip-tls-verify: yes}}]",
                "CONTEXT clusters: []\nclusters: [{name: a, cluster: CLUSTER}]",
                "CONTEXT clusters: [{name: b, cluster: &shared CLUSTER}, {name: a, cluster: {<<: *shared}}]",
                "CONTEXT clusters: [{name: a, cluster: CLUSTER}]\n---\n",
                "CONTEXT clusters: [{name: a, cluster: CLUSTER}]\napiVersion: v1\nkind: Config\npreferences: {}\nusers: null\n"
                        + "extensions: [{name: info, extension: {last-update: 2026-01-05T10:00:00Z, version: 1.30}}]",
                "current-context: 2026-01-05\ncontexts: [{name: '2026-01-05', context: {cluster: a}}]\n"
                        + "clusters: [{name: a, cluster: CLUSTER}]"
            })
    void yamlIsReadAsKubectlReadsIt(String text) throws IOException {
        Path file = Files.writeString(
                folder.resolve("kubeconfig"),
                text.replace("CONTEXT ", "current-context: a\ncontexts: [{name: a, context: {cluster: a}}]\n")
                        .replace("CLUSTER", "{server: 'https://right.invalid', insecure-skip-tls-verify: true}"));

        ApiServerConfig config = new Kubeconfig(file, Map.of(), warnings::add).read();

        assertThat(config.server()).hasToString("https://right.invalid");
        assertThat(config.insecure()).isTrue();
        assertThat(warnings).isEmpty();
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

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void httpsIssuerCannotSendTheRefreshTokenToHttp(boolean redirects) throws Exception {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        List<String> unencrypted = new CopyOnWriteArrayList<>();
        HttpServer plain = HttpServer.create(address, 0);
        plain.createContext("/", exchange -> {
            unencrypted.add(exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(400, -1);
        });
        HttpsServer issuer = HttpsServer.create(address, 0);
        issuer.setHttpsConfigurator(new HttpsConfigurator(certificate(folder, redirects + "-", "ip:127.0.0.1")));
        String url = "https://127.0.0.1:" + issuer.getAddress().getPort();
        String plainUrl = "http://127.0.0.1:" + plain.getAddress().getPort();
        List<String> methods = new CopyOnWriteArrayList<>();
        issuer.createContext("/", exchange -> {
            methods.add(exchange.getRequestMethod());
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().set("Location", plainUrl + "/token");
            exchange.sendResponseHeaders(exchange.getRequestMethod().equals("POST") ? 307 : 200, 0);
            TestingApiServer.write(exchange, "{'token_endpoint': '" + (redirects ? url : plainUrl) + "/token'}");
            exchange.close();
        });
        for (HttpServer server : List.of(plain, issuer)) {
            server.start();
            resources.add(() -> server.stop(0));
        }
        ApiServerConfig config = config(
                at("http", plainServer().port()),
                "auth-provider: {name: oidc, config: {refresh-token: first, client-id: a, client-secret: b,"
                        + " idp-issuer-url: '" + url + "', idp-certificate-authority: " + redirects + "-cert.pem}}");

        assertThatThrownBy(() -> config.credentials().current(Duration.ofMinutes(1)))
                .hasMessageContaining(redirects ? "cannot get an id-token" : "could read the refresh token");
        assertThat(methods).containsExactlyElementsOf(redirects ? List.of("GET", "POST") : List.of("GET"));
        assertThat(unencrypted).isEmpty();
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
