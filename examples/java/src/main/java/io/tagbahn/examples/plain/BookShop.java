// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.plain;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A service on the JDK's HTTP server that is registered while it runs. */
final class BookShop implements AutoCloseable {

    static final String BOOK = "http://example.org/obras#Livro";

    private final HttpServer server;
    private final Registration registration;
    private final Duration drain;

    private BookShop(HttpServer server, Registration registration, Duration drain) {
        this.server = server;
        this.registration = registration;
        this.drain = drain;
    }

    /** @param drain time for callers to switch to other instances at shutdown */
    static BookShop open(RegistryClient registry, String name, Duration drain) {
        HttpServer server;
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", exchange -> {
            byte[] answer = (name + " sells"
                            + exchange.getRequestURI().getPath().replace('/', ' '))
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            try (OutputStream body = exchange.getResponseBody()) {
                body.write(answer);
            }
        });
        server.start();
        String address = "127.0.0.1:" + server.getAddress().getPort();
        return new BookShop(server, registry.register("bookshop", address, BOOK), drain);
    }

    /** Deregisters, keeps serving for the drain time, and stops. */
    @Override
    public void close() {
        registration.close();
        try {
            new CountDownLatch(1).await(drain.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        server.stop(1);
    }
}
