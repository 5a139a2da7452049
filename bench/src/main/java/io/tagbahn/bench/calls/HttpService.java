// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A small thread-per-request HTTP service. Requests queue when all threads are busy. */
final class HttpService implements AutoCloseable {

    /** Header with the caller's remaining time, in milliseconds. */
    static final String DEADLINE = "X-Deadline-Millis";

    private static final int WAITING_MAX = 10_000;

    static {
        // The JDK server writes headers and body separately. With Nagle's algorithm, the body can wait 40 ms for a
        // delayed ACK.
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    private final HttpServer server;
    private final ExecutorService threads;

    /** Handles requests. */
    interface Handler {
        /**
         * Handles a request; may block.
         *
         * @param left the caller's remaining time, if it sent a deadline
         */
        Answer on(String path, Optional<Duration> left) throws InterruptedException;
    }

    /** An HTTP status and body. */
    record Answer(int status, String text) {
        static Answer of(String text) {
            return new Answer(200, text);
        }
    }

    private HttpService(HttpServer server, ExecutorService threads) {
        this.server = server;
        this.threads = threads;
    }

    /** @param port 0 to pick a free port */
    static HttpService start(int port, int threadCount, Handler handler) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                threadCount, threadCount, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(WAITING_MAX), task -> {
                    Thread thread = new Thread(task, "service");
                    thread.setDaemon(true);
                    return thread;
                });
        server.setExecutor(threads);
        server.createContext("/", exchange -> answer(exchange, handler));
        server.start();
        return new HttpService(server, threads);
    }

    private static void answer(HttpExchange exchange, Handler handler) throws IOException {
        try (exchange) {
            Optional<Duration> left = Optional.ofNullable(
                            exchange.getRequestHeaders().getFirst(DEADLINE))
                    .map(millis -> Duration.ofMillis(Long.parseLong(millis)));
            Answer answer;
            try {
                answer = handler.on(exchange.getRequestURI().getPath(), left);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            byte[] bytes = answer.text().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(answer.status(), bytes.length);
            try (OutputStream body = exchange.getResponseBody()) {
                body.write(bytes);
            }
        }
    }

    int port() {
        return server.getAddress().getPort();
    }

    /** Stops accepting connections, and gives requests in flight a second to finish. */
    void drain() {
        server.stop(1);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
