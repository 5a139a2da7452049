// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.server.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The namespaces, token rules, imported copies, check results and voters that a release stored open without loss. */
@ParameterizedClass
@MethodSource("releases")
@Tag("extended")
final class ReleasedNamespacesTest {

    private final Path fixture;

    ReleasedNamespacesTest(String release) {
        fixture = Released.file(release);
    }

    static Stream<String> releases() {
        return Released.since("f1ad5ac");
    }

    @Test
    void dataDirectoriesOpenWithoutLoss(@TempDir Path folder) throws IOException {
        try (Node peer = ReleasedNodes.startPeer(fixture, folder.resolve("peer"))) {
            assertThat(run(peer, "operator", "export").exitCode())
                    .as("one of the two recorded voters is no majority")
                    .isNotZero();
            try (Node node = ReleasedNodes.startBeside(peer, fixture, folder.resolve("data"))) {
                await().untilAsserted(() -> assertRecordedState(node));
                await().untilAsserted(() -> assertThat(
                                succeed(node, "team", "discover wallet").out())
                        .as("the check has passed since the registration")
                        .contains("192.0.2.40:80"));
            }
        }
    }

    @Test
    void snapshotRestoresWithoutLoss(@TempDir Path folder) throws IOException {
        try (Node node = ReleasedNodes.startEmpty(fixture, folder)) {
            await().untilAsserted(() -> succeed(node, "inbox", "token list"));
            assertThat(succeed(
                                    node,
                                    "inbox",
                                    "snapshot restore",
                                    fixture.resolve("namespaces.zip").toString())
                            .err())
                    .contains(
                            "4 namespaces, 3 ontologies, 5 tokens, 5 status overrides and 13 persistent registrations");

            await().untilAsserted(() -> assertRecordedState(node));
        }
    }

    private void assertRecordedState(Node node) throws IOException {
        for (String namespace : List.of("shared", "copies", "prod")) {
            Released.assertSameExport(
                    succeed(node, "operator", "export --namespace", namespace).out(),
                    Files.readString(fixture.resolve("export-" + namespace + ".yaml")));
        }
        assertThat(succeed(node, "operator", "namespace list").out())
                .containsPattern("prod .*shared,\\s?copies")
                .containsPattern("prod .*50")
                .doesNotContain("deleted");

        // The team's token selects prod, and follows its fallback list.
        assertThat(succeed(node, "team", "discover cards").out())
                .as("cards-2 is draining")
                .contains("192.0.2.31:8080")
                .doesNotContain("192.0.2.32");
        assertThat(succeed(node, "team", "discover postgres").out()).contains("192.0.2.20:5432");
        assertThat(succeed(node, "team", "discover books").out()).contains("books-1@192-0-2-1");

        String register = "register --once --address 192.0.2.33:80 --name";
        succeed(node, "team", register, "cards", "--tag", "https://shop.example/ns#storage");
        assertThat(run(node, "team", register, "wallet").err()).contains("may not");
        assertThat(run(node, "team", "discover books --namespace default").err())
                .contains("may not");
    }

    private Outcome succeed(Node node, String token, String command, String... more) throws IOException {
        Outcome outcome = run(node, token, command, more);
        assertThat(outcome.exitCode()).as("%s: %s", command, outcome.err()).isZero();
        return outcome;
    }

    private Outcome run(Node node, String token, String command, String... more) throws IOException {
        return new TestingRun()
                .with("TAGBAHN_REGISTRY", node.advertised().toString())
                .with("TAGBAHN_TOKEN", ReleasedNodes.token(fixture, token))
                .run(Stream.concat(Stream.of(command.split(" ")), Stream.of(more))
                        .toArray(String[]::new));
    }
}
