// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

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
        try (connection) {
            assertThat(connection.getInputStream().read()).isNotNegative();
        }

        assertThat(command.join().exitCode()).isEqualTo(3);
        assertThat(command.join().err()).contains("safe to retry", "is running").doesNotContain("--tls");
    }
}
