// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.command.NamespaceOption;
import io.tagbahn.cli.command.RegistryOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Accidents in scripts must not delete anything: empty variables, and exports that were cut short. */
@Tag("extended")
final class DestructiveCommandsTest {

    private static final String BOTH = """
            instances:
              - {id: db, service: db, host: a, port: 5432}
              - {id: mq, service: mq, host: b, port: 5672}
            """;

    @TempDir
    private static Path folder;

    private static TestingNode node;

    private String export = "";

    @BeforeAll
    static void start() {
        node = TestingNode.start(folder);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void register() {
        assertThat(prune(BOTH).exitCode()).isZero();
        export = TestingRun.at(node, "export").out();
    }

    private static TestingRun atNode() {
        return new TestingRun().with(RegistryOptions.VARIABLE, node.address());
    }

    private static Outcome prune(String file) {
        return atNode().input(file).run("apply", "--prune", "-f", "-");
    }

    private void assertUnchanged() {
        assertThat(TestingRun.at(node, "export").out()).isEqualTo(export);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "apply --prune -f -",
                "apply -f -",
                "deregister --id db",
                "set-status --id db draining",
                "register --persistent --name other --id db --address c:1",
                "import --from consul http://NODE --dry-run"
            })
    void anEmptyNamespaceVariableIsRefused(String command) {
        String[] arguments =
                command.replace("NODE", "127.0.0.1:" + node.httpPort()).split(" ");

        Outcome outcome = atNode().with(NamespaceOption.VARIABLE, "")
                .input("instances: []")
                .run(arguments);

        assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(2);
        assertThat(outcome.err()).contains("TAGBAHN_NAMESPACE is empty", "--namespace");
        assertUnchanged();
    }

    /** The invalid timeout ends a command that ignores the variable, before it connects to the default address. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "apply --prune -f -",
                "deregister --id db",
                "set-status --id db draining",
                "namespace set shop --no-fallback",
                "namespace delete shop --force",
                "token revoke aaaaaaaaaa",
                "ontology remove https://shop.example/ns"
            })
    void anEmptyRegistryVariableIsRefused(String command) {
        Outcome outcome =
                new TestingRun().with(RegistryOptions.VARIABLE, " ").run((command + " --timeout 1h").split(" "));

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("TAGBAHN_REGISTRY is empty", "--registry");
    }

    @Test
    void anEmptyVariableStillWorksWithTheOptionAndForOtherCommands() {
        Outcome explicit = atNode().with(NamespaceOption.VARIABLE, "")
                .input(BOTH)
                .run("apply", "--prune", "-f", "-", "--namespace", "default");
        Outcome read = atNode().with(NamespaceOption.VARIABLE, "").run("export");

        assertThat(explicit.err()).isEqualTo("tagbahn: 0 created, 0 updated, 0 deleted, 2 unchanged\n");
        assertThat(read.out()).isEqualTo(export);
        assertThat(read.err()).contains("warning", "TAGBAHN_NAMESPACE is empty");
    }

    @Test
    void anExportThatIsCutAnywhereChangesNothing() {
        for (int length = 0; length < export.strip().length(); length += 3) {
            Outcome outcome = prune(export.substring(0, length));
            assertThat(outcome.exitCode()).as("%d: %s", length, outcome).isEqualTo(2);
        }
        String firstEntry = export.substring(0, export.indexOf("  - id: mq"));
        assertThat(prune(firstEntry).err()).contains("standard input:5: the export is cut short");
        assertThat(prune("# production\n---\n" + firstEntry.replace(": #", ":\n  #"))
                        .err())
                .contains("cut short");
        assertThat(atNode().input(firstEntry.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_16))
                        .run("apply", "-f", "-")
                        .err())
                .contains("cut short");
        assertUnchanged();
    }

    @Test
    void anExportCanBeEditedByHand() {
        for (String same : List.of(export.strip(), export.replace("\n", " \r\n"), export.replaceAll("#.*", ""))) {
            assertThat(prune(same).err()).contains("2 unchanged");
        }
        String edited = export.replaceAll("(?s)  - id: db.*5432\n", "").replace("5672", "5671")
                + "  - {id: new, service: new, host: c, port: 1}\n";

        assertThat(prune(edited).out()).isEqualTo("updated mq\ncreated new\ndeleted db\n");
    }
}
