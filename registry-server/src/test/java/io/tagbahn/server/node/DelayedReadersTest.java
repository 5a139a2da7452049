// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.HeartbeatQuery;
import io.tagbahn.thrift.LeaseRef;
import io.tagbahn.thrift.TagDiscoveryQuery;
import io.tagbahn.thrift.WatchQuery;
import io.tagbahn.thrift.WatchTarget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.thrift.TBase;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.protocol.TMessage;
import org.apache.thrift.protocol.TMessageType;
import org.apache.thrift.transport.TIOStreamTransport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients that read large responses slowly or not at all, at a node's limit for unsent responses. */
@SuppressWarnings("NullAway.Init") // each test starts the node with its own limits
final class DelayedReadersTest {

    private static final int INSTANCES = 90;
    private static final int METADATA_BYTES = 60_000;

    /** A result has at least this size, which is more than the kernel's buffers take. */
    private static final int RESULT_BYTES = INSTANCES * METADATA_BYTES;

    /** The limit holds at most this many results. */
    private static final int RESULTS_MAX = 6;

    private static final String LIMIT = "32MiB";
    private static final int CLIENTS = 20;

    enum Read {
        /** A stream with a result of its own. */
        STREAM,
        SAME_STREAM,
        HTTP_POLL,
        HTTP_LOOKUP,
        THRIFT_POLL,
        /** Two polls with the same sequence id. */
        THRIFT_POLLS,
        THRIFT_LOOKUP
    }

    @TempDir
    private Path folder;

    private final List<Socket> sockets = new ArrayList<>();
    private Node node;
    private TestingWeb web;
    private TestingCaller thrift;
    private LeaseRef lease;

