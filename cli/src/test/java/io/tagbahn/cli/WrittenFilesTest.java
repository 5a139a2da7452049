// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.console.Folders;
import io.tagbahn.client.KeptConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files that commands and the client write reach the disk. The JDK's flight recorder shows each sync. */
@Tag("slow")
final class WrittenFilesTest {

    private static TestingNode node;

    @TempDir
    private Path folder;

    @BeforeAll
    static void startNode(@TempDir Path data) {
        node = TestingNode.start(data);
        succeed("register", "--persistent", "--name", "db", "--address", "10.0.0.1:80");
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    private static void succeed(String... arguments) {
        Outcome outcome = TestingRun.at(node, arguments);
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    }

    private static RegistryClient connect(Path cache) {
        return RegistryClient.connect(TestClients.config()
                .withRegistries(node.address())
                .withKept(KeptConfig.defaults().withFile(cache)));
    }

    /** Runs an action that writes below a new directory, and checks that each file and directory has been synced. */
    private void assertSynced(Path root, Runnable action) throws IOException {
        Files.createDirectory(root);
        Path events = folder.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withThreshold(Duration.ZERO);
            recording.start();
            action.run();
            recording.dump(events);
        }
        List<Path> synced = RecordingFile.readAllEvents(events).stream()
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(event -> Path.of(event.getString("path")))
                .toList();
        try (Stream<Path> all = Files.walk(root)) {
            assertThat(all.filter(Files::isDirectory)).allSatisfy(directory -> {
                // A file is synced under its temporary name, so the syncs in each directory are counted.
                List<Path> within = synced.stream()
                        .filter(path -> directory.equals(path.getParent()) && !Files.isDirectory(path))
                        .toList();
                try (Stream<Path> entries = Files.list(directory)) {
                    assertThat(within).hasSizeGreaterThanOrEqualTo((int)
                            entries.filter(Files::isRegularFile).count());
                }
                assertThat(synced).contains(directory);
                assertThat(within).allMatch(file -> synced.lastIndexOf(file) < synced.lastIndexOf(directory));
            });
        }
    }

    @Test
    void everyFileIsSyncedAndThenItsDirectory() throws IOException {
        Path token = folder.resolve("token");
        assertSynced(token, () -> succeed("token", "create", "--scope", "read", "--out", token + "/file"));
        Path inbox = folder.resolve("inbox");
        assertSynced(inbox, () -> succeed("token", "bootstrap", "--data-dir", inbox + "/new/data"));
        Path snapshot = folder.resolve("snapshot");
        assertSynced(snapshot, () -> succeed("snapshot", "save", snapshot + "/backup.zip"));
        Path cache = folder.resolve("cache");
        assertSynced(cache, () -> {
            try (RegistryClient client = connect(cache.resolve("file"))) {
                client.discover("db");
            }
        });
    }

    @Test
    void keysAreSyncedAndDamagedOnesAreNotDistributed() throws IOException {
        Path root = folder.resolve("root");
        Path keys = root.resolve("keys");
        assertSynced(root, () -> succeed("keys", "init", keys.toString()));

        byte[] distributed = Files.readAllBytes(keys.resolve("every-node/gossip.keys"));
        for (String name : List.of("authority/gossip.keys", "authority/authority.p12")) {
            Path file = keys.resolve(name);
            byte[] whole = Files.readAllBytes(file);
            for (byte[] damaged :
                    List.of(Arrays.copyOf(whole, whole.length / 2), new byte[whole.length], new byte[0])) {
                Files.write(file, damaged);
                Outcome outcome = TestingRun.of("keys", "rotate", keys.toString());
                assertThat(outcome.exitCode()).isNotZero();
                assertThat(outcome.err()).contains(file.toString());
                assertThat(keys.resolve("every-node/gossip.keys")).hasBinaryContent(distributed);
            }
            Files.write(file, whole);
        }
    }

    @Test
    void clientWritesItsCacheAgainIfItIsRemoved() throws IOException {
        Path cache = Files.createDirectory(folder.resolve("cache")).resolve("file");
        try (RegistryClient client = connect(cache)) {
            client.discover("db");
        }
        RegistryClient idle = connect(cache);
        try (idle) {
            Folders.remove(folder.resolve("cache"));
        }
        assertThat(cache).content(StandardCharsets.ISO_8859_1).contains("10.0.0.1");
    }
}
