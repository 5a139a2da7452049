// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.server.node.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The weight overrides that a release stored still apply, and keep their services. */
@ParameterizedClass
@MethodSource("releases")
@Tag("extended")
final class ReleasedWeightsTest {

    private final Path fixture;
    private final boolean storedServices;

    ReleasedWeightsTest(String release) {
        fixture = Released.file(release);
        storedServices = !release.equals("f9fd6a50");
    }

    static Stream<String> releases() {
        return Released.since("f9fd6a50");
    }

    @Test
    void dataDirectoriesKeepTheWeights(@TempDir Path folder) throws IOException {
        try (Node peer = ReleasedNodes.startPeer(fixture, folder.resolve("peer"));
                Node node = ReleasedNodes.startBeside(peer, fixture, folder.resolve("data"))) {
            await().untilAsserted(() -> assertRecordedWeights(node));
        }
    }

    @Test
    void snapshotRestoresTheWeights(@TempDir Path folder) throws IOException {
        try (Node node = ReleasedNodes.startEmpty(fixture, folder)) {
            await().untilAsserted(() -> succeed(node, "token list"));
            succeed(node, "snapshot restore", fixture.resolve("weights.zip").toString());

            await().untilAsserted(() -> assertRecordedWeights(node));
        }
    }

    private void assertRecordedWeights(Node node) throws IOException {
        assertThat(describe(node, "cards-1"))
                .containsPattern("Weight: +1900\\b")
                .contains("größer, \"soon\"");
        assertThat(describe(node, "cards-2")).containsPattern("Weight: +5\\b").contains("new disk");

        if (storedServices) {
            // The instance's lease has ended, so only its overrides know its service.
            assertThat(succeed(node, "overrides --namespace prod"))
                    .containsPattern("refunds-1 +refunds +out-of-service +3 ");
        }
        // The canary's lease has ended. Its override applies again when it registers.
        succeed(node, "register --namespace prod --name canary --id canary-1 --address 192.0.2.50:8080 --once");
        assertThat(describe(node, "canary-1")).containsPattern("Weight: +0\\b").contains("rollback");
    }

    private String describe(Node node, String id) throws IOException {
        return succeed(node, "describe --namespace prod", id);
    }

    private String succeed(Node node, String command, String... more) throws IOException {
        Outcome outcome = new TestingRun()
                .with("TAGBAHN_REGISTRY", node.advertised().toString())
                .with("TAGBAHN_TOKEN", ReleasedNodes.token(fixture, "inbox"))
                .run(Stream.concat(Stream.of(command.split(" ")), Stream.of(more))
                        .toArray(String[]::new));
        assertThat(outcome.exitCode()).as("%s: %s", command, outcome.err()).isZero();
        return outcome.out();
    }
}
