// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.command.RegistryOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands with their default timeouts, against a node with TLS that accepts connections but responds late. */
@Tag("slow")
final class SlowNodeTest {

    private final CompletableFuture<Void> requested = new CompletableFuture<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private TestingCertificates certificates;
    private TestingNode node;
    private TestingRelay relay;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        certificates = new TestingCertificates(folder.resolve("tls"));
        certificates.issue("node", "ip:127.0.0.1");
        node = TestingNode.start(
                folder.resolve("node"),
                Map.of(
                        "tls.cert",
                        certificates.certificate().toString(),
                        "tls.key",
                        certificates.key().toString()));
        relay = new TestingRelay();
        relay.start(node.port(), request -> {
            requested.complete(null);
            resumed.join();
        });
    }

    @AfterEach
    void stop() throws Exception {
        resumed.complete(null);
        relay.close();
        node.close();
    }

    @Test
    void conditionalChangeOfAServiceOutlastsTheDefaultTimeouts() {
        Outcome registered = run(
                new TestingRun(),
                node.address(),
                "register --persistent --wait 2m --name cards --id blue --address 10.0.0.1:80");
        assertThat(registered.exitCode()).as(registered.err()).isZero();

        Outcome drained = runWhileLaterReadsTimeOut("set-status --service cards draining --if-safe --allow-incomplete");

        assertThat(drained.err()).contains("blue is draining");
        assertThat(drained.exitCode()).isZero();
    }

    @Test
    void registrationKeepsWaitingAfterAHandshakeHasTimedOut() {
        long startNanos = System.nanoTime();

        runThroughRelay("register --once --wait 9s --timeout 100ms --name cards --address 10.0.0.1:80");

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofSeconds(9));
    }

    @Test
    void handshakeTimeoutIsNotBlamedOnTheCertificate() {
        for (String command : List.of("discover cards", "register --once --name cards --address 10.0.0.1:80")) {
            assertThat(runThroughRelay(command).err())
                    .contains("raise --timeout")
                    .doesNotContain("--tls-ca");
        }
    }

    /** Three reads outlast all three attempts of a request whose handshakes have the default timeout. */
    private Outcome runWhileLaterReadsTimeOut(String command) {
        CompletableFuture<Outcome> outcome = CompletableFuture.supplyAsync(() -> runThroughRelay(command));
        await().until(requested::isDone);
        for (int read = 0; read < 3; read++) {
            assertThat(runThroughRelay("discover cards").exitCode()).isEqualTo(3);
        }
        resumed.complete(null);
        return outcome.join();
    }

    private Outcome runThroughRelay(String command) {
        return run(new TestingRun().withDefaultTimeouts(), relay.address(), command);
    }

    private Outcome run(TestingRun run, String registry, String command) {
        return run.with(RegistryOptions.VARIABLE, registry)
                .with("TAGBAHN_TLS_CA", certificates.authority().toString())
                .run(command.split(" "));
    }
}
