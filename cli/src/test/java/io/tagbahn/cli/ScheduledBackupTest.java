// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same {@code snapshot save} runs before, during and after a disaster. */
@Tag("extended")
final class ScheduledBackupTest {

    /** Without keys, a node that requires tokens runs standalone, and so never has a cluster id. */
    private static final Map<String, String> STANDALONE = Map.of("access.mode", "tokens", "node.id", "registry");

    private final Path folder;
    private final Path backup;

    ScheduledBackupTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.backup = Files.createDirectory(folder.resolve("backups")).resolve("shop.zip");
    }

    private static Outcome succeed(TestingNode node, String command) {
        Outcome outcome = TestingRun.at(node, command.split(" ", -1));
        assertThat(outcome.exitCode()).as("%s: %s", command, outcome).isZero();
        return outcome;
    }

    private static void register(TestingNode node, String id) {
        succeed(node, "register --persistent --name shop --address 10.0.0.1:1 --id " + id);
    }

    private static void awaitClusterId(TestingNode node) {
        await().until(() -> succeed(node, "node --json").out().contains("\"clusterId\""));
    }

    private Outcome save(TestingNode node) {
        return succeed(node, "snapshot save " + backup);
    }

    private List<Path> keptFiles() throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("backups"))) {
            return files.filter(file -> !file.equals(backup)).sorted().toList();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backupOfALostClusterIsKeptAndBackupsContinue(boolean hasServiceReturned) throws IOException {
        try (TestingNode lost = TestingNode.start(folder.resolve("lost"))) {
            register(lost, "orders-db");
            awaitClusterId(lost);
            save(lost);
        }
        byte[] saved = Files.readAllBytes(backup);

        try (TestingNode fresh = TestingNode.start(folder.resolve("fresh"))) {
            if (hasServiceReturned) {
                register(fresh, "wallet");
                awaitClusterId(fresh);
            }
            Outcome first = save(fresh);
            save(fresh);

            assertThat(keptFiles()).hasSize(1);
            Path kept = keptFiles().getFirst();
            assertThat(kept).hasBinaryContent(saved);
            assertThat(first.err()).contains("warning", kept.getFileName().toString());
            assertThat(succeed(fresh, "snapshot restore " + backup).err())
                    .contains(kept.getFileName().toString());

            succeed(fresh, "snapshot restore " + kept);
            awaitClusterId(fresh);
            assertThat(save(fresh).err()).doesNotContain("warning", " 0 persistent");
            assertThat(keptFiles()).containsExactly(kept);
            assertThat(kept).hasBinaryContent(saved);
        }
    }

    @Test
    void restoreNamesTheBackupOfALostClusterAfterASecondRebuild() throws IOException {
        for (String cluster : List.of("lost", "rebuilt", "rebuilt-again")) {
            try (TestingNode node = TestingNode.start(folder.resolve(cluster))) {
                register(node, cluster);
                save(node);
                if (cluster.equals("rebuilt-again")) {
                    assertThat(keptFiles()).hasSize(2);
                    assertThat(succeed(node, "snapshot restore " + backup).err())
                            .contains(keptFiles().getFirst().getFileName().toString());
                }
            }
        }
    }

    @Test
    void clusterReplacesItsOwnBackupAfterARestartUnlessItHasBecomeEmpty() throws IOException {
        try (TestingNode node = TestingNode.start(folder.resolve("data"))) {
            register(node, "orders-db");
            register(node, "wallet");
            awaitClusterId(node);
            save(node);
        }
        try (TestingNode node = TestingNode.start(folder.resolve("data"))) {
            succeed(node, "deregister --id wallet");
            save(node);
            assertThat(keptFiles()).isEmpty();

            byte[] saved = Files.readAllBytes(backup);
            succeed(node, "deregister --id orders-db");
            save(node);
            save(node);
            assertThat(keptFiles())
                    .singleElement()
                    .satisfies(kept -> assertThat(kept).hasBinaryContent(saved));
        }
    }

    @Test
    void nodeWithoutAClusterIdReplacesOnlyWhatItHasSavedSinceItsStart() throws IOException {
        for (int disasters = 0; disasters < 3; disasters++) {
            Path data = folder.resolve("data-" + disasters);
            try (TestingNode node = TestingNode.start(data, STANDALONE)) {
                String token = " --token-file " + folder.resolve("token-" + disasters);
                assertThat(TestingRun.of(("token bootstrap --data-dir " + data + token.replace("token-file", "out"))
                                        .split(" ", -1))
                                .exitCode())
                        .isZero();
                String register = "register --persistent --name shop --address 10.0.0.1:1" + token;
                await().untilAsserted(() -> succeed(node, register));
                assertThat(succeed(node, "node --json" + token).out()).doesNotContain("\"clusterId\"");

                succeed(node, "snapshot save " + backup + token);
                succeed(node, "snapshot save " + backup + token);

                assertThat(keptFiles()).hasSize(disasters);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'version':1,'ontologies':[],'tokens':[],'overrides':[]}", "{'version':99}", "{'ver"})
    void fileOfUnknownOriginIsKeptOnce(String manifest) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(backup, Map.of("create", "true"))) {
            Files.writeString(zip.getPath("manifest.json"), manifest.replace('\'', '"'));
            Files.writeString(zip.getPath("instances.yaml"), "instances: [{service: db, host: 10.0.0.1, port: 1}]");
        }
        byte[] saved = Files.readAllBytes(backup);

        try (TestingNode node = TestingNode.start(folder.resolve("data"))) {
            register(node, "wallet");
            save(node);
            save(node);
        }

        assertThat(keptFiles())
                .singleElement()
                .satisfies(kept -> assertThat(kept).hasBinaryContent(saved));
    }
}
