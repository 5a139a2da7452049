// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.cluster.replica.PersistentStore;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the persistent registrations in an append-only log with group commit and compaction. Thread-safe.
 *
 * <p>Copies that arrive during one write and sync go into the next. A failed write is cut off and retried, so the file
 * never has a gap. The file is created by the first write, and rewritten atomically once it has doubled in size. See
 * {@link LogFormat} for its content.
 */
public final class PersistentLog implements PersistentStore, AutoCloseable {

    /** A small log is not worth compacting. */
    private static final long COMPACTION_SLACK_BYTES = 1 << 20;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(PersistentLog.class);

    private final Path file;
    private final DiskWriter disk;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(Threads.daemon("persistent-log"));

    // Guarded by this.
    private Map<InstanceId, PersistentCopy> pending = new LinkedHashMap<>();
    private @Nullable List<PersistentCopy> snapshot;
    private @Nullable CompletableFuture<Void> nextCommit;
    private boolean compacting;

    // Changed by one write at a time.
    private volatile long validBytes;
    private volatile long compactAtBytes = COMPACTION_SLACK_BYTES;

    public PersistentLog(Path file, DiskWriter disk) {
        this.file = file;
        this.disk = disk;
    }

    /**
     * Reads the log and cuts off a torn last write. Call once, before the first write.
     *
     * @throws UncheckedIOException if the file is unreadable or damaged; a registration must never be lost silently
     */
    public Collection<PersistentCopy> load() {
        if (Files.notExists(file)) {
            return List.of();
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            LogFormat.Contents contents = LogFormat.read(channel);
            if (channel.size() > contents.bytes()) {
                log.warn(
                        "discarding an incomplete last write of {} bytes from {}",
                        channel.size() - contents.bytes(),
                        file);
                channel.truncate(contents.bytes());
            }
            // A killed process may have left its last records in the page cache only.
            channel.force(false);
            validBytes = contents.bytes();
            scheduleCompaction(validBytes
                    / Math.max(1, contents.records())
                    * contents.copies().size());
            return contents.copies();
        } catch (IOException e) {
            throw new UncheckedIOException(file + ": " + Causes.reason(e), e);
        }
    }

    private void scheduleCompaction(long liveBytes) {
        compactAtBytes = 2 * liveBytes + COMPACTION_SLACK_BYTES;
    }

    @Override
    public synchronized void append(PersistentCopy copy) {
        pending.put(copy.id(), copy);
        sync();
    }

    @Override
    public synchronized CompletionStage<Void> sync() {
        CompletableFuture<Void> commit = nextCommit;
        if (commit != null) {
            return commit;
        }
        CompletableFuture<Void> next = new CompletableFuture<>();
        try {
            writer.execute(() -> commit(next));
            nextCommit = next;
        } catch (RejectedExecutionException e) {
            next.completeExceptionally(new NotReady("the node is stopping", Optional.empty()));
        }
        return next;
    }

    @Override
    public synchronized void compactIfDue(Supplier<List<PersistentCopy>> all) {
        if (!compacting && validBytes >= compactAtBytes) {
            compacting = true;
            snapshot = all.get();
            sync();
        }
    }

    private void commit(CompletableFuture<Void> committed) {
        synchronized (this) {
            nextCommit = null;
        }
        if (disk.writeOrRetry(DiskWriter.Content.REGISTRATIONS, file, this::writePending)) {
            committed.complete(null);
        } else {
            committed.completeExceptionally(new NotReady("cannot write " + file, Optional.empty()));
        }
    }

    /** Takes the snapshot and the batch together, so that nothing newer than the snapshot is in the file it replaces. */
    private void writePending() throws IOException {
        Map<InstanceId, PersistentCopy> batch;
        List<PersistentCopy> all;
        synchronized (this) {
            batch = pending;
            all = snapshot;
            pending = new LinkedHashMap<>();
            snapshot = null;
        }
        try {
            if (all != null) {
                compact(all);
            }
            if (!batch.isEmpty()) {
                append(batch.values());
            }
        } catch (IOException e) {
            synchronized (this) {
                batch.putAll(pending);
                pending = batch;
            }
            throw e;
        }
    }

    private void compact(List<PersistentCopy> all) {
        try {
            rewrite(all);
            scheduleCompaction(validBytes);
        } catch (IOException e) {
            log.warn("cannot compact {}; it keeps growing: {}", file, Causes.reason(e));
            compactAtBytes = validBytes + validBytes / 4;
        }
        synchronized (this) {
            compacting = false;
        }
    }

    private void rewrite(List<PersistentCopy> all) throws IOException {
        long[] bytes = new long[1];
        DurableFiles.replace(file, channel -> {
            LogFormat.writeHeader(channel);
            LogFormat.writeRecords(channel, all);
            LogFormat.writeCommit(channel);
            bytes[0] = channel.position();
        });
        validBytes = bytes[0];
    }

    private void append(Collection<PersistentCopy> copies) throws IOException {
        if (validBytes == 0) {
            rewrite(List.of());
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (channel.size() < validBytes) {
                throw new IOException("another process has truncated the file");
            }
            // After a failed sync the kernel may have dropped the data, so it is written again, not synced again.
            channel.truncate(validBytes).position(validBytes);
            LogFormat.writeRecords(channel, copies);
            channel.force(false);
            LogFormat.writeCommit(channel);
            validBytes = channel.position();
        }
    }

    /** Waits for the queued writes. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            if (!writer.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                log.error("timed out writing {}", file);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
