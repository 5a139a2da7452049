// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that reach the Thrift port by mistake, or long before their first call. */
class ThriftPortTest {

    @TempDir
    private Path folder;

    private Node start(Map<String, String> more) {
        return TestNodes.start(folder.resolve("data"), more);
    }

    private static Socket connect(Node node) throws IOException {
        Socket socket = new Socket(node.address().getAddress(), node.address().getPort());
        socket.setSoTimeout(30_000);
        return socket;
    }

    private static String send(Socket socket, String method) throws IOException {
        try (socket) {
            socket.getOutputStream().write((method + " /v1/status HTTP/1.1\r\nHost: x\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static void assertNamesHttpPort(String response, Node node) {
        assertThat(response)
                .startsWith("HTTP/1.1 400 ")
                .endsWith(" port " + node.httpAddress().orElseThrow().getPort() + ".\n");
    }

    @Test
    void httpRequestIsReferredToTheHttpPort() throws IOException {
        try (Node node = start(Map.of())) {
            assertNamesHttpPort(send(connect(node), "GET"), node);
            assertThat(send(connect(node), "HEAD")).startsWith("HTTP/1.1 400 ").endsWith("\r\n\r\n");
        }
    }

    @Test
    @Tag("slow")
    void tlsPortWaitsForTheFirstByteAndRefersHttpToo() throws IOException, GeneralSecurityException {
        TestingCertificates certificates = new TestingCertificates(folder.resolve("tls"));
        certificates.issue("node", "ip:127.0.0.1");
        try (Node node = start(Map.of(
                        "tls.cert", certificates.certificate().toString(),
                        "tls.key", certificates.key().toString(),
                        "rpc.first-frame-timeout", "100ms"));
                Socket silent = connect(node);
                Socket stalled = connect(node)) {
            stalled.getOutputStream().write(new byte[] {0x16, 3, 1});
            assertThat(stalled.getInputStream().readAllBytes())
                    .as("an alert at most, then the end")
                    .hasSizeLessThan(50);

            assertNamesHttpPort(send(silent, "POST"), node);
        }
    }
}
