// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.replica.CheckpointStore;
import io.tagbahn.server.edge.peer.ChangeCodec;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.Checkpoint;
import io.tagbahn.server.protocol.OperatorOverride;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointFileTest {

    private static final Duration AGE_MAX = Duration.ofMinutes(10);
    private static final long SEED = Long.getLong("checkpoint.seed", 1);
    private static final Map<Namespace, Long> EPOCHS = Map.of(new Namespace("prod"), 7L);

    @TempDir
    private Path folder;

    private Instant now = Instant.ofEpochSecond(1_700_000_000);

    private static Change.RecordCopy record(String id, long generation) {
        Instance instance = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80"))
                .withId(new InstanceId(id));
        return new Change.RecordCopy(instance, List.of("cards"), generation, 30_000, 30_000, OperatorOverride.NONE, 5);
    }

    private static CheckpointStore.Pages paged(List<Change> changes) {
        return from -> {
            int to = Math.min(changes.size(), from + 2);
            return CompletableFuture.completedFuture(new CheckpointStore.Page(
                    changes.subList(from, to), to < changes.size() ? OptionalInt.of(to) : OptionalInt.empty()));
        };
    }

    private Path file() {
        return folder.resolve(CheckpointFile.NAME);
    }

    /** Runs a node's life from the point of view of the file, and returns what it loaded. */
    private Optional<Checkpoint> run(Consumer<CheckpointFile> use) {
        try (DataDirectory directory = DataDirectory.open(folder);
                CheckpointFile file = new CheckpointFile(directory, () -> now)) {
            Optional<Checkpoint> loaded = file.load(AGE_MAX, 100).map(CheckpointFileTest::inMemory);
            use.accept(file);
            return loaded;
        }
    }

    /** A checkpoint reads its records from the open file. */
    private static Checkpoint inMemory(Checkpoint saved) {
        return new Checkpoint(List.copyOf(saved.changes()), saved.epochs(), saved.complete(), saved.lost());
    }

    private Checkpoint load() {
        return run(file -> {}).orElseThrow();
    }

    private byte[] writeComplete() throws IOException {
        run(file -> {
            file.replace(paged(List.of(record("a", 1), record("b", 1), record("c", 1))), EPOCHS);
            file.append(paged(List.of(record("a", 2), new Change.Removal(new InstanceId("b"), 1, false, 100_000))));
            file.append(paged(List.of(new Change.Removal(new InstanceId("c"), 1, true))));
            file.markComplete();
        });
        return Files.readAllBytes(file());
    }

    private CheckpointFormat.Contents read(byte[] bytes, long changesMax) throws IOException {
        Path copy = Files.write(folder.resolve("copy"), bytes);
        try (FileChannel channel = FileChannel.open(copy)) {
            CheckpointFormat.Contents contents = CheckpointFormat.read(channel, changesMax, now.toEpochMilli());
            return new CheckpointFormat.Contents(
                    inMemory(contents.checkpoint()), contents.writtenMillis(), contents.openBytes());
        }
    }

    @Test
    void lastChangeOfEachInstanceIsLoadedAndIsCompleteOnlyOnce() throws IOException {
        writeComplete();
        now = now.plusSeconds(40);

        List<Change> changes = List.of(record("a", 2), new Change.Removal(new InstanceId("b"), 1, false, 60_000));
        assertThat(load()).isEqualTo(new Checkpoint(changes, EPOCHS, true));
        assertThat(load()).isEqualTo(new Checkpoint(changes, EPOCHS, false));
    }

    @Test
    void recordThatIsLostAfterLoadingCountsAsAnEndedLease() throws IOException {
        writeComplete();
        try (DataDirectory directory = DataDirectory.open(folder);
                CheckpointFile file = new CheckpointFile(directory, () -> now)) {
            Checkpoint loaded = file.load(AGE_MAX, 100).orElseThrow();
            Files.write(file(), new byte[0]);

            assertThat(loaded.changes()).contains(new Change.Removal(new InstanceId("a"), 1, true));
        }
    }

    @Test
    void startsThatWriteNothingDoNotMakeACheckpointYounger() throws IOException {
        writeComplete();
        now = now.plus(Duration.ofMinutes(6));
        assertThat(load().changes()).isNotEmpty();

        now = now.plus(Duration.ofMinutes(6));

        assertThat(load()).isEqualTo(Checkpoint.LOST);
    }

    @Test
    void missingOrDamagedFileCountsAsLost() throws IOException {
        byte[] bytes = writeComplete();
        Files.delete(file());
        assertThat(load()).isEqualTo(Checkpoint.LOST);

        bytes[bytes.length / 2] ^= 1;
        Files.write(file(), bytes);
        assertThat(load()).isEqualTo(Checkpoint.LOST);
    }

    /** An earlier release requires each listed file to have the listed length, and removes the entries that do not. */
    @Test
    void fileThatAnEarlierReleaseHasIgnoredIsNotUsed() throws IOException {
        run(file -> {});
        Manifest manifest = Manifest.open(folder);
        assertThat(Objects.requireNonNull(manifest.entries().get(CheckpointFile.NAME))
                        .current()
                        .bytes())
                .isLessThan(Files.size(file()));
        writeComplete();

        manifest.confirm(CheckpointFile.NAME, Fingerprint.ABSENT);

        assertThat(load()).isEqualTo(Checkpoint.LOST);
    }

    @Test
    void fileThatHasGrownAsksForItsReplacement() {
        run(file -> {
            int records = (int) (CheckpointFile.COMPACTION_SLACK_BYTES / 200);
            file.append(paged(Collections.nCopies(records, record("a".repeat(200), 1))));
            await().until(() -> !file.isBusy());
            assertThat(file.needsReplacing()).isTrue();

            file.replace(paged(List.of(record("a", 1))), Map.of());
            await().until(() -> !file.isBusy());
            assertThat(file.needsReplacing()).isFalse();
        });
    }

    @Test
    void fileWithMoreInstancesThanTheStoreCanHoldIsRefused() throws IOException {
        byte[] bytes = writeComplete();

        assertThatThrownBy(() -> read(bytes, 2)).hasMessageContaining("limits.instances");
    }

    @Test
    void noTruncationOrFlippedBitYieldsAnotherCompleteCheckpoint() throws IOException {
        byte[] bytes = writeComplete();
        Checkpoint original = read(bytes, 100).checkpoint();
        int refused = 0;
        for (int at = 0; at < bytes.length; at++) {
            byte[] flipped = bytes.clone();
            flipped[at] ^= (byte) (1 << (at % 8));
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(bytes, at))) {
                try {
                    Checkpoint read = read(damaged, 100).checkpoint();
                    assertThat(!read.complete() || read.equals(original))
                            .as("damage at byte %d", at)
                            .isTrue();
                } catch (IOException e) {
                    refused++;
                }
            }
        }
        assertThat(refused).isGreaterThan(bytes.length);
    }

    /** The checksums are right, so that the damage reaches the decoder. */
    @Tag("slow")
    @Test
    void randomRecordsAreReadOrRefusedAsDamaged() throws IOException {
        SplittableRandom random = new SplittableRandom(SEED);
        byte[] valid = new ChangeCodec().encode((byte) 'C', record("cards-1", 3));
        int refused = 0;
        int rounds = 3_000;
        for (int round = 0; round < rounds; round++) {
            byte[] payload = Arrays.copyOf(valid, random.nextInt(4) == 0 ? 1 + random.nextInt(20) : valid.length);
            payload[0] = (byte) "CCCCCCTNBSX".charAt(random.nextInt(11));
            for (int i = 1 + random.nextInt(3); i > 0; i--) {
                int at = random.nextInt(payload.length);
                // A run of high bytes makes a length huge.
                Arrays.fill(
                        payload, at, Math.min(payload.length, at + 1 + 3 * random.nextInt(2)), (byte) random.nextInt());
            }
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.write(CheckpointFormat.HEADER);
            LogFormat.writeRecord(out, new byte[] {'B'});
            LogFormat.writeRecord(out, payload);
            try {
                read(bytes.toByteArray(), 100);
            } catch (IOException e) {
                assertThat(e).as("seed %d, round %d", SEED, round).hasMessageStartingWith("it is damaged at byte");
                refused++;
            }
        }
        assertThat(refused).as("seed %d", SEED).isBetween(rounds / 2, rounds - 1);
    }
}
