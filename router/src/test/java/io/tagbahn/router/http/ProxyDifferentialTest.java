// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.router.http.ProxyFixture.plain;
import static io.tagbahn.router.http.ScriptedInstance.Version.HTTP_1;
import static io.tagbahn.router.http.ScriptedInstance.Version.HTTP_2;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.router.RouterConfig;
import io.tagbahn.router.http.ScriptedInstance.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each exchange once directly and once through the router, and compares what both ends receive. Try another seed
 * with {@code -Ddifferential.seed=N}, and run more exchanges with {@code -Ddifferential.exchanges=N}.
 */
@Tag("extended")
final class ProxyDifferentialTest {

    private static final long SEED = Long.getLong("differential.seed", 1);
    private static final int EXCHANGES = Integer.getInteger("differential.exchanges", 25);

    /** The headers that the manual says the router adds, and the one that describes a single connection. */
    private static final Set<String> FORWARDING = Set.of(
            "via",
            "x-forwarded-for",
            "x-forwarded-host",
            "x-forwarded-proto",
            "tagbahn-instance",
            "date",
            "connection");

    private static final Set<String> FRAMING = Set.of("content-length", "transfer-encoding");
    private static final Message OK = Message.of("200 OK").sized("done");

    private static ProxyFixture fixture;
    private static int routerPort;
    private static ScriptedInstance http1;
    private static ScriptedInstance http2;

    /** What one end does. It returns the messages that it has received. */
    private interface Client {
        List<Message> run(Wire wire) throws IOException;
    }

