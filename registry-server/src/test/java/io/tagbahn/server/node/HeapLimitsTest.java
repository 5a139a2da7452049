// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.limits.HeapShare;
import io.tagbahn.server.namespace.cluster.NamespaceReplicator;
import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits that keep tokens, namespaces, connections and waiting requests within the heap. */
class HeapLimitsTest {

    @TempDir
    private Path folder;

    @Test
    @Tag("extended")
    void storedTokensBeyondTheirShareWorkAndCanBeRevokedButNoneIsCreated() throws IOException {
        SecureRandom random = new SecureRandom();
        Token.Created operator = Token.bootstrap(Optional.empty(), Instant.now(), random);
        TokenInbox.of(folder).put(operator.token());
        TokenLimits limits =
                new TokenLimits(List.of(), List.of(), Collections.nCopies(100, "x".repeat(8_000)), List.of());
        TokenRequest request = new TokenRequest(Set.of(Scope.READ), limits, Optional.empty(), Optional.empty());
        List<String> ids = new ArrayList<>();
        for (long chars = 0; chars < HeapShare.TOKENS.bytesMax() / 4; chars += 800_000) {
            Token token = Token.create(request, Token.BOOTSTRAP, Instant.now(), random)
                    .token();
            TokenInbox.of(folder).put(token);
            ids.add(token.id());
        }
        try (Node node = TestNodes.start(folder, Map.of("access.mode", "tokens"))) {
            TestingWeb web = new TestingWeb(node.httpAddress().orElseThrow());
            String bearer = "Bearer " + operator.text().reveal();
            for (String id : ids) {
                await().until(() -> web.send(web.request("/v1/tokens/" + id)
                                        .header("authorization", bearer)
                                        .DELETE())
                                .status()
                        == 200);
            }

            Answer refused = web.send(web.request("/v1/tokens")
                    .header("authorization", bearer)
                    .header("content-type", "application/json")
                    .POST(TestingWeb.body("{'scopes':['read']}")));

            assertThat(refused.json().path("detail").asString()).contains("tokens would exceed their limit", "-Xmx");
        }
    }

    @Test
    void largeHeadsAreRefusedAtTheirLimitUntilAConnectionCloses() throws IOException {
        List<Socket> open = new ArrayList<>();
        try (Node node = TestNodes.start(folder, Map.of("http.inbound-bytes", "1MiB", "http.body-bytes", "1MiB"))) {
            InetSocketAddress address = node.httpAddress().orElseThrow();
            TestingWeb web = new TestingWeb(address);
            String cookie = "c".repeat(30_000);
            String head = "GET /v1/status HTTP/1.1\r\nHost: localhost\r\nCookie: " + cookie + "\r\n";
            for (int i = 0; i < 9; i++) {
                assertThat(statusLine(address, head + "\r\n", open)).contains("200");
            }

            assertThat(statusLine(address, head + "\r\n", open))
                    .as("a complete head")
                    .contains("503");
            assertThat(statusLine(address, head, open)).as("an incomplete head").contains("503");
            assertThat(web.post("/v1/watch", "{'all':['cards']" + " ".repeat(30_000) + "}")
                            .json()
                            .path("detail")
                            .asString())
                    .contains("-Xmx");
            assertThat(web.get("/v1/status").status()).isEqualTo(200);

            open.get(0).close();
            await().until(() -> statusLine(address, head + "\r\n", open).contains("200"));
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
    }

    private static String statusLine(InetSocketAddress address, String request, List<Socket> open) throws IOException {
        Socket socket = new Socket(address.getAddress(), address.getPort());
        open.add(socket);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.getOutputStream().write(request.getBytes(US_ASCII));
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
    }

    @Test
    @Tag("extended")
    void defaultLimitsFollowTheHeap() throws IOException {
        assertThat(limitsIn("128m")).isEqualTo("50000 4096 2048 2048");
        assertThat(limitsIn("1g")).isEqualTo("50000 10000 4096 5000");
    }

    private static String limitsIn(String heap) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        Process process = new ProcessBuilder(
                        java, "-Xmx" + heap, "-XX:+UseG1GC", "-cp", classPath, PrintLimits.class.getName())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return new String(process.getInputStream().readAllBytes(), US_ASCII).strip();
    }

    /** Prints the default limits of polls, Thrift connections, HTTP connections and namespaces. */
    static final class PrintLimits {

        private PrintLimits() {}

        public static void main(String[] arguments) {
            NodeConfig config = NodeConfig.defaults();
            System.out.println(
                    config.watches().readersMax() + " " + config.rpc().limits().connectionsMax() + " "
                            + config.http().limits().connectionsMax() + " " + NamespaceReplicator.COUNT_MAX);
        }
    }
}
