// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.store.PersistentRegistrations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log loses nothing that it has synced, and reports damage. */
class PersistentLogTest {

    private static final int COMMIT_BYTES = 12;

    @TempDir
    private Path folder;

    private Path file() {
        return folder.resolve(PersistentLog.NAME);
    }

    private static PersistentCopy record(String name, long generation, String metadata) {
        Instance instance = Instance.of(new ServiceName(name), HostPort.parse("10.0.0.1:80"))
                .withMetadata(Map.of("key", metadata));
        return PersistentCopy.of(PersistentRegistrations.record(instance, List.of(name, "prod"), generation));
    }

    private static void write(PersistentLog log, PersistentCopy... copies) {
        synchronized (log) { // one batch
            Stream.of(copies).forEach(log::append);
        }
        log.sync().toCompletableFuture().join();
    }

    private Collection<PersistentCopy> reopen(PersistentCopy... appended) {
        try (DataDirectory directory = DataDirectory.open(folder);
                PersistentLog log = new PersistentLog(directory)) {
            Collection<PersistentCopy> loaded = log.load();
            write(log, appended);
            return loaded;
        }
    }

    @Test
    void lastCopyOfEachInstanceIsLoaded() {
        PersistentCopy deleted = PersistentCopy.tombstone(record("b", 1, "").id(), 1, 20_000);
        assertThat(reopen()).isEmpty();
        assertThat(file()).doesNotExist();
        reopen(record("a", 1, ""), record("b", 1, ""));
        reopen(record("a", 2, "é"), deleted);

        assertThat(reopen()).containsExactlyInAnyOrder(record("a", 2, "é"), deleted);
    }

    @Test
    void writeThatIsTornAtAnyByteLosesNothingEarlier() throws IOException {
        reopen(record("a", 1, ""));
        int synced = (int) Files.size(file());
        byte[] manifest = Files.readAllBytes(folder.resolve(Manifest.NAME));
        reopen(record("b", 1, ""), record("c", 1, ""));
        byte[] whole = Files.readAllBytes(file());

        for (int end = synced - COMMIT_BYTES; end < whole.length; end++) {
            byte[] cut = Arrays.copyOf(whole, end);
            // A crash may also leave the new length with zeros, or lose a block in the middle of the write.
            byte[] hole = Arrays.copyOf(whole, whole.length - COMMIT_BYTES);
            Arrays.fill(hole, Math.min(end, hole.length), Math.min(end + 4, hole.length), (byte) 0);
            for (byte[] torn : List.of(cut, Arrays.copyOf(cut, whole.length + 100), hole)) {
                assertThat(read(torn).copies()).as("torn at %d", end).contains(record("a", 1, ""));
            }
        }
        Files.write(file(), Arrays.copyOf(whole, synced + 20));
        Files.write(folder.resolve(Manifest.NAME), manifest);
        reopen(record("d", 1, ""));
        assertThat(reopen()).containsExactlyInAnyOrder(record("a", 1, ""), record("d", 1, ""));
    }

