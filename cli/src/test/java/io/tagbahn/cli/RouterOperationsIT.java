// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A router process under log rotation, certificate renewal and DNS rebinding. */
@Tag("slow")
final class RouterOperationsIT {

    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final Path folder;
    private final TestingNode node;
    private final List<HttpServer> backends = new ArrayList<>();

    RouterOperationsIT(@TempDir Path folder) {
        this.folder = folder;
        this.node = TestingNode.start(
                folder.resolve("node"), Map.of("compat.eureka", "true", "http.listen", "127.0.0.1:0"));
    }

    @AfterEach
    void stop() {
        backends.forEach(backend -> backend.stop(0));
        node.close();
    }

    @Test
    void accessLogIsReopenedAndForeignHostsCannotNameATarget() throws IOException, InterruptedException {
        Path log = folder.resolve("access.log");
        try (RegistryClient registry = TestClients.connect(node.address());
                TestingProcess router = route("--access-log=" + log, "--to=orders", "--admin=127.0.0.1:0")) {
            registry.register("orders", "127.0.0.1:" + serve(HttpServer.create(ANY_PORT, 0)));
            String[] ports = router.awaitLine("ready http=")
                    .replaceAll("(admin=)?127.0.0.1:", "")
                    .split(" ", -1);
            await().until(() -> get(ports[0], "/before", "localhost").contains(" 204 "));
            await().until(() -> Files.readString(log).contains("\"204\""));

            Path rotated = Files.move(log, folder.resolve("access.log.1"));
            router.signal("USR1");

            assertThat(get(ports[0], "/after", "localhost")).contains(" 204 ");
            await().until(() -> Files.exists(log) && Files.readString(log).contains("/after"));
            assertThat(Files.readString(rotated)).contains("/before").doesNotContain("/after");

            for (String local :
                    List.of("LOCALHOST:1", "127.0.0.1", "[::1]:3000", "orders", "orders.service.tagbahn.")) {
                assertThat(get(ports[0], "/", local + "\r\nTagbahn-Service: orders"))
                        .as(local)
                        .contains(" 204 ");
            }
            for (String foreign : List.of("page.example:3000", "localhost.page.example", "127.0.0.1.page.example.")) {
                assertThat(get(ports[0], "/", foreign + "\r\nTagbahn-Service: orders"))
                        .as(foreign)
                        .contains(" 421 ");
                assertThat(get(ports[1], "/metrics", foreign)).as(foreign).contains(" 421 ");
            }
            assertThat(get(ports[0], "/", "shop.example"))
                    .as("the default target")
                    .contains(" 204 ");
        }
    }

    @Test
    void allowedHostsAlsoLimitTheDefaultTarget() throws IOException {
        try (RegistryClient registry = TestClients.connect(node.address());
                TestingProcess router = route("--allowed-host=Shop.Example", "--to=orders")) {
            registry.register("orders", "127.0.0.1:" + serve(HttpServer.create(ANY_PORT, 0)));
            String port = router.awaitLine("ready http=127.0.0.1:");

            await().until(() ->
                    get(port, "/", "shop.example\r\nTagbahn-Service: orders").contains(" 204 "));
            assertThat(get(port, "/", "page.example")).contains(" 421 ", "--allowed-host");
        }
    }

    @Test
    void certificatesAreReloadedAndASecureOnlyEurekaInstanceGetsTls() throws Exception {
        TestingCertificates current = new TestingCertificates(folder.resolve("current"));
        TestingCertificates next = new TestingCertificates(folder.resolve("next"));
        current.issue("first", "ip:127.0.0.1");
        next.issue("second", "ip:127.0.0.1");
        SSLContext before = current.context();
        HttpsServer backend = HttpsServer.create(ANY_PORT, 0);
        backend.setHttpsConfigurator(new HttpsConfigurator(next.context()));
        registerWithEureka(serve(backend));
        try (TestingProcess router = route(
                "--to=vault",
                "--listen-cert=" + current.certificate(),
                "--listen-key=" + current.key(),
                "--upstream-ca=" + current.authority())) {
            URI url = URI.create("https://" + router.awaitLine("ready http="));
            assertThat(status(url, before))
                    .as("the instance's CA is not trusted yet")
                    .isEqualTo(503);

            Files.writeString(current.key(), "half a file");
            await().until(() -> router.err().contains("cannot reload the TLS files"));
            assertThat(status(url, before)).isEqualTo(503);

            Files.write(current.key(), Files.readAllBytes(next.key()));
            Files.write(current.certificate(), Files.readAllBytes(next.certificate()));
            Files.write(current.authority(), Files.readAllBytes(next.authority()));
            await().ignoreExceptions().until(() -> status(url, next.context()) == 204);
        }
    }

    private void registerWithEureka(int securePort) throws IOException, InterruptedException {
        String instance = """
                {"instance": {"app": "VAULT", "instanceId": "1", "hostName": "127.0.0.1", "ipAddr": "127.0.0.1", "status": "UP",
                  "dataCenterInfo": {"name": "MyOwn"}, "leaseInfo": {"durationInSecs": 600},
                  "port": {"$": 80, "@enabled": "false"}, "securePort": {"$": %d, "@enabled": "true"}}}""".formatted(securePort);
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node.httpPort() + "/eureka/apps/VAULT"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(instance))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(204);
    }

    private TestingProcess route(String... options) throws IOException {
        List<String> args = new ArrayList<>(List.of("route", "--registry=" + node.address(), "--listen=127.0.0.1:0"));
        args.addAll(List.of(options));
        return TestingProcess.start(folder, TestingProcess.script(), Map.of(), args.toArray(String[]::new));
    }

    private int serve(HttpServer backend) {
        backend.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        backend.start();
        backends.add(backend);
        return backend.getAddress().getPort();
    }

    private static int status(URI url, SSLContext tls) throws IOException, InterruptedException {
        return HttpClient.newBuilder()
                .sslContext(tls)
                .build()
                .send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    /** Returns the whole response. The host may be followed by further header lines. */
    private static String get(String port, String path, String host) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port))) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            String request = "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
