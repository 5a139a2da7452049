// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Malformed and abusive requests to the HTTP port of a real node. */
@Tag("extended")
final class HttpHostileTest {

    private static final String HOST = "host: localhost\r\n";
    private static final int FUZZ_REQUESTS = Integer.getInteger("fuzz.requests", 400);
    private static final int FUZZ_REQUESTS_PER_CHECK = 25;
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.1 (\\d{3}) ");

    @TempDir
    private static Path folder;

    private static Node node;
    private static TestingWeb web;

    @BeforeAll
    static void start() {
        node = TestNodes.start(
                folder,
                Map.of(
                        "http.head-timeout", "400ms",
                        "http.stalled-timeout", "400ms",
                        "http.idle-timeout", "700ms",
                        "http.head-bytes", "4KiB",
                        "http.body-bytes", "128KiB",
                        "http.connections", "20"));
        web = new TestingWeb(node.httpAddress().orElseThrow());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static long counted(String name) {
        return counted(node, name);
    }

    private static long counted(Node target, String name) {
        return target.counters().join().getOrDefault(name, 0L);
    }

    private Socket connected() throws IOException {
        return connected(node);
    }

    private static Socket connected(Node target) throws IOException {
        InetSocketAddress address = target.httpAddress().orElseThrow();
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), address.getPort());
        socket.setSoTimeout(10_000);
        return socket;
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        socket.getOutputStream().flush();
    }

    /** Reads until the other side closes. */
    private static String rest(Socket socket) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        InputStream in = socket.getInputStream();
        byte[] buffer = new byte[8_192];
        try {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                all.write(buffer, 0, read);
            }
        } catch (SocketException e) {
            assertThat(e).hasMessageContaining("reset"); // equivalent to a close
        }
        return all.toString(ISO_8859_1);
    }

    private String answerTo(String request) throws IOException {
        try (Socket socket = connected()) {
            send(socket, request);
            return rest(socket);
        }
    }

    private static List<Integer> statuses(String answers) {
        List<Integer> statuses = new ArrayList<>();
        Matcher matcher = STATUS.matcher(answers);
        while (matcher.find()) {
            statuses.add(Integer.parseInt(matcher.group(1)));
        }
        return statuses;
    }

    private void assertHealthy() {
        assertThat(web.get("/health/ready").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET /health/live HTTP/1.1~~|400",
                "GET /health/live HTTP/1.1~host: a~host: b~~|400",
                "GET /health/live HTTP/1.1~host: localhost~bad header: y~~|400",
                "GET /health/live HTTP/2.7~host: localhost~connection: close~~|505",
                "GET /v1/status HTTP/1.1~host: rebound.example~connection: close~~|421",
                "GET /v1/status HTTP/1.1~host: rebound.example:8500~connection: close~~|421",
                "GET /v1/status HTTP/1.1~host: 127.0.0.1.example~connection: close~~|421",
                "GET /v1/status HTTP/1.1~host: [::1]:8500~connection: close~~|200",
                "GET /v1/status HTTP/1.1~host: [::1]~connection: close~~|200",
                "GET /v1/status HTTP/1.1~host: LOCALHOST:8500~connection: close~~|200",
                "GET health HTTP/1.1~host: localhost~connection: close~~|400",
                "GET /v1/instances/%ff HTTP/1.1~host: localhost~connection: close~~|400",
                "GET /v1/instances/%zz HTTP/1.1~host: localhost~connection: close~~|400",
                "POST /v1/heartbeats HTTP/1.1~host: localhost~content-length: 2~transfer-encoding: chunked~~0~~|400",
                "POST /v1/heartbeats HTTP/1.1~host: localhost~content-length: 2~content-length: 3~~{}|400",
                "POST /v1/heartbeats HTTP/1.1~host: localhost~content-length: -1~~|400",
                "POST /v1/heartbeats HTTP/1.1~host: localhost~content-length: 99999999999999999999~~|400",
                "POST /v1/heartbeats HTTP/1.1~host: localhost~transfer-encoding: chunked~~zz~|400",
                "POST /v1/heartbeats HTTP/1.1~host: localhost~transfer-encoding: gzip, identity~content-type: a/b~~|400",
                "POST /v1/heartbeats HTTP/1.1~host: localhost~content-length: 999999999~~|413",
                "POST /v1/heartbeats HTTP/1.1~host: localhost~expect: magic~connection: close~~|417",
                "TRACE /v1/status HTTP/1.1~host: localhost~connection: close~~|405",
                "FOO /v1/status HTTP/1.1~host: localhost~connection: close~~|405",
                "OPTIONS /v1/status HTTP/1.1~host: localhost~connection: close~~|204"
            })
    void eachMalformedRequestGetsTheRightStatus(String request, int status) throws IOException {
        String answer = answerTo(request.replace("~", "\r\n"));
        assertThat(statuses(answer)).as(answer).containsExactly(status);
        assertHealthy();
    }

    @Test
    void oversizedRequestHeadsGetSpecificErrors() throws IOException {
        assertThat(statuses(answerTo("GET /" + "a".repeat(10_000) + " HTTP/1.1\r\n" + HOST + "\r\n")))
                .containsExactly(414);
        assertThat(statuses(answerTo("GET / HTTP/1.1\r\n" + HOST + "x: " + "a".repeat(10_000) + "\r\n\r\n")))
                .containsExactly(431);
    }

    @Test
    void oversizedBodiesAreRejectedInEveryEncoding() throws IOException {
        String chunk = "4000\r\n" + "a".repeat(0x4000) + "\r\n";
        String head = "POST /v1/heartbeats HTTP/1.1\r\n" + HOST + "content-type: application/json\r\n";
        assertThat(statuses(answerTo(head + "transfer-encoding: chunked\r\n\r\n" + chunk.repeat(12))))
                .containsExactly(413);
        assertThat(statuses(answerTo(head + "content-length: 200000\r\nexpect: 100-continue\r\n\r\n")))
                .containsExactly(413);
    }

    @Test
    void expectContinueIsHonoured() throws IOException {
        String body = "{\"leases\":[]}";
        try (Socket socket = connected()) {
            send(
                    socket,
                    "POST /v1/heartbeats HTTP/1.1\r\n" + HOST
                            + "connection: close\r\ncontent-type: application/json\r\n"
                            + "expect: 100-continue\r\ncontent-length: " + body.length() + "\r\n\r\n");
            byte[] first = new byte["HTTP/1.1 100 Continue\r\n".length()];
            assertThat(socket.getInputStream().readNBytes(first, 0, first.length))
                    .isEqualTo(first.length);
            assertThat(new String(first, ISO_8859_1)).startsWith("HTTP/1.1 100");
            send(socket, body);
            assertThat(statuses(rest(socket))).containsExactly(200);
        }
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrder() throws IOException {
        StringBuilder requests = new StringBuilder();
        for (int i = 0; i < 500; i++) {
            // Some requests take longer than the ones after them.
            requests.append("GET ")
                    .append(i % 50 == 7 ? "/v1/watch?tag=s&waitMillis=0" : "/v1/owners?tag=t" + i)
                    .append(" HTTP/1.1\r\n")
                    .append(HOST)
                    .append("\r\n");
        }
        requests.append("HEAD /v1/status HTTP/1.1\r\n" + HOST + "connection: close\r\n\r\n");
        String answers = answerTo(requests.toString());

        assertThat(statuses(answers)).hasSize(501).containsOnly(200);
        int at = 0;
        for (int i = 0; i < 500; i++) {
            if (i % 50 != 7) {
                at = answers.indexOf("{\"tag\":\"t" + i + "\"", at);
                assertThat(at).as("answer %d", i).isPositive();
            }
        }
        assertThat(answers).endsWith("\r\n\r\n");
    }

    @Test
    void slowHeadersAndBodiesTimeOut() throws IOException {
        long late = counted("http.closed.late-request");
        long idleBefore = counted("http.closed.idle");
        try (Socket head = connected();
                Socket body = connected();
                Socket idle = connected()) {
            send(head, "GET /health/live HTTP/1.1\r\nho");
            send(body, "POST /v1/heartbeats HTTP/1.1\r\n" + HOST + "content-length: 100\r\n\r\n{");
            assertThat(statuses(rest(head))).containsExactly(408);
            assertThat(statuses(rest(body))).containsExactly(408);
            assertThat(rest(idle)).isEmpty();
        }
        assertThat(counted("http.closed.late-request")).isEqualTo(late + 2);
        assertThat(counted("http.closed.idle")).isGreaterThan(idleBefore);
        assertHealthy();
    }

    @Test
    void longBodyDoesNotExtendTheStallTimeout() throws IOException {
        try (Socket body = connected()) {
            send(
                    body,
                    "POST /v1/heartbeats HTTP/1.1\r\n" + HOST + "content-length: 100001\r\n\r\n" + " ".repeat(100_000));
            assertThat(statuses(rest(body))).containsExactly(408);
        }
    }

    @Test
    void stalledReaderIsClosedAndUsesLittleMemory() throws IOException {
        StringBuilder tags = new StringBuilder();
        for (int i = 0; i < 1_000; i++) {
            tags.append(i == 0 ? "" : ",")
                    .append("'t")
                    .append(i)
                    .append("-")
                    .append("x".repeat(80))
                    .append("'");
        }
        assertThat(web.put("/v1/instances/a", "{'service':'s','host':'h','port':1,'tags':[" + tags + "]}")
                        .status())
                .isEqualTo(200);
        long stalled = counted("http.closed.stalled-reader");
        long requests = counted("http.requests");
        try (Socket socket = connected()) {
            socket.setReceiveBufferSize(4_096);
            try {
                for (int i = 0; i < 2_000; i++) {
                    send(socket, "GET /v1/instances/a HTTP/1.1\r\n" + HOST + "\r\n");
                }
            } catch (SocketException e) {
                assertThat(e).isNotNull(); // closed while the request was being sent
            }
            await().until(() -> counted("http.closed.stalled-reader") == stalled + 1);
            assertThat(counted("http.requests") - requests).isLessThan(1_000);
        }
        assertHealthy();
    }

    /** The shared node's short timeouts would close some of these connections if this JVM paused. */
    @Test
    void connectionsAboveTheLimitAreClosedOnAccept(@TempDir Path data) throws IOException {
        try (Node limited = TestNodes.start(
                data, Map.of("http.connections", "20", "http.head-timeout", "60s", "node.drain", "0s"))) {
            List<Socket> open = new ArrayList<>();
            try {
                for (int i = 0; i < 20; i++) {
                    Socket socket = connected(limited);
                    open.add(socket);
                    send(
                            socket,
                            "GET /v1/watch?tag=s&waitMillis=5000&token=x HTTP/1.1\r\n" + HOST
                                    + "accept: text/event-stream\r\n\r\n");
                }
                await().until(() -> counted(limited, "http.streams-open") == 20);
                try (Socket more = connected(limited)) {
                    assertThat(rest(more)).isEmpty();
                }
            } finally {
                for (Socket socket : open) {
                    socket.close();
                }
            }
            await().untilAsserted(() -> {
                assertThat(counted(limited, "http.connections-open")).isZero();
                assertThat(counted(limited, "http.streams-open")).isZero();
            });
            assertThat(new TestingWeb(limited.httpAddress().orElseThrow())
                            .get("/health/ready")
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void http10ClientsGetUnchunkedResponses() throws IOException {
        String answer = answerTo("GET /v1/status HTTP/1.0\r\n\r\n");
        assertThat(statuses(answer)).containsExactly(200);
        assertThat(answer).doesNotContain("chunked").contains("content-length").endsWith("}");
    }

    @Test
    void fuzzedRequestsDoNotAffectTheNode() throws IOException {
        long seed = 8_500;
        SplittableRandom random = new SplittableRandom(seed);
        String[] valid = {
            "GET /v1/status HTTP/1.1\r\n" + HOST + "\r\n",
            "POST /v1/heartbeats HTTP/1.1\r\n" + HOST
                    + "content-type: application/json\r\ncontent-length: 13\r\n\r\n{\"leases\":[]}",
            "PUT /v1/instances/a%2Fb HTTP/1.1\r\n" + HOST
                    + "content-type: application/json\r\ntransfer-encoding: chunked\r\n\r\n5\r\n{\"a\":\r\n2\r\n1}\r\n0\r\n\r\n",
            "GET /v1/watch?tag=a&token=b HTTP/1.1\r\n" + HOST + "accept: text/event-stream\r\n\r\n"
        };
        for (int i = 0; i < FUZZ_REQUESTS; i++) {
            byte[] bytes = valid[random.nextInt(valid.length)].getBytes(ISO_8859_1);
            for (int k = random.nextInt(6); k > 0; k--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            int length = random.nextInt(4) == 0 ? random.nextInt(bytes.length) : bytes.length;
            try (Socket socket = connected()) {
                socket.setSoTimeout(2);
                socket.getOutputStream().write(bytes, 0, length);
                int first = socket.getInputStream().read();
                assertThat(first).as("seed %d, request %d", seed, i).isIn(-1, (int) 'H');
            } catch (SocketTimeoutException | SocketException e) {
                assertThat(e).isNotNull(); // the node is waiting for more input, or has closed
            }
            if (i % FUZZ_REQUESTS_PER_CHECK == 0) {
                // Connections whose close the node has not yet seen may exhaust its limit.
                await("health with seed " + seed + " after request " + i)
                        .ignoreException(SocketException.class)
                        .untilAsserted(() -> assertThat(statuses(answerTo("GET /health/ready HTTP/1.0\r\n\r\n")))
                                .containsExactly(200));
            }
        }
        await().until(() -> counted("http.connections-open") == 0);
        assertHealthy();
        assertThat(node.counters().join()).doesNotContainKey("http.answers.500");
    }

    @Test
    void wildcardListenerRejectsOtherHostNamesIfConfigured(@TempDir Path own) throws IOException {
        Map<String, String> settings =
                Map.of("http.listen", "0.0.0.0:0", "access.mode", "open", "http.local-names-only", "true");
        try (Node open = TestNodes.start(own, settings);
                Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(),
                        open.httpAddress().orElseThrow().getPort())) {
            send(socket, "GET /v1/status HTTP/1.1\r\n" + HOST + "\r\n");
            send(socket, "GET /v1/status HTTP/1.1\r\nhost: rebound.example\r\nconnection: close\r\n\r\n");
            assertThat(statuses(rest(socket))).containsExactly(200, 421);
        }
    }
}
