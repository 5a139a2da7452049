// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.model.Namespace;
import io.tagbahn.server.cluster.replica.CheckpointStore;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.Checkpoint;
import io.tagbahn.server.replication.BatchLimits;
import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import io.tagbahn.text.FileState;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the checkpoint of leases in an append-only file, which is replaced atomically once it has doubled in size. See {@link
 * CheckpointFormat} for its content. Thread-safe.
 *
 * <p>After a crash, the file's modification time tells when the checkpoint was last current.
 *
 * <p>The {@link Manifest} has the fingerprint of the header alone. A release without checkpoints finds that the file does not match,
 * and removes the entry. A file without an entry has therefore missed a whole run of the node, and is not used.
 */
public final class CheckpointFile implements CheckpointStore, AutoCloseable {

    static final String NAME = "lease-checkpoint";

    /** A small file is not worth compacting. */
    static final long COMPACTION_SLACK_BYTES = 8 << 20;

    /** The free space that the checkpoint leaves to the files that hold acknowledged changes. */
    private static final long RESERVE_BYTES = 1 << 20;

    /** With this much free space, a page is written without being measured first. */
    private static final long AMPLE_BYTES = 4L << 30;

    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(10);

    private static final Pages NOTHING =
            from -> CompletableFuture.completedFuture(new Page(List.of(), OptionalInt.empty()));

    private static final Logger log = LoggerFactory.getLogger(CheckpointFile.class);

    private final DataDirectory directory;
    private final Path file;
    private final InstantSource clock;
    private final BatchedWriter writer;

    /** The first one stays in the queue until it has succeeded. */
    private final Queue<DiskWriter.Write> writes = new ConcurrentLinkedQueue<>();

    private volatile boolean altered;

    /** Where the loaded checkpoint reads its records, until the file is replaced. */
    private volatile @Nullable FileChannel loadedRecords;

    // Changed by one write at a time.
    private volatile long validBytes;
    private volatile long compactAtBytes = Long.MAX_VALUE;
    /** The file as the last write left it. */
    private volatile FileState state = FileState.MISSING;

    public CheckpointFile(DataDirectory directory, InstantSource clock) {
        this.directory = directory;
        this.file = directory.file(NAME);
        this.clock = clock;
        this.writer = new BatchedWriter(directory.writer(), DiskWriter.Content.CHECKPOINT, file, this::writeQueued);
    }

    /** Removes the checkpoint of a node that no longer keeps one, because it is about to become outdated. */
    public void remove() {
        directory.manifest().put(NAME, Fingerprint.ABSENT, Fingerprint.ABSENT);
        directory.writer().writeOrRetry(DiskWriter.Content.CHECKPOINT, file, () -> DurableFiles.delete(file));
    }

    /**
     * Reads the checkpoint of the last run. Call once, before the first write. From then on, the file shows that the node has not
     * stopped gracefully.
     *
     * @param changesMax the most records and tombstones that the store can hold
     * @return {@link Checkpoint#LOST} if registrations may have been lost, and empty if there is nothing to recover from
     */
    public Optional<Checkpoint> load(Duration ageMax, long changesMax) {
        Optional<Checkpoint> loaded = Optional.empty();
        boolean listed = directory.manifest().entries().containsKey(NAME);
        if (listed || Files.exists(file)) {
            try {
                loaded = Optional.of(read(listed, ageMax, changesMax));
            } catch (IOException e) {
                log.warn(
                        "starting without {}: {}",
                        file,
                        e instanceof NoSuchFileException ? "it is missing" : Causes.reason(e));
                loaded = Optional.of(Checkpoint.LOST);
                if (Files.exists(file)) {
                    // The next start must not use it either, even if it can then be read.
                    directory.manifest().put(NAME, Fingerprint.ABSENT, Fingerprint.ABSENT);
                }
            }
        } else if (directory.lastUse().isPresent()) {
            log.info("starting without {}: the last run kept no checkpoint", file);
        }
        if (loaded.isEmpty()) {
            writes.add(() -> writeBase(NOTHING, Map.of()));
            directory.writer().writeOrRetry(DiskWriter.Content.CHECKPOINT, file, this::writeQueued);
        }
        directory.watch(depth -> noticeAlteration());
        return loaded;
    }