    private interface Server {
        List<Message> run(Wire wire, Message head) throws IOException;
    }

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        fixture = new ProxyFixture(folder);
        http1 = new ScriptedInstance(fixture, "one", HTTP_1);
        http2 = new ScriptedInstance(fixture, "two", HTTP_2);
        routerPort =
                fixture.router(RouterConfig.defaults(), plain()).address("http").getPort();
    }

    @AfterAll
    static void stop() throws IOException {
        http1.close();
        http2.close();
        fixture.close();
    }

    // ------------------------------------------------------------ the comparison

    private static void compare(ScriptedInstance instance, Version version, Client client, Server server)
            throws IOException {
        boolean translated = version != instance.version();
        List<Message> direct = run(instance, instance.version(), instance.port(), client, server);
        List<Message> routed = run(instance, version, routerPort, client, server);
        assertThat(describe(routed, translated))
                .as("seed %d, from %s to %s", SEED, version, instance.version())
                .isEqualTo(describe(direct, translated));
    }

    private static List<Message> run(ScriptedInstance instance, Version version, int port, Client client, Server server)
            throws IOException {
        CompletableFuture<List<Message>> served = new CompletableFuture<>();
        instance.follow((wire, head) -> {
            try {
                served.complete(server.run(wire, head));
            } catch (IOException e) {
                served.completeExceptionally(e);
                throw e;
            }
        });
        try (Wire wire = version.connect(port)) {
            List<Message> received = new ArrayList<>(client.run(wire));
            received.addAll(served.completeOnTimeout(List.of(), PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .join());
            return received;
        }
    }

    /** @param translated whether to leave out what one of the two versions cannot express */
    private static String describe(List<Message> messages, boolean translated) {
        StringBuilder text = new StringBuilder();
        for (Message message : messages) {
            // The reason of an interim response is not passed on.
            boolean statusOnly = message.isInterim() || (translated && message.isResponse());
            Stream<String> headers = message.headers().stream()
                    .filter(field -> !FORWARDING.contains(Message.name(field)))
                    .filter(field -> !field.equalsIgnoreCase("Vary: Tagbahn-Service, Tagbahn-Concept"))
                    .filter(field -> !translated || !FRAMING.contains(Message.name(field)));
            text.append(String.format(
                    "%s%n%s%n%d bytes, hash %x%n%s%n",
                    statusOnly ? message.start().substring(0, 3) : message.start(),
                    canonical(headers),
                    message.body().length(),
                    message.body().hashCode(),
                    canonical(message.trailers().stream())));
        }
        return text.toString();
    }

    /** The case of a name has no meaning, and the order has one only among fields of the same name. */
    private static List<String> canonical(Stream<String> fields) {
        return fields.sorted(Comparator.comparing(Message::name))
                .map(field -> Message.name(field) + ": " + Message.value(field))
                .toList();
    }

    private static Client sending(Message request) {
        return wire -> {
            List<Message> received = new ArrayList<>();
            wire.writeHead(request);
            if (request.header("expect").isPresent()) {
                received.add(wire.read());
                if (!received.get(0).isInterim()) {
                    return received;
                }
            }
            wire.writeBody(request);
            do {
                received.add(wire.read());
            } while (received.get(received.size() - 1).isInterim());
            return received;
        };
    }

    private static Server responding(List<Message> responses) {
        return (wire, head) -> {
            if (head.header("expect").isPresent()) {
                wire.write(Message.of("100 Continue", "X-Quota: 7"));
            }
            Message request = wire.readBody(head);
            for (Message response : responses) {
                wire.write(response);
            }
            return List.of(request);
        };
    }

    private static void compareInAllVersions(String start, Message... responses) throws IOException {
        for (ScriptedInstance instance : List.of(http1, http2)) {
            for (Version version : Version.values()) {
                compare(instance, version, sending(instance.request(start)), responding(List.of(responses)));
            }
        }
    }

    // ------------------------------------------------------------ seeded exchanges

    @Test
    void seededExchangesArriveUnchanged() throws IOException {
        Random random = new Random(SEED);
        for (int i = 0; i < EXCHANGES; i++) {
            for (ScriptedInstance instance : List.of(http1, http2)) {
                Message request = request(random, instance);
                List<Message> responses = responses(random, request);
                for (Version version : Version.values()) {
                    compare(instance, version, sending(request), responding(responses));
                }
            }
        }
    }

    private static Message request(Random random, ScriptedInstance instance) {
        String method = pick(random, "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "PROPFIND", "QUERY");
        String target = Stream.generate(() -> pick(
                        random, "/a", "/", "/%7E", "/%7euser", "/%41b", "/a%2Fb", "/x;v=1", "/a.b", "/%20", "/@:+"))
                .limit(1 + random.nextInt(4))
                .collect(Collectors.joining("", "", pick(random, "", "?", "?a=%7E&a=+", "?q=/../%zz", "?{|}")));
        Message request = withFields(random, instance.request(method + " " + target));
        if (method.equals("HEAD") || random.nextInt(3) == 0) {
            return request;
        }
        Message whole = withBody(random, request);
        return !whole.isEmpty() && random.nextInt(4) == 0 ? whole.with("Expect: 100-continue") : whole;
    }

    private static List<Message> responses(Random random, Message request) {
        List<Message> responses = new ArrayList<>();
        while (random.nextInt(4) == 0) {
            responses.add(
                    withFields(random, Message.of(pick(random, "102 Processing", "103 Early Hints", "199 Note"))));
        }
        String status = pick(
                random,
                "200 OK",
                "200",
                "200 Fine",
                "201 Created",
                "204 No Content",
                "206 Partial Content",
                "302 Found",
                "304 Not Modified",
                "304",
                "404 No Such Order",
                "429 Too Many Requests",
                "500 Internal Server Error",
                "503 Service Unavailable",
                "999 Denied");
        Message response = withFields(random, Message.of(status));
        if (status.startsWith("204")) {
            responses.add(response);
        } else if (status.startsWith("304") || request.start().startsWith("HEAD")) {
            responses.add(random.nextBoolean() ? response : response.with("Content-Length: 1234"));
        } else {
            responses.add(withBody(random, response));
        }
        return responses;
    }

    private static Message withFields(Random random, Message message) {
        Message result = message;
        for (int i = random.nextInt(6); i > 0; i--) {
            String name = pick(random, "Set-Cookie", "X-Tag", "x_under", "Accept", "ETag", "Link", "Content-Encoding");
            String value = pick(random, "a=1", "gzip", "", "\"a, b\"", "a \t b", "caf\u00c3\u00a9", "v".repeat(2_000));
            result = result.with(name + ": " + value);
        }
        return result;
    }

    private static Message withBody(Random random, Message message) {
        String body = bytes(random, pick(random, 0, 1, 300, 16_384, 65_536, 65_537, 150_000));
        return switch (random.nextInt(3)) {
            case 0 -> message.sized(body);
            case 1 -> message.streamed(body, List.of());
            default -> message.streamed(body, List.of("Checksum: " + body.hashCode(), "X-Part: 1", "X-Part: 2"));
        };
    }

    private static String bytes(Random random, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return new String(bytes, ISO_8859_1);
    }

    @SafeVarargs
    private static <T> T pick(Random random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @Test
    void upgradedConnectionsCarrySeededBytesAndTheirClose() throws IOException {
        Random random = new Random(SEED);
        for (String protocol : List.of("websocket", "WebSocket", "SPDY/3.1")) {
            List<String> turns = Stream.generate(() -> bytes(random, pick(random, 2, 125, 70_000, 400_000)))
                    .limit(5)
                    .toList();
            Message offer = http1.request(
                    "GET /chat?room=%7E1",
                    "Connection: keep-alive, Upgrade",
                    "Upgrade: " + protocol,
                    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
                    "Sec-WebSocket-Version: 13",
                    "Sec-WebSocket-Protocol: chat, superchat",
                    "Sec-WebSocket-Extensions: permessage-deflate; client_max_window_bits");
            Message acceptance = Message.of(
                    "101 Switching Protocols",
                    "Connection: Upgrade",
                    "Upgrade: " + protocol,
                    "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=",
                    "Sec-WebSocket-Protocol: chat",
                    "Sec-WebSocket-Extensions: permessage-deflate");
            compare(
                    http1,
                    HTTP_1,
                    wire -> {
                        wire.write(offer);
                        Message head = wire.readHead();
                        String heard = converse((Http1Wire) wire, turns, 1);
                        return List.of(head.streamed(heard + ((Http1Wire) wire).readToEnd(), List.of()));
                    },
                    (wire, head) -> {
                        try (wire) {
                            wire.write(acceptance);
                            return List.of(head.streamed(converse((Http1Wire) wire, turns, 0), List.of()));
                        }
                    });
            compare(
                    http1,
                    HTTP_1,
                    sending(offer),
                    responding(List.of(Message.of("403 Forbidden").sized("no"))));
        }
    }

    /** Sends every second turn, and returns the others as they arrived. */
    private static String converse(Http1Wire wire, List<String> turns, int parity) throws IOException {
        StringBuilder heard = new StringBuilder();
        for (int i = 0; i < turns.size(); i++) {
            if (i % 2 == parity) {
                wire.writeBytes(turns.get(i));
            } else {
                heard.append(wire.readBytes(turns.get(i).length()));
            }
        }
        return heard.toString();
    }

    // ------------------------------------------------------------ scripted exchanges

    @Test
    void interimResponsesPrecedeTheFinalOne() throws IOException {
        compareInAllVersions(
                "POST /", Message.of("102 Processing"), Message.of("103 Early Hints", "Link: </a.css>"), OK);
    }

    @Test
    void targetsKeepTheirSpelling() throws IOException {
        compareInAllVersions("GET /%7Eann/%61%2fb?sig=%7e", OK);
        compareInAllVersions("OPTIONS *", OK);
    }

    @Test
    void announcedTrailersSurviveALength() throws IOException {
        List<String> trailers = List.of("Checksum: 7");
        Message request = http2.request("PUT /", "Trailer: Checksum").sized("up");
        Message response = Message.of("200", "Trailer: Checksum").sized("down");
        Server server = responding(List.of(response.streamed("down", trailers)));

        compare(http2, HTTP_2, sending(request.streamed("up", trailers)), server);
        compare(http2, HTTP_1, sending(request), server);
    }

    @Test
    void instanceDecidesWhetherTheBodyIsSent() throws IOException {
        for (ScriptedInstance instance : List.of(http1, http2)) {
            Message request = instance.request("PUT /", "Expect: 100-continue").sized("unwanted");
            for (Version version : Version.values()) {
                compare(instance, version, sending(request), (wire, head) -> {
                    wire.write(Message.of("401 Unauthorized").sized("sign in"));
                    return List.of(head);
                });
            }
        }
    }

    @Test
    void refusalOfAnUploadArrivesAlthoughTheInstanceCloses() throws IOException {
        Message upload = http1.request("POST /").sized("x".repeat(8 << 20));
        Client client = wire -> {
            wire.writeHead(upload);
            Thread sender = new Thread(() -> {
                try {
                    wire.writeBody(upload);
                } catch (IOException refused) {
                    // The response says why.
                }
            });
            sender.start();
            return List.of(wire.read());
        };
        for (int i = 0; i < 10; i++) {
            int accepted = i * 100_000;
            compare(http1, HTTP_1, client, (wire, head) -> {
                try (wire) {
                    ((Http1Wire) wire).readBytes(accepted);
                    wire.write(Message.of("413 Request Entity Too Large", "Connection: close")
                            .sized("at most 1 MB"));
                    return List.of(head);
                }
            });
        }
    }

    @Test
    void uploadContinuesAfterAnEarlyAcceptance() throws IOException {
        for (ScriptedInstance instance : List.of(http1, http2)) {
            Message upload = instance.request("POST /").sized("x".repeat(200_000));
            Client client = wire -> {
                wire.writeHead(upload);
                Message response = wire.read();
                wire.writeBody(upload);
                return List.of(response);
            };
            for (Version version : Version.values()) {
                compare(instance, version, client, (wire, head) -> {
                    wire.write(Message.of("202 Accepted").sized("queued"));
                    return List.of(wire.readBody(head));
                });
            }
        }
    }

    @Test
    void transferCodingsStayOnTheirBody() throws IOException {
        Message coded = Message.of("200 OK", "Transfer-Encoding: gzip").streamed("compressed", List.of());
        Client client = wire -> {
            Message response = sending(http1.request("GET /")).run(wire).get(0);
            String codings = response.header("transfer-encoding").orElse("");
            return List.of(Message.of(response.start(), "Codings: " + codings).sized(response.body()));
        };

        compare(http1, HTTP_1, client, (wire, head) -> {
            ((Http1Wire) wire).writeBytes("HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip, chunked\r\n\r\n");
            wire.writeBody(coded);
            return List.of(head);
        });
        http1.follow((wire, head) -> wire.write(coded));
        try (Wire wire = HTTP_2.connect(routerPort)) {
            assertThat(sending(http1.request("GET /")).run(wire).get(0).start())
                    .as("HTTP/2 cannot name the coding")
                    .isEqualTo("502");
        }
    }

    @Test
    void closeIsFoundInAListOfConnectionOptions() throws IOException {
        Message post = http1.request("POST /").sized("order");
        for (List<String> options :
                List.of(List.of("Connection: Upgrade, close"), List.of("Connection: Upgrade", "Connection: Close"))) {
            http1.follow((wire, head) -> {
                try (wire) {
                    wire.readBody(head);
                    wire.write(new Message("200 OK", options, "", List.of()).sized("done"));
                    wire.readHead(); // as a server's lingering close, which ignores further requests
                }
            });
            try (Wire wire = HTTP_1.connect(routerPort)) {
                for (int i = 0; i < 4; i++) {
                    assertThat(sending(post).run(wire).get(0).start()).isEqualTo("200 OK");
                }
            }
        }
        try (Http1Wire wire = (Http1Wire) HTTP_1.connect(routerPort)) {
            wire.write(post.with("Connection: TE, close"));
            assertThat(wire.readToEnd()).endsWith("done");
        }
    }

    @Test
    void slowClientGetsTheEndOfAResponseAfterTheInstanceHasClosed() throws IOException {
        // With some of these lengths, the router reads the close while it still holds chunks back.
        for (int chunks = 20; chunks < 60; chunks += 3) {
            String response = "HTTP/1.1 200 OK\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n"
                    + "1\r\nx\r\n".repeat(chunks) + "0\r\n\r\n";
            CompletableFuture<String> routerClosed = new CompletableFuture<>();
            http1.follow((wire, head) -> {
                ((Http1Wire) wire).writeBytes(response);
                routerClosed.complete(((Http1Wire) wire).closeAndReadToEnd());
            });
            try (Http2Wire wire = (Http2Wire) HTTP_2.connect(routerPort)) {
                wire.setWindow(0);
                wire.write(http1.request("GET /"));
                routerClosed.completeOnTimeout("", 50, TimeUnit.MILLISECONDS).join();
                wire.setWindow(1_000);
                assertThat(wire.read().body()).hasSize(chunks);
            }
        }
    }
}
