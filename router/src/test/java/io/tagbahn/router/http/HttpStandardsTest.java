// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.router.http.ProxyFixture.plain;
import static io.tagbahn.router.http.ScriptedInstance.Version.HTTP_1;
import static io.tagbahn.router.http.ScriptedInstance.Version.HTTP_2;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.router.http.ScriptedInstance.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Half-closed connections (RFC 9112, section 9.6), and the headers that RFC 9110 requires in a response. */
@Tag("extended")
final class HttpStandardsTest {

    private static final Message OK = Message.of("200 OK").sized("done");

    private static ProxyFixture fixture;
    private static Router router;
    private static ScriptedInstance instance;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        fixture = new ProxyFixture(folder);
        instance = new ScriptedInstance(fixture, "one", HTTP_1);
        router = fixture.router(RouterConfig.defaults(), plain());
        assertThat(relayed(HTTP_1, OK).body()).isEqualTo("done");
    }

    @AfterAll
    static void stop() throws IOException {
        instance.close();
        fixture.close();
    }

    private static Http1Wire connect() throws IOException {
        return (Http1Wire) HTTP_1.connect(router.address("http").getPort());
    }

    private static Message call(Version version, String listener, Message request) throws IOException {
        try (Wire wire = version.connect(router.address(listener).getPort())) {
            wire.write(request);
            return wire.read();
        }
    }

    private static Message relayed(Version version, Message response) throws IOException {
        instance.follow((wire, head) -> wire.write(response));
        return call(version, "http", instance.request("GET /"));
    }

    @Test
    void everyCompleteRequestIsAnsweredAfterAHalfClose() throws IOException {
        String large = "x".repeat(4 << 20);
        instance.follow((wire, head) -> wire.write(
                Message.of("200 OK").sized(large + wire.readBody(head).body() + ";")));
        for (List<String> bodies : List.of(List.of(""), List.of("one", "two", "three"))) {
            try (Http1Wire wire = connect()) {
                for (String body : bodies) {
                    wire.write(instance.request("POST /").sized(body));
                }

                String responses = wire.closeAndReadToEnd().replace(large, "LARGE");

                assertThat(responses)
                        .containsSubsequence(bodies.stream()
                                .map(body -> "LARGE" + body + ";")
                                .toList());
            }
        }
    }

    @Test
    void halfCloseWithinARequestCancelsIt() throws IOException {
        instance.follow((wire, head) -> wire.readBody(head));
        try (Http1Wire wire = connect()) {
            wire.writeHead(instance.request("POST /").sized("never sent"));

            assertThat(wire.closeAndReadToEnd()).isEmpty();
        }
    }

    @Test
    void clientThatGivesUpWaitingCancelsItsRequest() throws IOException {
        CompletableFuture<String> cancelled = new CompletableFuture<>();
        CompletableFuture<Message> arrived = new CompletableFuture<>();
        instance.follow((wire, head) -> {
            arrived.complete(head);
            cancelled.complete(((Http1Wire) wire).readToEnd());
        });
        try (Http1Wire wire = connect()) {
            wire.write(instance.request("POST /"));
            assertThat(arrived).succeedsWithin(PATIENCE);
            await().during(Duration.ofMillis(1_200)).until(() -> !cancelled.isDone());
        }

        assertThat(cancelled).succeedsWithin(PATIENCE);
        await().until(() -> fixture.metrics(router).contains("requests_active 0"));
        assertThat(fixture.metrics(router)).contains("status=\"499\"").doesNotContain("status=\"504\"");
    }

    @Test
    void onlyUpgradeRequiredKeepsItsProtocols() throws IOException {
        String[] offer = {"Connection: Upgrade", "Upgrade: websocket"};
        Message required = Message.of("426 Upgrade Required", offer).sized("use a WebSocket");

        Message response = relayed(HTTP_1, required);

        assertThat(response.header("upgrade")).contains("websocket");
        assertThat(response.header("connection").orElse("")).isEqualToIgnoringCase("upgrade");
        assertThat(relayed(HTTP_2, required).header("upgrade")).isEmpty();
        assertThat(relayed(HTTP_1, Message.of("200 OK", offer).sized("")).header("upgrade"))
                .isEmpty();
    }

    @Test
    void everyResponseHasOneDate() throws IOException {
        String given = "Sun, 06 Nov 1994 08:49:37 GMT";
        assertThat(relayed(HTTP_1, OK.with("Date: " + given)).header("date")).contains(given);

        for (Message response : List.of(
                relayed(HTTP_1, OK),
                relayed(HTTP_2, OK),
                call(HTTP_1, "http", Message.of("GET /", "Host: localhost")),
                call(HTTP_1, "admin", Message.of("GET /health", "Host: localhost")),
                call(HTTP_1, "admin", Message.of("GET /nothing", "Host: localhost")))) {
            assertThat(response.header("date"))
                    .as(response.start())
                    .hasValueSatisfying(DateTimeFormatter.RFC_1123_DATE_TIME::parse);
        }
    }
}
