// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tagbahn.server.node.Node;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;

/** Counts a node's Thrift calls, apart from the requests for its status, whose number depends on the time that has passed. */
final class ServedCalls {

    private ServedCalls() {}

    static long of(Node node) {
        URI uri = URI.create(
                "http://127.0.0.1:" + node.httpAddress().orElseThrow().getPort() + "/metrics");
        try (InputStream metrics = uri.toURL().openStream()) {
            long statuses = new String(metrics.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("tagbahn_calls_total{") && line.contains("operation=\"status\""))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
            return node.rpcStats().calls() - statuses;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
