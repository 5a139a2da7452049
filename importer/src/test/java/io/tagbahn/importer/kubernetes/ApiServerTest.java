// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single requests to an API server, in the cases in which the JDK's defaults differ from kubectl. */
final class ApiServerTest {

    private static final String CERTIFIED = "client-certificate: cert.pem, client-key: key.pem";

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path folder;

    private ApiServerConfig config(String cluster, String user) throws IOException {
        Path file = Files.writeString(folder.resolve("kubeconfig"), """
                current-context: only
                contexts: [{name: only, context: {cluster: only, user: only}}]
                users: [{name: only, user: {%s}}]
                clusters: [{name: only, cluster: {%s}}]
                """.formatted(user, cluster));
        return new Kubeconfig(file, Map.of(), warnings::add).read();
    }

    private int get(String cluster, String user) throws Exception {
        try (ApiServer server = new ApiServer(config(cluster, user), Duration.ofSeconds(30))) {
            return get(server);
        }
    }

    private static int get(ApiServer server) throws Exception {
        return server.get("list", "/api/v1/services?limit=1", (response, request) -> response.status());
    }

    @Tag("extended")
    @Test
    void brokenFilesAreReportedOnceAndTheirLastGoodVersionsStayInUse() throws Exception {
        Path token = Files.writeString(folder.resolve("token"), "first");
        try (TestingApiServer server =
                        new TestingApiServer(Optional.of(KubernetesFixture.certificate(folder, "", "dns:kubernetes")));
                ApiServer client = new ApiServer(
                        config(secure(server.port(), "kubernetes"), CERTIFIED + ", tokenFile: token"),
                        Duration.ofSeconds(30))) {
            assertThat(get(client)).isEqualTo(200);

            Files.delete(token);
            Files.writeString(folder.resolve("key.pem"), "half a file");
            assertThat(List.of(get(client), get(client))).containsOnly(200);
            Files.writeString(token, "second");
            assertThat(get(client)).isEqualTo(200);

            assertThat(server.requests)
                    .map(request -> request.getFirst("Authorization"))
                    .containsExactly("Bearer first", "Bearer first", "Bearer first", "Bearer second");
            assertThat(warnings).hasSize(2);
        }
    }

    @ParameterizedTest
    @CsvSource({"429, 0, 3, 4", "503, 0, 3, 4", "429, , 1, 2"})
    void requestIsRepeatedIfTheServerAsks(int status, String retryAfter, int refusals, int requests) throws Exception {
        try (TestingApiServer server = refusing(status, retryAfter, refusals)) {
            assertThat(get("server: 'http://127.0.0.1:" + server.port() + "'", ""))
                    .isEqualTo(200);
            assertThat(server.requests).hasSize(requests);
        }
    }

    @ParameterizedTest
    @CsvSource({"429, 0, 11", "429, 3600, 1", "503, , 1", "403, 0, 1"})
    void retriesAreLimited(int status, String retryAfter, int requests) throws IOException {
        try (TestingApiServer server = refusing(status, retryAfter, Integer.MAX_VALUE)) {
            assertThatThrownBy(() -> get("server: 'http://127.0.0.1:" + server.port() + "'", ""))
                    .hasMessageContaining("status " + status);
            assertThat(server.requests).hasSize(requests);
        }
    }

    private static TestingApiServer refusing(int status, String retryAfter, int times) throws IOException {
        TestingApiServer server = new TestingApiServer(Optional.empty());
        server.status = exchange -> {
            if (retryAfter != null) {
                exchange.getResponseHeaders().set("Retry-After", retryAfter);
            }
            return server.requests.size() <= times ? status : 200;
        };
        return server;
    }

    @Tag("extended")
    @Test
    void serverNameWithoutADotIsSent() throws Exception {
        try (TestingApiServer server =
                new TestingApiServer(Optional.of(KubernetesFixture.certificate(folder, "", "dns:kubernetes")))) {
            assertThat(get(secure(server.port(), "kubernetes"), CERTIFIED)).isEqualTo(200);
            assertThat(server.serverNames).containsExactly("kubernetes");
        }
    }

    /** The server is OpenSSL's, because the JDK's refuses such a name. */
    @Tag("extended")
    @Test
    void serverNameWithAnUnderscoreIsVerified() throws Exception {
        KubernetesFixture.certificate(folder, "", "dns:kubernetes,dns:*.shop.example");
        Process server = new ProcessBuilder(
                        "openssl s_server -accept 127.0.0.1:0 -cert cert.pem -key key.pem -www".split(" "))
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader printed = server.inputReader(StandardCharsets.UTF_8)) {
            String accept = printed.lines()
                    .filter(line -> line.startsWith("ACCEPT"))
                    .findFirst()
                    .orElseThrow();
            int port = Integer.parseInt(accept.substring(accept.lastIndexOf(':') + 1));

            assertThat(get(secure(port, "kube_api.shop.example"), "")).isEqualTo(200);
            for (String wrong : List.of("other", "kube_api", "kube_api.eu.shop.example", "a_b.other.example")) {
                assertThatThrownBy(() -> get(secure(port, wrong), "")).hasMessageContaining("certificate was refused");
            }
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private static String secure(int port, String name) {
        return "server: 'https://127.0.0.1:" + port + "', certificate-authority: cert.pem, tls-server-name: " + name;
    }

    @Test
    void proxyPasswordEndsAtTheLastAtSign() throws IOException {
        for (String address : List.of("squid:3128", "[2001:db8::1]:3128")) {
            URI proxy = proxy("http://me:a@b@c@" + address);

            assertThat(Urls.address(proxy)).isEqualTo(address);
            assertThat(Urls.userInfo(proxy)).contains("me:a@b@c");
        }
    }

    @Test
    void proxyPasswordThatNeedsEncodingIsNamedButNotShown() {
        for (String password : List.of("secret#1", "secret/1", "secret?1", "secret 1", "secret%", "123/secret")) {
            assertThatThrownBy(() -> proxy("http://me:" + password + "@squid:3128"))
                    .hasMessageContaining("percent-encode")
                    .hasMessageNotContaining("secret");
        }
    }

    private URI proxy(String url) throws IOException {
        return config("server: 'https://kube', proxy-url: '" + url + "'", "")
                .proxy()
                .orElseThrow();
    }

    @Test
    void hostsMayHaveUnderscores() throws IOException {
        ApiServerConfig config =
                config("server: 'https://kube_api:6443/k8s/', proxy-url: 'http://me:a%40b+c@squid_1:3128'", "");
        URI proxy = config.proxy().orElseThrow();

        assertThat(config.base()).isEqualTo("https://kube_api:6443/k8s");
        assertThat(Urls.address(proxy)).isEqualTo("squid_1:3128");
        assertThat(Urls.userInfo(proxy)).contains("me:a@b+c");
        assertThatThrownBy(() -> config("server: 'https://kube_api:70000'", "")).hasMessageContaining("server must be");
    }
}
