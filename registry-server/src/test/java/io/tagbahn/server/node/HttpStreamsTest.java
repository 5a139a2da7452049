// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** Event streams from a real node. */
@Tag("extended")
final class HttpStreamsTest {

    @TempDir
    private Path folder;

    private Node node;
    private TestingWeb web;

    @BeforeEach
    void start() {
        node = TestNodes.start(
                folder,
                Map.of(
                        "node.drain", "3s",
                        // A whole round of large changes must fit between a reader's stall and its close.
                        "http.stalled-timeout", "10s"));
        web = new TestingWeb(node.httpAddress().orElseThrow());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void register(String id, String service) {
        assertThat(web.put("/v1/instances/" + id, "{'service':'" + service + "','host':'10.0.0.1','port':80}")
                        .status())
                .isEqualTo(200);
    }

    /** A stream reader on a plain socket. */
    private final class Reader implements AutoCloseable {
        private final Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                node.httpAddress().orElseThrow().getPort());
        private final BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        private String id = "";

        Reader(String path, String lastEventId) throws IOException {
            socket.setSoTimeout(20_000);
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nhost: localhost\r\naccept: text/event-stream\r\n"
                                    + (lastEventId.isEmpty() ? "" : "last-event-id: " + lastEventId + "\r\n") + "\r\n")
                            .getBytes(UTF_8));
        }

        /** The data of the next event of a kind. Skips chunk sizes and comments. */
        String next(String kind) throws IOException {
            String event = "";
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith("id: ")) {
                    id = line.substring(4);
                } else if (line.startsWith("event: ")) {
                    event = line.substring(7);
                } else if (line.startsWith("data: ") && event.equals(kind)) {
                    return line.substring(6);
                }
            }
            throw new AssertionError("the stream ended without " + kind);
        }

        /** All lines until the end. */
        List<String> rest() throws IOException {
            List<String> all = new ArrayList<>();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                all.add(line);
            }
            return all;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static int instances(String data) throws IOException {
        return new ObjectMapper().readTree(data).at("/tags/0/instances").size();
    }

    @Test
    void readerGetsTheCurrentStateAndThenEachChange() throws IOException {
        register("a", "s");
        try (Reader reader = new Reader("/v1/watch?tag=s", "")) {
            assertThat(instances(reader.next("change"))).isEqualTo(1);
            register("b", "s");
            assertThat(instances(reader.next("change"))).isEqualTo(2);
            web.delete("/v1/instances/a");
            assertThat(instances(reader.next("change"))).isEqualTo(1);
        }
        await().until(() -> node.counters().join().getOrDefault("http.streams-open", -1L) == 0L);
    }

    @Test
    void streamWithDeltasSendsOnlyWhatHasChangedEvenAfterItResumes() throws IOException {
        register("a", "s");
        register("b", "s");
        String last;
        try (Reader reader = new Reader("/v1/watch?tag=s&delta=true", "")) {
            assertThat(reader.next("change")).contains("\"a\"", "\"b\"").doesNotContain("delta");
            register("c", "s");
            assertThat(instances(reader.next("change"))).isEqualTo(1);
            last = reader.id;
        }
        web.delete("/v1/instances/a");
        try (Reader reader = new Reader("/v1/watch?tag=s&delta=true", last)) {
            assertThat(reader.next("change"))
                    .contains("\"base\":\"" + last + "\"", "\"baseRows\":3", "\"removed\":[\"a\"]", "\"tags\":[]");
        }
    }

    @Test
    void resumingFromTheLastEventMissesAndRepeatsNothing() throws IOException {
        register("a", "s");
        String last;
        try (Reader reader = new Reader("/v1/watch?tag=s", "")) {
            reader.next("change");
            last = reader.id;
        }
        try (Reader reader = new Reader("/v1/watch?tag=s", last)) {
            await().until(() -> node.counters().join().getOrDefault("http.streams-open", -1L) == 1L);
            long before = node.counters().join().getOrDefault("http.events", -1L);
            register("b", "s");
            assertThat(instances(reader.next("change"))).isEqualTo(2);
            assertThat(node.counters().join().getOrDefault("http.events", -1L)).isEqualTo(before + 1);
            last = reader.id;
        }
        register("c", "s");
        try (Reader reader = new Reader("/v1/watch?tag=s", last)) {
            assertThat(instances(reader.next("change"))).isEqualTo(3);
        }
    }

    @Test
    void identicalStreamsShareAWatchThatSurvivesAnyReaderLeaving() throws IOException {
        register("a", "s");
        List<Reader> readers = new ArrayList<>();
        try (Reader other = new Reader("/v1/watch?tag=t", "")) {
            other.next("change");
            for (int i = 0; i < 30; i++) {
                readers.add(new Reader("/v1/watch?tag=s", ""));
                assertThat(instances(readers.get(i).next("change"))).isEqualTo(1);
            }
            // One per query on each of the few event loops.
            await().untilAsserted(
                            () -> assertThat(web.get("/metrics").response().body())
                                    .containsPattern("\ntagbahn_watch_readers [2-9]\\.0\n"));
            for (Reader first : readers.subList(0, 20)) {
                first.close();
            }
            register("b", "s");
            for (Reader left : readers.subList(20, 30)) {
                assertThat(instances(left.next("change"))).isEqualTo(2);
            }
            register("c", "t");
            assertThat(other.next("change")).contains("\"c\"").doesNotContain("\"b\"");
        } finally {
            for (Reader reader : readers) {
                reader.close();
            }
        }
    }

    @Test
    void theCatalogueIsFollowedAsAStream() throws IOException {
        register("a", "s");
        try (Reader reader = new Reader("/v1/catalog", "")) {
            assertThat(reader.next("change")).contains("\"reset\":true").contains("\"s\"");
            register("b", "t");
            assertThat(reader.next("change")).contains("\"added\":[\"t\"]");
        }
    }

    @Test
    void invalidQueryIsRejectedWithAnHttpStatus() {
        for (String query : List.of("", "?tag=%3Ca", "?concept=x&tag=y", "?concept=relative", "?tag=a&mode=any")) {
            assertThat(web.send(web.request("/v1/watch" + query).header("accept", "text/event-stream"))
                            .status())
                    .as(query)
                    .isEqualTo(400);
        }
    }

    // Many readers follow constantly changing data while health and metrics are requested.
    @Test
    void manyReadersNeedNoThreadEachAndDoNotBlockHealthOrMetrics() throws IOException {
        register("i0", "s0");
        int threads = Thread.activeCount();
        List<Reader> readers = new ArrayList<>();
        try {
            for (int i = 0; i < 400; i++) {
                readers.add(new Reader("/v1/watch?tag=s" + i % 20, ""));
            }
            await().until(() -> node.counters().join().getOrDefault("http.streams-open", -1L) == 400L);
            for (int i = 0; i < 100; i++) {
                register("i" + i, "s" + i % 20);
                assertThat(web.get("/health/live").status()).isEqualTo(200);
                if (i % 5 == 0) {
                    TestingWeb.Answer metrics = web.get("/metrics");
                    assertThat(metrics.status()).isEqualTo(200);
                    assertThat(metrics.response().body()).contains("tagbahn_http_streams");
                }
            }
            for (int i = 0; i < readers.size(); i++) {
                int found = 0;
                while (found < 5) {
                    found = instances(readers.get(i).next("change"));
                }
            }
            assertThat(Thread.activeCount()).isLessThan(threads + 50);
        } finally {
            for (Reader reader : readers) {
                reader.close();
            }
        }
    }

    @Test
    void aSlowReaderCostsNoMoreThanItsLastEventAndIsClosed() throws IOException {
        String metadata = "x".repeat(60_000);
        try (Reader reader = new Reader("/v1/watch?tag=s", "")) {
            await().until(() -> node.counters().join().getOrDefault("http.streams-open", -1L) == 1L);
            reader.socket.setReceiveBufferSize(4_096);
            AtomicInteger rounds = new AtomicInteger();
            AtomicInteger quietRounds = new AtomicInteger();
            await().until(() -> {
                long before = node.counters().join().getOrDefault("http.events", -1L);
                rounds.incrementAndGet();
                for (int i = 0; i < 40; i++) {
                    web.put(
                            "/v1/instances/i" + i,
                            "{'service':'s','host':'10.0.0.1','port':80,'metadata':{'r':'" + rounds + "','k':'"
                                    + metadata + "'}}");
                }
                Map<String, Long> counts = node.counters().join();
                boolean open = counts.getOrDefault("http.streams-open", -1L) == 1L;
                if (open && counts.getOrDefault("http.events", -1L) == before) {
                    quietRounds.incrementAndGet(); // many changes happened, but nothing was written to this reader
                }
                return counts.getOrDefault("http.closed.stalled-reader", 0L) == 1L;
            });
            assertThat(quietRounds).hasPositiveValue();
        }
    }

    @Test
    void streamsEndCleanlyWhenTheNodeStops() throws IOException {
        register("a", "s");
        try (Reader reader = new Reader("/v1/watch?tag=s", "")) {
            reader.next("change");
            node.close();
            assertThat(reader.rest()).endsWith("0", "");
        }
    }
}