    @Test
    void damageToAnySyncedByteIsReported() throws IOException {
        reopen(record("a", 1, ""));
        reopen(record("b", 1, ""));
        byte[] whole = Files.readAllBytes(file());
        SplittableRandom random = new SplittableRandom(1);

        for (int at = 0; at < whole.length - COMMIT_BYTES; at++) {
            byte[] damaged = whole.clone();
            damaged[at] ^= (byte) random.nextInt(1, 256);
            assertThatThrownBy(() -> read(damaged), "byte %d", at)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("move the file away");
        }
        long size = Files.size(file());
        Files.delete(folder.resolve(Manifest.NAME)); // as an earlier release leaves the directory
        assertThatThrownBy(this::reopen)
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContainingAll(file().toString(), "is damaged at byte");
        assertThat(file()).hasSize(size);
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void logThatIsCutOrDamagedAtAnyByteIsWholeOrRefused(boolean crashed) throws IOException {
        PersistentCopy deleted = PersistentCopy.tombstone(record("a", 1, "").id(), 1, 20_000);
        byte[] whole;
        byte[] manifest;
        try (DataDirectory directory = DataDirectory.open(folder);
                PersistentLog log = new PersistentLog(directory)) {
            write(log, record("a", 1, ""));
            write(log, record("b", 1, ""), record("c", 1, ""));
            write(log, deleted);
            whole = Files.readAllBytes(file());
            manifest = Files.readAllBytes(folder.resolve(Manifest.NAME));
        }
        if (!crashed) {
            reopen();
            whole = Files.readAllBytes(file());
            manifest = Files.readAllBytes(folder.resolve(Manifest.NAME));
        }

        for (int at = 0; at < whole.length; at++) {
            byte[] cut = Arrays.copyOf(whole, at);
            byte[] flipped = whole.clone();
            flipped[at] ^= 1;
            for (byte[] damaged : List.of(cut, Arrays.copyOf(cut, whole.length), flipped)) {
                Files.write(file(), damaged);
                try {
                    assertThat(reopen())
                            .as("byte %d", at)
                            .containsExactlyInAnyOrder(deleted, record("b", 1, ""), record("c", 1, ""));
                    Files.write(folder.resolve(Manifest.NAME), manifest);
                } catch (UncheckedIOException e) {
                    assertThat(e).hasMessageContainingAll(file().toString(), "move the file away");
                    assertThat(file()).hasBinaryContent(damaged);
                }
            }
        }
    }

    /** The manifest is written last, so a crash in the middle of a write leaves the earlier one. */
    @Tag("extended")
    @Test
    void crashAtAnyByteOfAnUnacknowledgedWriteNeedsNoOperator() throws IOException {
        reopen(record("a", 1, ""));
        int acknowledged = (int) Files.size(file());
        byte[] manifest = Files.readAllBytes(folder.resolve(Manifest.NAME));
        reopen(record("b", 1, ""));
        byte[] whole = Files.readAllBytes(file());

        for (int end = acknowledged; end <= whole.length; end++) {
            byte[] cut = Arrays.copyOf(whole, end);
            for (byte[] torn : List.of(cut, Arrays.copyOf(cut, whole.length))) {
                Files.write(file(), torn);
                Files.write(folder.resolve(Manifest.NAME), manifest);
                assertThat(reopen()).as("torn at %d", end).contains(record("a", 1, ""));
            }
        }
    }

    @Test
    void writeIsNotAcknowledgedUntilTheManifestHasIt() throws IOException {
        try (DataDirectory directory = DataDirectory.open(folder);
                PersistentLog log = new PersistentLog(directory)) {
            write(log, record("a", 1, ""));
            Path obstacle = Files.createDirectory(folder.resolve(Manifest.NAME + ".new"));
            Files.delete(folder.resolve(Manifest.NAME));
            assertThatThrownBy(() -> write(log, record("b", 1, ""))).hasCauseInstanceOf(NotReady.class);
            long size = Files.size(file());
            assertThatThrownBy(() -> write(log)).hasCauseInstanceOf(NotReady.class);
            assertThat(file()).as("a retry does not append again").hasSize(size);
            Files.delete(obstacle);
            write(log);
        }
        assertThat(reopen()).containsExactlyInAnyOrder(record("a", 1, ""), record("b", 1, ""));
    }

    @Test
    void laterFormatIsRefused() {
        assertThatThrownBy(() -> read("tagbahn persistent registrations 2\n".getBytes(StandardCharsets.US_ASCII)))
                .hasMessageContaining("a later release");
    }

    private LogFormat.Contents read(byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(Files.write(file(), bytes))) {
            return LogFormat.read(channel, MemoryBudget.UNLIMITED);
        }
    }

    @Test
    void failedWriteIsNotAcknowledgedAndIsRepeatedOverItsRemains() throws IOException {
        try (DataDirectory directory = DataDirectory.open(folder);
                PersistentLog log = new PersistentLog(directory)) {
            write(log, record("a", 1, ""));
            Path obstacle = Files.createDirectory(folder.resolve(PersistentLog.NAME + ".new"));
            Path away = Files.move(file(), folder.resolve("away"));
            assertThatThrownBy(() -> write(log, record("b", 1, ""))).hasCauseInstanceOf(NotReady.class);
            assertThatThrownBy(() -> write(log)).hasCauseInstanceOf(NotReady.class);
            assertThat(directory.writer().unsaved(DiskWriter.Content.REGISTRATIONS))
                    .isOne();

            Files.write(away, new byte[1_000], StandardOpenOption.APPEND); // as a full disk leaves it
            Files.move(away, file());
            write(log, record("c", 1, ""));
            Files.delete(obstacle);
        }
        assertThat(reopen()).containsExactlyInAnyOrder(record("a", 1, ""), record("b", 1, ""), record("c", 1, ""));
    }

    @Test
    void compactionBoundsTheFileAndKeepsConcurrentWrites() throws IOException {
        String large = "x".repeat(60_000);
        Map<InstanceId, PersistentCopy> current = new HashMap<>();
        try (DataDirectory directory = DataDirectory.open(folder);
                PersistentLog log = new PersistentLog(directory)) {
            for (int generation = 1; generation <= 60; generation++) {
                log.compactIfDue(() -> List.copyOf(current.values()));
                PersistentCopy[] batch = {record("large", generation, large), record("small" + generation, 1, "")};
                Stream.of(batch).forEach(copy -> current.put(copy.id(), copy));
                write(log, batch);
            }
        }
        assertThat(Files.size(file())).isLessThan(1_400_000);
        assertThat(reopen()).containsExactlyInAnyOrderElementsOf(current.values());
    }
}
