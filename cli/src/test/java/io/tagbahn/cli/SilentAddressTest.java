// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.command.RegistryOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Conditional changes while two of three addresses accept connections, but never respond. */
@Tag("slow")
final class SilentAddressTest {

    private static final Duration HALF_OF_THE_TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private Path folder;

    @Test
    void changeDoesNotWaitForASilentAddress() throws IOException {
        try (TestingNode node = TestingNode.start(folder)) {
            drainRepeatedly(node, Map.of());
        }
    }

    @Test
    void changeDoesNotWaitForASilentHandshake() throws Exception {
        TestingCertificates certificates = new TestingCertificates(folder.resolve("tls"));
        certificates.issue("node", "ip:127.0.0.1");
        Map<String, String> settings = Map.of(
                "tls.cert",
                certificates.certificate().toString(),
                "tls.key",
                certificates.key().toString());
        try (TestingNode node = TestingNode.start(folder.resolve("node"), settings)) {
            drainRepeatedly(
                    node, Map.of("TAGBAHN_TLS_CA", certificates.authority().toString()));
        }
    }

    /** Each command picks its first address at random. */
    private static void drainRepeatedly(TestingNode node, Map<String, String> variables) throws IOException {
        succeed(
                new TestingRun(),
                node.address(),
                variables,
                "register --persistent --wait 2m --name cards --id blue --address 10.0.0.1:80");
        try (ServerSocket first = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                ServerSocket second = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            String addresses =
                    node.address() + ",127.0.0.1:" + first.getLocalPort() + ",127.0.0.1:" + second.getLocalPort();
            for (int i = 0; i < 3; i++) {
                long startNanos = System.nanoTime();

                succeed(
                        new TestingRun().withDefaultTimeouts(),
                        addresses,
                        variables,
                        "set-status --service cards draining --if-safe --allow-incomplete");

                assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(HALF_OF_THE_TIMEOUT);
            }
        }
    }

    private static void succeed(TestingRun run, String registry, Map<String, String> variables, String command) {
        variables.forEach(run::with);
        Outcome outcome = run.with(RegistryOptions.VARIABLE, registry).run(command.split(" "));
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    }
}
