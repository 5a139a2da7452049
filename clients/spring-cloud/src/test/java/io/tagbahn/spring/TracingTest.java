// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.micrometer.tracing.ScopedSpan;
import io.micrometer.tracing.Tracer;
import io.tagbahn.client.TraceSource;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;

/** A traced application, and a node that exports its spans to a collector. */
class TracingTest {

    private final Queue<String> collected = new ConcurrentLinkedQueue<>();

    private HttpServer collector() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            collected.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(202, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    @Test
    void lookupTraceContinuesInTheRegistry(@TempDir Path folder) throws IOException {
        HttpServer collector = collector();
        String endpoint = "http://127.0.0.1:" + collector.getAddress().getPort() + "/api/v2/spans";
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1, Map.of("trace.endpoint", endpoint));
                ConfigurableApplicationContext consumer = Shop.consumer(
                        cluster.addresses(),
                        "--management.tracing.sampling.probability=1",
                        "--tagbahn.discovery.timeout=" + PATIENCE.toMillis())) {
            assertThat(consumer.getBean(TraceSource.class).traceParent()).isEmpty();

            ScopedSpan span = consumer.getBean(Tracer.class).startScopedSpan("question");
            try {
                consumer.getBean(DiscoveryClient.class).getInstances("books");
            } finally {
                span.end();
            }
            await().untilAsserted(() -> assertThat(String.join("\n", collected))
                    .contains(span.context().traceId(), span.context().spanId()));
        } finally {
            collector.stop(0);
        }
    }
}
