// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A real node, and a scripted Consul or Eureka to import from. */
abstract class ImportFixture {

    static final String CATALOG = "/v1/catalog/services";
    static final String WEB = "/v1/health/service/web";
    static final String APPS = "/eureka/apps";

    static TestingNode node;

    /** The body for each path, or a status code. */
    final Map<String, String> responses = new ConcurrentHashMap<>();

    /** The credentials of each request. */
    final List<String> requests = new CopyOnWriteArrayList<>();

    /** A further response header for a path, as NAME=VALUE. */
    final Map<String, String> headers = new ConcurrentHashMap<>();

    HttpServer source;

    @BeforeAll
    static void startNode(@TempDir Path data) {
        node = TestingNode.start(
                data, Map.of("http.listen", "127.0.0.1:0", "compat.consul", "true", "compat.eureka", "true"));
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @BeforeEach
    void startSource() throws IOException {
        source = HttpServer.create();
        serve(source);
    }

    void serve(HttpServer server) throws IOException {
        source = server;
        source.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        source.createContext("/", this::respond);
        source.start();
    }

    @AfterEach
    void removeAll() {
        source.stop(0);
        new TestingRun()
                .input("instances: []")
                .run("apply", "-f", "-", "--prune", "--yes", "--registry", node.address());
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String response = responses.getOrDefault(exchange.getRequestURI().getRawPath(), "404");
            String credentials = exchange.getRequestHeaders().getFirst("X-Consul-Token") + " "
                    + exchange.getRequestHeaders().getFirst("Authorization");
            requests.add(credentials);
            boolean isStatus = response.matches("\\d{3}");
            exchange.getResponseHeaders().add("Location", url() + "/elsewhere");
            exchange.getResponseHeaders().add("Connection", "close");
            Optional.ofNullable(headers.get(exchange.getRequestURI().getRawPath()))
                    .map(header -> header.split("=", 2))
                    .ifPresent(header -> exchange.getResponseHeaders().add(header[0], header[1]));
            exchange.sendResponseHeaders(isStatus ? Integer.parseInt(response) : 200, 0);
            while (response.equals("endless")) {
                exchange.getResponseBody().write(new byte[1 << 20]);
            }
            exchange.getResponseBody().write((isStatus ? credentials : response).getBytes(UTF_8));
        }
    }

    String url() {
        return (source instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + source.getAddress().getPort();
    }

    static String entry(String id, int port, String status) {
        return """
                {"Node": {"Node": "vm", "Address": "10.0.0.1"},
                 "Service": {"ID": "%s", "Service": "web", "Port": %d, "Tags": ["v2", "web", "a b"]},
                 "Checks": [{"CheckID": "ping", "ServiceID": "%1$s", "Status": "%s"}]}""".formatted(id, port, status);
    }

    void consulHas(String... entries) {
        responses.put(WEB, "[" + String.join(",", entries) + "]");
        responses.put(CATALOG, "{\"consul\": [], \"web\": []}");
    }

    void eurekaHas(String... idsAndStatuses) {
        String instances = Stream.of(idsAndStatuses)
                .map(each -> """
                        {"app": "SHOP", "instanceId": "%s", "status": "%s", "hostName": "10.0.0.2", "ipAddr": "10.0.0.2",
                         "port": {"$": 80, "@enabled": "true"}, "dataCenterInfo": {"name": "MyOwn"}}""".formatted((Object[]) each.split(" ")))
                .collect(Collectors.joining(","));
        responses.put(
                APPS,
                "{\"applications\": {\"application\": [{\"name\": \"SHOP\", \"instance\": [" + instances + "]}]}}");
    }

    String[] arguments(String from, String... options) {
        return Stream.concat(
                        Stream.of("import", "--from", from, url(), "--registry", node.address()), Stream.of(options))
                .toArray(String[]::new);
    }

    Outcome importFrom(String from, String... options) {
        return TestingRun.of(arguments(from, options));
    }

    static String discover(String service) {
        return TestingRun.at(node, "discover", service).out();
    }
}