    private void start(String limit, String stalledTimeout) {
        Map<String, String> settings = new HashMap<>(Map.of("http.outbound-bytes", limit, "lease.default", "1h"));
        settings.put("http.stalled-timeout", stalledTimeout);
        settings.put("http.idle-timeout", stalledTimeout);
        settings.put("rpc.stalled-frame-timeout", stalledTimeout);
        node = TestNodes.start(folder, settings);
        web = new TestingWeb(node.httpAddress().orElseThrow());
        thrift = new TestingCaller(node.address());
        for (int i = 0; i < INSTANCES; i++) {
            thrift.register(TestingCaller.instance("large-" + i, "large", "127.0.0.1", 1 + i)
                    .setMetadata(Map.of("notes", "n".repeat(METADATA_BYTES))));
        }
        lease = new LeaseRef(
                "small",
                thrift.register(TestingCaller.instance("small", "small", "127.0.0.1", 1))
                        .getGeneration());
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        thrift.close();
        node.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"STREAM", "HTTP_POLL", "THRIFT_POLL", "THRIFT_POLLS"})
    @Tag("slow")
    void watchersThatStopReadingAreClosedAndCostOthersNothing(Read read) throws Exception {
        start(LIMIT, "1h");
        Socket slow = request(read);
        await().until(() -> slow.getInputStream().available() > 0);
        CompletableFuture<Void> slowResult =
                CompletableFuture.runAsync(() -> readSlowly(slow), task -> new Thread(task).start());
        for (int i = 0; i < CLIENTS; i++) {
            request(read);
        }

        await().until(() -> {
            assertHeartbeatsPass();
            assertThat(web.get("/v1/watch?tag=small").status()).isEqualTo(200);
            assertThat(web.get("/v1/lookups?tag=large").status()).isEqualTo(200);
            return closed() >= CLIENTS - RESULTS_MAX;
        });
        slowResult.join();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_LOOKUP", "THRIFT_LOOKUP"})
    @Tag("extended")
    void limitThatUnreadLookupsFillFreesItself(Read read) throws Exception {
        start(LIMIT, "1h");
        for (int i = 0; i < CLIENTS; i++) {
            request(read);
        }

        await().until(() -> {
            assertHeartbeatsPass();
            return closed() > 0;
        });
        await().until(() -> web.get("/v1/lookups?tag=large").status() == 200);
    }

    @ParameterizedTest
    @EnumSource(names = {"STREAM", "HTTP_POLL", "THRIFT_POLL"})
    @Tag("extended")
    void watchersThatReadAllGetTheirResults(Read read) throws Exception {
        start(LIMIT, "1h");
        List<CompletableFuture<Void>> results = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            Socket socket = request(read);
            results.add(CompletableFuture.runAsync(() -> read(socket, RESULT_BYTES), task -> new Thread(task).start()));
        }

        results.forEach(CompletableFuture::join);
        assertThat(closed()).isZero();
    }

    @Test
    @Tag("extended")
    void streamsThatShareAnEventNeitherWaitForEachOtherNorAreClosed() throws Exception {
        start(LIMIT, "1h");
        for (int i = 0; i < CLIENTS; i++) {
            read(request(Read.SAME_STREAM), METADATA_BYTES);
        }

        assertThat(closed()).isZero();
        sockets.forEach(socket -> read(socket, RESULT_BYTES - METADATA_BYTES));
    }

    @Test
    @Tag("extended")
    void heartbeatsOvertakeAResultThatWaitsOnTheirConnection() throws Exception {
        start("1MiB", "1h");
        Socket first = request(Read.THRIFT_POLL);
        await().until(() -> first.getInputStream().available() > 0);
        CompletableFuture<Void> firstResult =
                CompletableFuture.runAsync(() -> readSlowly(first), task -> new Thread(task).start());

        Socket second = request(Read.THRIFT_POLL);
        call(second, "heartbeat", 2, new Discovery.heartbeat_args(new HeartbeatQuery(List.of(lease))));

        assertThat(new TBinaryProtocol(new TIOStreamTransport(second.getInputStream())).readMessageBegin().name)
                .isEqualTo("heartbeat");
        read(second, RESULT_BYTES);
        firstResult.join();
    }

    @ParameterizedTest
    @EnumSource(names = {"STREAM", "HTTP_LOOKUP", "THRIFT_LOOKUP"})
    @Tag("extended")
    void onlyReaderMayPauseInAResponseThatExceedsTheLimit(Read read) throws Exception {
        start("1MiB", "1h");
        Socket socket = request(read);

        await().during(Duration.ofSeconds(2)).until(() -> {
            assertHeartbeatsPass();
            return closed() == 0;
        });
        read(socket, RESULT_BYTES);
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_LOOKUP", "THRIFT_LOOKUP"})
    @Tag("slow")
    void slowReaderOfOneLargeResponseIsNeitherStalledNorIdle(Read read) throws Exception {
        start(LIMIT, "1s");

        readSlowly(request(read));

        assertThat(closed()).isZero();
    }

    @Test
    @Tag("slow")
    void readerThatProgressesInBurstsKeepsItsRoom() throws Exception {
        start("1MiB", "1h");
        Socket bursty = request(Read.HTTP_POLL);
        await().until(() -> bursty.getInputStream().available() > 0);
        request(Read.HTTP_POLL);
        int burstBytes = 6 * METADATA_BYTES;

        for (int pauseMillis : List.of(500, 1_500, 1_500)) {
            await().pollInterval(Duration.ofMillis(20))
                    .during(Duration.ofMillis(pauseMillis))
                    .until(() -> closed() == 0);
            read(bursty, burstBytes);
        }

        read(bursty, RESULT_BYTES - 3 * burstBytes);
    }

    private void assertHeartbeatsPass() {
        assertThat(thrift.heartbeat(lease).getUnknown()).isEmpty();
        String body = "{'leases':[{'instanceId':'small','generation':" + lease.getGeneration() + "}]}";
        assertThat(web.post("/v1/heartbeats", body).status()).isEqualTo(200);
    }

    private long closed() {
        return node.counters().join().entrySet().stream()
                .filter(counter -> counter.getKey().matches(".*closed.*stalled.reader"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private Socket request(Read read) throws IOException, TException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(1 << 16);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        switch (read) {
            case STREAM -> {
                String own = "own-" + sockets.size();
                thrift.register(TestingCaller.instance(own, own, "127.0.0.1", 1));
                get(socket, "/v1/watch?tag=large&tag=" + own, "text/event-stream");
            }
            case SAME_STREAM -> get(socket, "/v1/watch?tag=large", "text/event-stream");
            case HTTP_POLL -> get(socket, "/v1/watch?tag=large", "application/json");
            case HTTP_LOOKUP -> get(socket, "/v1/lookups?tag=large", "application/json");
            case THRIFT_POLL -> call(socket, "watch", 1, watch());
            case THRIFT_POLLS -> {
                call(socket, "watch", 1, watch());
                call(socket, "watch", 1, watch());
            }
            case THRIFT_LOOKUP ->
                call(socket, "tagDiscover", 1, new Discovery.tagDiscover_args(new TagDiscoveryQuery(List.of("large"))));
        }
        return socket;
    }

    private static Discovery.watch_args watch() {
        return new Discovery.watch_args(new WatchQuery(WatchTarget.serviceTags(List.of("large"))));
    }

    private void get(Socket socket, String path, String type) throws IOException {
        socket.connect(node.httpAddress().orElseThrow());
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nhost: localhost\r\naccept: " + type + "\r\n\r\n")
                        .getBytes(US_ASCII));
    }

    private void call(Socket socket, String method, int sequenceId, TBase<?, ?> arguments)
            throws IOException, TException {
        if (!socket.isConnected()) {
            socket.connect(node.address());
        }
        TBinaryProtocol protocol = new TBinaryProtocol(new TIOStreamTransport(socket.getOutputStream()));
        protocol.writeMessageBegin(new TMessage(method, TMessageType.CALL, sequenceId));
        arguments.write(protocol);
    }

    /** Reads a result at about 1 MB a second. */
    private static void readSlowly(Socket socket) {
        int[] parts = {0};
        await().pollInterval(Duration.ofMillis(50)).until(() -> {
            read(socket, METADATA_BYTES);
            return ++parts[0] == INSTANCES;
        });
    }

    private static void read(Socket socket, int bytes) {
        try {
            assertThat(socket.getInputStream().readNBytes(bytes).length).isEqualTo(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
