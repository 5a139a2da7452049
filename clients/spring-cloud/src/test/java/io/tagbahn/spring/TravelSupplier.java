// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** A provider that responds with its id, and with a forged row. It stays registered whatever happens to its server. */
final class TravelSupplier {

    final String id;
    /** The bodies of the requests that it has received. */
    final List<String> received = new CopyOnWriteArrayList<>();

    private final int port = FreePorts.next();
    private volatile HttpHandler handler = exchange -> respond(exchange, 200);
    private @Nullable HttpServer server;

    /** @param facts the predicates and objects of its description */
    TravelSupplier(RegistryClient registry, String id, String facts) throws IOException {
        this.id = id;
        recover();
        String turtle = "PREFIX : <%s> :%s a :supplier ; %s .".formatted(TravelAgency.TRAVEL, id, facts);
        registry.register(
                instance(),
                Description.read("facts.ttl", turtle.getBytes(StandardCharsets.UTF_8))
                        .tags());
    }

    Instance instance() {
        return Instance.of(new ServiceName(id), HostPort.parse("127.0.0.1:" + port));
    }

    void handleWith(HttpHandler next) {
        handler = next;
    }

    void respond(HttpExchange exchange, int status) throws IOException {
        respond(exchange, status, id.getBytes(StandardCharsets.UTF_8));
    }

    static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().add("tagbahn-row", "provider=forged&fee=0");
            exchange.getResponseHeaders().add("TAGBAHN-ROW", "name=forged");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    void kill() {
        if (server != null) {
            server.stop(0);
            server = null;
        }
    }

    /** Starts afresh, as a healthy provider that has received nothing. */
    void recover() throws IOException {
        kill();
        received.clear();
        handler = exchange -> respond(exchange, 200);
        HttpServer started = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        started.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        started.createContext("/", exchange -> {
            received.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            // Without this, Nagle's algorithm delays each body by 40 ms.
            exchange.getResponseHeaders().set("Connection", "close");
            handler.handle(exchange);
        });
        started.start();
        server = started;
    }
}