    private Checkpoint read(boolean listed, Duration ageMax, long changesMax) throws IOException {
        if (!listed) {
            throw new IOException("the manifest does not list it, as after a run of an earlier release");
        }
        FileChannel records = FileChannel.open(file, StandardOpenOption.READ);
        loadedRecords = records;
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            CheckpointFormat.Contents contents = CheckpointFormat.read(records, changesMax, clock.millis());
            boolean complete = contents.checkpoint().complete();
            FileTime current =
                    complete ? FileTime.fromMillis(contents.writtenMillis()) : Files.getLastModifiedTime(file);
            // Unlike a write, this also succeeds on a full disk.
            channel.truncate(contents.openBytes()).force(true);
            Files.setLastModifiedTime(file, current);
            Duration age = Duration.between(current.toInstant(), clock.instant());
            if (age.abs().compareTo(ageMax) > 0) {
                log.info(
                        "starting without {}: it was last current at {}, which is not within lease.tombstone",
                        file,
                        current.toInstant());
                return contents.checkpoint().expectsHeartbeats()
                        ? Checkpoint.LOST
                        : new Checkpoint(List.of(), Map.of(), complete);
            }
            return contents.checkpoint();
        }
    }

    @Override
    public void replace(Pages changes, Map<Namespace, Long> epochs) {
        request(() -> writeBase(changes, epochs));
    }

    @Override
    public void append(Pages changes) {
        request(() -> writeMore(changes, false));
    }

    @Override
    public void markComplete() {
        request(() -> writeMore(NOTHING, true));
    }

    @Override
    public void touch() {
        request(() -> {
            if (isIntact()) {
                stamp(FileTime.from(clock.instant()));
            }
        });
    }

    @Override
    public boolean isBusy() {
        return !writes.isEmpty();
    }

    @Override
    public boolean needsReplacing() {
        return altered || validBytes >= compactAtBytes;
    }

    private void request(DiskWriter.Write write) {
        writes.add(write);
        writer.request();
    }

    private void writeQueued() throws IOException {
        for (DiskWriter.Write write = writes.peek(); write != null; write = writes.peek()) {
            directory.prepareFor(NAME);
            write.run();
            writes.remove();
        }
    }

    private void writeBase(Pages changes, Map<Namespace, Long> epochs) throws IOException {
        closeLoaded();
        Instant now = clock.instant();
        DurableFiles.replace(
                file,
                channel -> CheckpointFormat.writeBase(channel, new PageReader(changes), epochs, now.toEpochMilli()));
        stamp(FileTime.from(now));
        directory.manifest().confirm(NAME, Fingerprint.of(CheckpointFormat.HEADER));
        validBytes = state.bytes();
        compactAtBytes = 2 * state.bytes() + COMPACTION_SLACK_BYTES;
        altered = false;
    }

    /** Writes nothing to a file that has been altered. Its replacement will have the changes. */
    private void writeMore(Pages changes, boolean complete) throws IOException {
        if (!isIntact()) {
            return;
        }
        FileTime current = state.modified();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            Instant now = clock.instant();
            channel.truncate(validBytes).position(validBytes);
            CheckpointFormat.append(channel, new PageReader(changes), complete, now.toEpochMilli());
            validBytes = channel.position();
            current = FileTime.from(now);
        } finally {
            stamp(current); // A failed write must not make the checkpoint look younger.
        }
    }

    /** Waits for each page, and checks that the disk has room for it. */
    private final class PageReader implements CheckpointFormat.Changes {
        private final Pages pages;
        private OptionalInt next = OptionalInt.of(0);

        PageReader(Pages pages) {
            this.pages = pages;
        }

        @Override
        public Optional<List<Change>> next() throws IOException {
            if (next.isEmpty()) {
                return Optional.empty();
            }
            try {
                Page page = pages.read(next.getAsInt())
                        .toCompletableFuture()
                        .get(PAGE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                next = page.next();
                checkSpace(page.changes());
                return Optional.of(page.changes());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            } catch (ExecutionException | TimeoutException e) {
                throw new IOException("the store is too busy to be read", e);
            }
        }
    }

    private void checkSpace(List<Change> changes) throws IOException {
        long free = directory.file(".").toFile().getUsableSpace();
        if (free >= AMPLE_BYTES) {
            return;
        }
        long bytes = changes.stream().mapToLong(BatchLimits::bytesOf).sum();
        // Some file systems cannot tell, and report neither size.
        if (free < bytes + RESERVE_BYTES && directory.file(".").toFile().getTotalSpace() > 0) {
            throw new IOException("the disk has only " + free + " free bytes, which are left to the other files");
        }
    }

    private void stamp(FileTime current) throws IOException {
        Files.setLastModifiedTime(file, current);
        state = FileState.of(file);
    }

    private boolean isIntact() {
        if (!altered && !FileState.of(file).equals(state)) {
            altered = true;
            log.warn("{} was removed or changed while the node was running; writing it again", file);
        }
        return !altered;
    }

    private void noticeAlteration() {
        if (validBytes > 0 && !isBusy() && !FileState.of(file).equals(state)) {
            request(this::isIntact); // A write may have begun meanwhile, so its thread must confirm this.
        }
    }

    /** Waits for the queued writes. */
    @Override
    public void close() {
        writer.close();
        closeLoaded();
    }

    private void closeLoaded() {
        FileChannel records = loadedRecords;
        loadedRecords = null;
        if (records != null) {
            try {
                records.close();
            } catch (IOException e) {
                log.debug("cannot close {}", file, e);
            }
        }
    }
}
