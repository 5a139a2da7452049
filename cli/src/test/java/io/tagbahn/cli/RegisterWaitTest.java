// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.testsupport.FreePorts;
import io.tagbahn.testsupport.IssuedCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class RegisterWaitTest {

    @TempDir
    private Path folder;

    private final TestingRun run = new TestingRun();
    private final int port = FreePorts.next();
    private final String late = "127.0.0.1:" + port;

    @Test
    void httpPortEndsTheWaitOnlyIfItIsTheOnlyAddress() {
        try (TestingNode other = TestingNode.start(folder.resolve("other"), Map.of("http.listen", "127.0.0.1:0"))) {
            String http = "127.0.0.1:" + other.httpPort();
            assertThat(register(http).join().err()).contains("HTTP port").doesNotContain("waiting up to");

            assertRegistersLater(register(http + "," + late), Map.of("node.listen", late));
        }
    }

    @Test
    void untrustedNodeEndsTheWaitOnlyIfItIsTheOnlyAddress() throws Exception {
        String trusted = certificate("trusted");
        String foreign = certificate("foreign");
        try (TestingNode other =
                TestingNode.start(folder.resolve("other"), Map.of("tls.cert", foreign, "tls.key", foreign))) {
            assertThat(register(other.address(), "--tls-ca", trusted).join().err())
                    .contains("pass the CA")
                    .doesNotContain("waiting up to");

            assertRegistersLater(
                    register(other.address() + "," + late, "--tls-ca", trusted),
                    Map.of("node.listen", late, "tls.cert", trusted, "tls.key", trusted));
        }
    }

    @Test
    void loadBalancerThatClosesHandshakesMayGetANode() throws Exception {
        String trusted = certificate("trusted");
        CompletableFuture<Outcome> command;
        Thread closer;
        try (ServerSocket balancer = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
            closer = new Thread(() -> closeConnections(balancer), "empty-balancer");
            closer.start();
            command = register(late, "--tls-ca", trusted);
            assertWaits(command);
        }
        closer.join();

        assertRegistersLater(command, Map.of("node.listen", late, "tls.cert", trusted, "tls.key", trusted));
    }

    private static void closeConnections(ServerSocket balancer) {
        try {
            while (!balancer.isClosed()) {
                balancer.accept().close();
            }
        } catch (IOException e) {
            // The test has closed the port.
        }
    }

    private String certificate(String name) throws Exception {
        return IssuedCertificate.authority(name)
                .write(folder.resolve(name + ".pem"))
                .toString();
    }

    private CompletableFuture<Outcome> register(String nodes, String... options) {
        String command = "register --name cards --address 127.0.0.1:8080 --once --wait 2m --registry " + nodes;
        String[] words =
                Stream.concat(Stream.of(command.split(" ")), Stream.of(options)).toArray(String[]::new);
        return CompletableFuture.supplyAsync(() -> run.run(words));
    }

    private void assertWaits(CompletableFuture<Outcome> command) {
        await().until(() -> command.isDone() || run.err().contains("waiting up to"));
        assertThat(command).as(run.err()).isNotDone();
    }

    private void assertRegistersLater(CompletableFuture<Outcome> command, Map<String, String> settings) {
        assertWaits(command);
        try (TestingNode node = TestingNode.start(folder.resolve("late"), settings)) {
            assertThat(command.join().exitCode())
                    .as("at %s: %s", node.address(), run.err())
                    .isZero();
        }
    }
}
