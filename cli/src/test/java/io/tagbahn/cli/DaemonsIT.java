// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node, a router and an importer as processes whose output nobody reads, and that get SIGHUP. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class DaemonsIT {

    /** Sends both outputs to a pipe that is full and never read. */
    private static final String BLOCKED = """
            mkfifo pipe.$$ && exec 3<>pipe.$$
            dd if=/dev/zero of=pipe.$$ bs=512 oflag=nonblock 2>/dev/null
            exec "$@" >&3 2>&3""";

    /** Under nohup, the process would otherwise never see the signal. */
    private static final String HEARING_HANG_UP = "exec env --default-signal=HUP \"$@\"";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<TestingProcess> processes = new ArrayList<>();
    private final Set<String> sourceTokens = ConcurrentHashMap.newKeySet();
    private final Path folder;
    private final HttpServer server;

    private volatile int sourcePort = 1;

    /** Starts a server that is both a service's instance and a Consul with one service. */
    DaemonsIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                sourceTokens.add(String.valueOf(exchange.getRequestHeaders().getFirst("X-Consul-Token")));
                String body = switch (exchange.getRequestURI().getPath()) {
                    case "/v1/catalog/services" -> "{\"web\": []}";
                    case "/v1/health/service/web" -> """
                            [{"Node": {"Node": "n", "Address": "127.0.0.1"}, "Checks": [],
                              "Service": {"ID": "web-1", "Service": "web", "Address": "127.0.0.1", "Port": %d}}]""".formatted(sourcePort);
                    default -> "";
                };
                exchange.sendResponseHeaders(200, body.isEmpty() ? -1 : 0);
                if (!body.isEmpty()) {
                    exchange.getResponseBody().write(body.getBytes(UTF_8));
                }
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        processes.forEach(TestingProcess::close);
        server.stop(0);
    }

    private TestingProcess start(String script, String arguments) {
        List<String> line = new ArrayList<>(
                List.of("-c", script, "sh", TestingProcess.script().toString()));
        line.addAll(List.of(arguments.split(" ", -1)));
        TestingProcess process = TestingProcess.start(
                folder,
                Path.of("/bin/sh"),
                Map.of("TAGBAHN_JVM_OPTS", "-XX:TieredStopAtLevel=1"),
                line.toArray(String[]::new));
        processes.add(process);
        return process;
    }

    private static String freeAddress() {
        return "127.0.0.1:" + FreePorts.next();
    }

    private String serverAddress() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private String send(String method, String target) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://" + target))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .timeout(PATIENCE)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private void awaitOk(String target) {
        eventually(() -> send("GET", target).startsWith("200"));
    }

    private static void eventually(Callable<Boolean> condition) {
        await().ignoreExceptions().until(condition);
    }

    private void terminateAll() {
        for (int i = processes.size() - 1; i >= 0; i--) {
            assertThat(processes.get(i).terminate().exitCode(PATIENCE)).isZero();
        }
    }

    @Test
    void allKeepWorkingAndStopWhileNobodyReadsTheirOutput() throws IOException, InterruptedException {
        String node = freeAddress();
        String web = freeAddress();
        String router = freeAddress();
        String routerAdmin = freeAddress();
        String importerAdmin = freeAddress();
        start(BLOCKED, "serve -v --data-dir=data --listen=" + node + " --set=http.listen=" + web);
        awaitOk(web + "/health/ready");
        start(
                BLOCKED,
                "route --to=orders --access-log=- --registry=" + node + " --listen=" + router + " --admin="
                        + routerAdmin);
        start(
                BLOCKED,
                "import --follow --interval=1s --from=consul http://" + serverAddress() + " --registry=" + node
                        + " --admin=" + importerAdmin);

        for (int port = 1; port <= 2; port++) {
            sourcePort = port;
            String listed = "\"port\":" + port;
            eventually(() -> send("GET", web + "/v1/services/web/instances").contains(listed));
        }
        try (RegistryClient registry = RegistryClient.connect(node)) {
            String id = registry.register("orders", serverAddress()).id().value();
            awaitOk(router + "/");
            for (int i = 0; i < 2_000; i++) {
                assertThat(send("GET", router + "/" + "x".repeat(600))).startsWith("200");
            }
            eventually(() -> !send("GET", routerAdmin + "/metrics").contains("\ntagbahn_log_lines_dropped_total 0"));
            assertThat(send("GET", routerAdmin + "/metrics")).contains("\ntagbahn_log_lines_dropped_total ");

            assertThat(send("DELETE", web + "/v1/instances/" + id.replace("/", "%2F")))
                    .startsWith("204");
            assertThat(send("GET", web + "/v1/services/orders/instances")).doesNotContain(serverAddress());
            eventually(() -> Files.readString(folder.resolve("data/audit.log")).contains("\"deregister\""));
        }
        for (String probe : List.of(
                web + "/health/ready",
                routerAdmin + "/health",
                importerAdmin + "/health",
                importerAdmin + "/health/live")) {
            awaitOk(probe);
        }
        terminateAll();
    }

    @Test
    void hangUpReloadsFilesAndStopsNothing() throws Exception {
        TestingCertificates certificates = new TestingCertificates(folder.resolve("tls"));
        certificates.issue("node", "ip:127.0.0.1");
        Path settings = Files.writeString(
                folder.resolve("node.conf"),
                "http.listen=off\ntls.cert=" + certificates.certificate() + "\ntls.key=" + certificates.key() + "\n");
        Files.writeString(folder.resolve("routes.yaml"), "routes: [{match: {prefix: /}, to: {service: orders}}]");
        Path credentials = Files.writeString(folder.resolve("credentials"), "first");
        TestingProcess node = start(HEARING_HANG_UP, "serve --data-dir=data --listen=127.0.0.1:0 --config=node.conf");
        String registry = " --registry=" + node.awaitLine("ready ") + " --tls-ca=" + certificates.authority();
        TestingProcess router = start(HEARING_HANG_UP, "route --routes=routes.yaml --listen=127.0.0.1:0" + registry);
        router.awaitLine("ready ");
        start(
                        HEARING_HANG_UP,
                        "import --follow --interval=1s --credentials-file=credentials --from=consul http://"
                                + serverAddress() + registry)
                .awaitLine("ready: 1 copy");
        TestingProcess service =
                start(HEARING_HANG_UP, "register --name=orders --address=" + serverAddress() + registry);
        service.awaitLine("registered ");

        Files.writeString(credentials, "second");
        Files.writeString(settings, "lease.default=1m\n", StandardOpenOption.APPEND);
        for (TestingProcess process : processes) {
            process.signal("HUP");
        }

        eventually(() -> node.err().contains("reloaded the TLS certificate"));
        eventually(() -> node.err().contains("restart the node to apply"));
        eventually(() -> router.err().contains("reloaded routes.yaml"));
        eventually(() -> sourceTokens.contains("second"));
        assertThat(processes).allMatch(process -> process.handle().isAlive());
        terminateAll();
        assertThat(service.err()).contains("deregistered");
    }
}
