// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class LostConnectionTest {

    @Test
    void nodeThatStopsDuringACallIsNotMistakenForOneWithTls() throws IOException {
        CompletableFuture<Outcome> command;
        Socket connection;
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port.setSoTimeout((int) PATIENCE.toMillis());
            String address = "127.0.0.1:" + port.getLocalPort();
            command = CompletableFuture.supplyAsync(() -> TestingRun.of("discover", "cards", "--registry", address));
            connection = port.accept();
        }
        try (connection;
                Scanner requests = new Scanner(connection.getInputStream(), StandardCharsets.ISO_8859_1)) {
            // The client asks for the node's status first, so the first bytes do not show that the call was sent.
            assertThat(requests.findWithinHorizon("tagDiscover", 0)).isNotNull();
        }

        assertThat(command.join().exitCode()).isEqualTo(3);
        assertThat(command.join().err()).contains("safe to retry", "is running").doesNotContain("--tls");
    }

    @Test
    void deadNodesDoNotHideThatAnotherAddressIsAnHttpPort(@TempDir Path data) throws IOException {
        try (TestingNode node = TestingNode.start(data, Map.of("http.listen", "127.0.0.1:0"))) {
            assertHintBesideDeadNodes("discover cards", "127.0.0.1:" + node.httpPort(), "pass the node's Thrift port");
        }
    }

    @Test
    void deadNodesDoNotHideThatAnotherNodeNeedsTlsOptions(@TempDir Path folder) throws Exception {
        TestingCertificates certificates = new TestingCertificates(folder.resolve("tls"));
        certificates.issue("node", "ip:127.0.0.1");
        try (TestingNode node = TestingNode.start(
                folder.resolve("node"),
                Map.of(
                        "tls.cert",
                        certificates.certificate().toString(),
                        "tls.key",
                        certificates.key().toString()))) {
            assertHintBesideDeadNodes("discover cards", node.address(), "pass --tls");
            assertHintBesideDeadNodes("discover cards --tls", node.address(), "pass the CA");
        }
    }

    /** The client picks nodes at random, so the command runs often enough for a dead node to be the last one. */
    private static void assertHintBesideDeadNodes(String command, String address, String hint) throws IOException {
        try (Socket first = new Socket();
                Socket second = new Socket()) {
            // A bound port that does not listen refuses connections.
            first.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            second.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String nodes = address + ",127.0.0.1:" + first.getLocalPort() + ",127.0.0.1:" + second.getLocalPort();
            for (int run = 0; run < 10; run++) {
                assertThat(TestingRun.of((command + " --registry " + nodes).split(" "))
                                .err())
                        .contains(address, hint);
            }
        }
    }
}
