// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.server.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The history of concepts and the end mark of an export, as a release wrote them, still take effect. */
@ParameterizedClass
@MethodSource("releases")
@Tag("extended")
final class ReleasedSafeguardsTest {

    private final Path fixture;

    ReleasedSafeguardsTest(String release) {
        fixture = Released.file(release);
    }

    static Stream<String> releases() {
        return Released.since("46d2cf7b");
    }

    /** The token is limited to products. Only the history says that a chair was one, because its ontology is gone. */
    @Test
    void tokenStillCoversARemovedConcept(@TempDir Path folder) throws IOException {
        try (Node peer = ReleasedNodes.startPeer(fixture, folder.resolve("peer"));
                Node node = ReleasedNodes.startBeside(peer, fixture, folder.resolve("data"))) {
            await().untilAsserted(() -> {
                Outcome chair = register(node, "Chair");
                assertThat(chair.exitCode()).as(chair.err()).isZero();
            });
            assertThat(register(node, "Table").err()).contains("may not");
        }
    }

    @Test
    void exportWithoutItsEndMarkIsRefused(@TempDir Path folder) throws IOException {
        String export = Files.readString(fixture.resolve("export.yaml"));
        Path truncated = Files.writeString(folder.resolve("export.yaml"), export.replace(Released.END_OF_EXPORT, ""));
        try (TestingNode node = TestingNode.start(folder.resolve("data"))) {
            Outcome apply = TestingRun.at(node, "apply", "--file", truncated.toString());

            assertThat(apply.exitCode()).isNotZero();
            assertThat(apply.err()).contains("cut short");
        }
    }

    private Outcome register(Node node, String concept) throws IOException {
        String command = "register --once --name books --address 192.0.2.1:80 --tag http://example.org/shop#" + concept;
        return new TestingRun()
                .with("TAGBAHN_REGISTRY", node.advertised().toString())
                .with("TAGBAHN_TOKEN", ReleasedNodes.token(fixture, "limited"))
                .run(command.split(" "));
    }
}
