// SPDX-License-Identifier: Apache-2.0
package org.example.payments;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;

/** One-line messages over the JDK's HTTP server. In your services, a web framework takes this place. */
final class Http {

    /** The address to listen at. Providers register it, so their callers must be able to reach it. */
    private static final String HOST = System.getenv().getOrDefault("LISTEN_HOST", "127.0.0.1");

    private static final Executor HANDLERS = new ForkJoinPool(16);

    record Response(int status, String body) {}

    private Http() {}

    /** Serves POST requests below a path, and passes each request's URI to the handler. Port 0 takes a free port. */
    static HttpServer serve(int port, String path, Function<URI, Response> handler) throws IOException {
        // Without this, Nagle's algorithm delays each response on a kept connection.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getAllByName(HOST)[0], port), 0);
        server.createContext(path, exchange -> {
            boolean isPost = exchange.getRequestMethod().equals("POST");
            respond(exchange, isPost ? handler.apply(exchange.getRequestURI()) : new Response(405, "use POST"));
        });
        server.setExecutor(HANDLERS);
        server.start();
        return server;
    }

    /** Tells a readiness probe at {@code /ready}, and whoever reads the output, that the service has started. */
    static void announceReady(HttpServer server) {
        server.createContext("/ready", exchange -> respond(exchange, new Response(200, "ready")));
        System.out.println("ready " + address(server));
    }

    private static void respond(HttpExchange exchange, Response response) throws IOException {
        try (exchange) {
            byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(response.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    static HostPort address(HttpServer server) {
        return new HostPort(Host.parse(HOST), server.getAddress().getPort());
    }

    /** Returns a parameter of a URI's query, or an empty text. */
    static String parameter(URI uri, String name) {
        return Arrays.stream(Objects.toString(uri.getRawQuery(), "").split("&"))
                .filter(each -> each.startsWith(name + "="))
                .map(each -> URLDecoder.decode(each.substring(name.length() + 1), StandardCharsets.UTF_8))
                .findFirst()
                .orElse("");
    }

    /** Does the same as {@code curl -X POST URL}, for an image that has only Java. */
    public static void main(String[] args) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(args[0]))
                .POST(HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofMinutes(1))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        System.out.println(response.body());
    }
}
