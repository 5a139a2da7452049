// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.ToIntFunction;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** Serves the Service {@code shop/cards} and its slice, without WebSockets. A watch stays silent until it is told otherwise. */
final class TestingApiServer implements AutoCloseable {

    private static final String SERVICE =
            "{'metadata': {'namespace': 'shop', 'name': 'cards'}, 'spec': {'ports': [{'name': 'http'}]}}";

    final List<Headers> requests = new CopyOnWriteArrayList<>();
    final List<String> serverNames = new CopyOnWriteArrayList<>();

    /** The latest watch of each path. */
    final Map<String, HttpExchange> watches = new ConcurrentHashMap<>();

    volatile ToIntFunction<HttpExchange> status = exchange -> 200;
    volatile boolean endsWatches;
    volatile String podAddress = "192.0.2.1";
    volatile Optional<String> uid = Optional.empty();

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** @param tls if present, a client certificate is required too */
    TestingApiServer(Optional<SSLContext> tls) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        server = tls.isEmpty() ? HttpServer.create(address, 0) : HttpsServer.create(address, 0);
        if (server instanceof HttpsServer secure) {
            secure.setHttpsConfigurator(new HttpsConfigurator(tls.get()) {
                @Override
                public void configure(HttpsParameters connection) {
                    SSLParameters parameters = getSSLContext().getDefaultSSLParameters();
                    parameters.setNeedClientAuth(true);
                    connection.setSSLParameters(parameters);
                }
            });
        }
        server.setExecutor(threads);
        server.createContext("/", this::respond);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    static String slice(String address) {
        return "{'metadata': {'namespace': 'shop', 'name': 'a', 'resourceVersion': '2', 'labels': {'kubernetes.io/service-name': 'cards'}},"
                + " 'addressType': 'IPv4', 'ports': [{'name': 'http', 'port': 80}], 'endpoints': [{'addresses': ['"
                + address + "']}]}";
    }

    private void respond(HttpExchange exchange) throws IOException {
        requests.add(exchange.getRequestHeaders());
        if (exchange instanceof HttpsExchange secure && secure.getSSLSession() instanceof ExtendedSSLSession session) {
            session.getRequestedServerNames()
                    .forEach(name -> serverNames.add(new String(name.getEncoded(), StandardCharsets.US_ASCII)));
        }
        String path = exchange.getRequestURI().getPath();
        int code = status.applyAsInt(exchange);
        exchange.sendResponseHeaders(code, 0);
        if (code == 200 && exchange.getRequestURI().getQuery().contains("watch=true")) {
            write(exchange, "");
            watches.put(path, exchange);
            if (endsWatches) {
                exchange.close();
            }
            return;
        }
        String items = "";
        if (path.contains("/shop/")) {
            items = path.endsWith("services") ? SERVICE : slice(podAddress);
        } else if (path.contains("/default/")) {
            items = uid.map(each -> "{'metadata': {'name': 'kubernetes', 'uid': '" + each + "'}}")
                    .orElse("");
        }
        write(
                exchange,
                code == 200
                        ? "{'metadata': {'resourceVersion': '1'}, 'items': [" + items + "]}"
                        : "{'message': 'not today'}");
        exchange.close();
    }

    static void write(HttpExchange exchange, String json) throws IOException {
        exchange.getResponseBody().write((json.replace('\'', '"') + "\n").getBytes(StandardCharsets.UTF_8));
        exchange.getResponseBody().flush();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
