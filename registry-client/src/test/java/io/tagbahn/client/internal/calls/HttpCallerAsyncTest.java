// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.calls.BulkheadConfig;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Asynchronous requests, each of which waits for its response on a thread of the caller. */
final class HttpCallerAsyncTest {

    private static final int REQUESTS = 100;

    @Test
    void moreRequestsThanWorkersAreInFlightAndClosingAtOnceLosesNone() throws IOException {
        List<HttpExchange> held = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), REQUESTS);
        server.createContext("/", held::add);
        server.start();
        Instance host = Instance.of(
                new ServiceName("books"),
                HostPort.parse("127.0.0.1:" + server.getAddress().getPort()));
        CallerConfig config = CallerConfig.defaults()
                .withTimeout(PATIENCE)
                .withBulkhead(BulkheadConfig.defaults().withPerHostMax(REQUESTS));
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://books/")).build();
        try {
            HttpCaller caller = HttpCaller.of(Caller.of(List.of(host), TestingHosts.BOOKS, config));
            var calls = Stream.generate(() -> caller.sendAsync(request, BodyHandlers.discarding()))
                    .limit(REQUESTS)
                    .toList();
            caller.close();

            await().until(() -> held.size() == REQUESTS);
            for (HttpExchange exchange : held) {
                exchange.sendResponseHeaders(204, -1);
                exchange.close();
            }

            assertThat(calls).map(call -> call.join().statusCode()).containsOnly(204);
        } finally {
            server.stop(0);
        }
    }
}
