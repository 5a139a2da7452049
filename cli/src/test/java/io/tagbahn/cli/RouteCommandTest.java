// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class RouteCommandTest {

    @TempDir
    private Path folder;

    @Test
    void routesFromHttpsToMutualTlsUntilItIsStopped() throws Exception {
        TestingCertificates files = new TestingCertificates(folder.resolve("tls"));
        files.issue("local", "ip:127.0.0.1");
        SSLContext tls = files.context();
        HttpsServer backend = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.setHttpsConfigurator(new HttpsConfigurator(tls) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters mutual = tls.getDefaultSSLParameters();
                mutual.setNeedClientAuth(true);
                parameters.setSSLParameters(mutual);
            }
        });
        backend.createContext("/", exchange -> {
            exchange.getResponseHeaders()
                    .add("Seen", exchange.getRequestHeaders().getFirst("X-Forwarded-Proto"));
            exchange.getResponseHeaders()
                    .add("Seen", exchange.getRequestHeaders().getFirst("X-Forwarded-For"));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        backend.start();
        TestingRun run = new TestingRun();
        try (TestingNode node = TestingNode.start(folder.resolve("node"));
                RegistryClient registry = TestClients.connect(node.address())) {
            Map.of("orders", "127.0.0.1", "misnamed", "localhost")
                    .forEach((service, host) -> registry.register(
                            Instance.of(
                                            new ServiceName(service),
                                            HostPort.parse(host + ":"
                                                    + backend.getAddress().getPort()))
                                    .withMetadata(Map.of("secure", "true")),
                            List.of()));
            CompletableFuture<Outcome> outcome = CompletableFuture.supplyAsync(
                    () -> run.run(
                            "route",
                            "--registry=" + node.address(),
                            "--listen=127.0.0.1:0",
                            "--to=orders",
                            "--access-log=-",
                            "--listen-cert=" + files.certificate(),
                            "--listen-key=" + files.key(),
                            "--trust-forwarded",
                            "--drain-timeout=1s",
                            "--upstream-cert=" + files.certificate(),
                            "--upstream-key=" + files.key(),
                            "--upstream-ca=" + files.authority()),
                    task -> new Thread(task).start());
            await().until(() -> run.out().endsWith("\n") || outcome.isDone());
            assertThat(run.out()).as(run.err()).matches("ready http=127.0.0.1:[0-9]+\n");
            HttpClient client = HttpClient.newBuilder().sslContext(tls).build();
            var request = HttpRequest.newBuilder(URI.create(run.out().strip().replace("ready http=", "https://")))
                    .header("Tagbahn-Caller", "check\"out")
                    .header("X-Forwarded-For", "192.0.2.1");

            var verified = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            var misnamed = client.send(
                    request.header("Tagbahn-Service", "misnamed").build(), HttpResponse.BodyHandlers.ofString());
            run.stop().raise();

            assertThat(verified.version()).isEqualTo(HttpClient.Version.HTTP_2);
            assertThat(verified.headers().allValues("Seen")).containsExactly("https", "192.0.2.1, 127.0.0.1");
            assertThat(misnamed.statusCode()).isEqualTo(503);
            assertThat(outcome.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).exitCode())
                    .isZero();
            assertThat(run.err())
                    .contains("\"status\":\"204\"", "cannot connect to misnamed")
                    .contains("\"caller\":\"192.0.2.1\",\"callerName\":\"check\\\"out\"");
        } finally {
            run.stop().raise();
            backend.stop(0);
        }
    }

    @Tag("slow")
    @Test
    void unknownNamespaceStopsTheRouter() throws Exception {
        try (TestingNode node = TestingNode.start(folder.resolve("node"))) {
            Outcome outcome =
                    TestingRun.of("route", "--registry=" + node.address(), "--listen=127.0.0.1:0", "--namespace=prod");

            assertThat(outcome.exitCode()).isNotZero();
            assertThat(outcome.err()).contains("namespace 'prod' does not exist");
        }
    }

    @Test
    void badOptionsAreUsageErrorsThatNameTheCause() throws IOException {
        Path routes = Files.writeString(folder.resolve("routes.yaml"), "routes:\n  - to: {servise: a}\n");
        Map.of(
                        "--routes=" + routes,
                        "routes.yaml:2: servise: unknown key",
                        "--admin=nonsense",
                        "--admin",
                        "--listen-cert=a.pem",
                        "--listen-key",
                        "--upstream-ca=" + routes,
                        "routes.yaml",
                        "--rate-limit=-1",
                        "--rate-limit",
                        "--request-timeout=2h",
                        "--request-timeout",
                        "--trace-endpoint=collector",
                        "--trace-endpoint")
                .forEach((option, error) -> {
                    Outcome outcome = TestingRun.of("route", "--registry=127.0.0.1:1", "--listen=127.0.0.1:0", option);
                    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(2);
                    assertThat(outcome.err()).contains(error);
                });
    }
}
