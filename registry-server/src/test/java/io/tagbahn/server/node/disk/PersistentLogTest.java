// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.ServiceName;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log loses nothing that it has synced, and reports damage. */
class PersistentLogTest {

    private static final int COMMIT_BYTES = 12;

    @TempDir
    private Path folder;

    private final DiskWriter disk = new DiskWriter();

    @AfterEach
    void closeDisk() {
        disk.close();
    }

    private Path file() {
        return folder.resolve("log");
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
        try (PersistentLog log = new PersistentLog(file(), disk)) {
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
        assertThatThrownBy(this::reopen)
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContainingAll(file().toString(), "is damaged at byte");
        assertThat(file()).hasSize(size);
    }

    @Test
    void laterFormatIsRefused() {
        assertThatThrownBy(() -> read("tagbahn persistent registrations 2\n".getBytes(StandardCharsets.US_ASCII)))
                .hasMessageContaining("a later release");
    }

    private LogFormat.Contents read(byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(Files.write(file(), bytes))) {
            return LogFormat.read(channel);
        }
    }

    @Test
    void failedWriteIsNotAcknowledgedAndIsRepeatedOverItsRemains() throws IOException {
        try (PersistentLog log = new PersistentLog(file(), disk)) {
            write(log, record("a", 1, ""));
            Path away = Files.move(file(), folder.resolve("away"));
            assertThatThrownBy(() -> write(log, record("b", 1, ""))).hasCauseInstanceOf(NotReady.class);
            assertThatThrownBy(() -> write(log)).hasCauseInstanceOf(NotReady.class);
            assertThat(disk.unsaved(DiskWriter.Content.REGISTRATIONS)).isOne();

            Files.write(away, new byte[1_000], StandardOpenOption.APPEND); // as a full disk leaves it
            Files.move(away, file());
            write(log, record("c", 1, ""));
        }
        assertThat(reopen()).containsExactlyInAnyOrder(record("a", 1, ""), record("b", 1, ""), record("c", 1, ""));
    }

    @Test
    void compactionBoundsTheFileAndKeepsConcurrentWrites() throws IOException {
        String large = "x".repeat(60_000);
        Map<InstanceId, PersistentCopy> current = new HashMap<>();
        try (PersistentLog log = new PersistentLog(file(), disk)) {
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
