// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.model.InstanceId;
import io.tagbahn.server.cluster.replica.PersistentStore;
import io.tagbahn.server.ontology.HeapBudget;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import io.tagbahn.text.FileState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the persistent registrations in an append-only log with group commit and compaction. Thread-safe.
 *
 * <p>Copies that arrive during one write and sync go into the next. A failed write is cut off and retried, so the file
 * never has a gap. The file is created by the first write, and rewritten atomically once it has doubled in size. See
 * {@link LogFormat} for its content. The {@link Manifest} records how much of it has been acknowledged. If something
 * removes or damages the file, it is written again from memory.
 */
public final class PersistentLog implements PersistentStore, AutoCloseable {

    static final String NAME = "persistent-registrations";

    /** Bounds the memory that dropped tombstones take. */
    private static final int DROPPED_MAX = 5_000;

    /** A small log is not worth compacting. */
    private static final long COMPACTION_SLACK_BYTES = 1 << 20;

    private static final Logger log = LoggerFactory.getLogger(PersistentLog.class);

    private final DataDirectory directory;
    private final Path file;
    private final DiskWriter disk;
    private final BatchedWriter writer;

    @GuardedBy("this")
    private Map<InstanceId, PersistentCopy> pending = new LinkedHashMap<>();

    @GuardedBy("this")
    private @Nullable List<PersistentCopy> snapshot;

    @GuardedBy("this")
    private boolean compacting;

    /** The tombstones that have been dropped since the last compaction, and that {@link #copies} still holds. */
    @GuardedBy("this")
    private int dropped;

    // Changed by one write at a time.
    /** The last copy of each instance, including those that have failed to be written. */
    private final Map<InstanceId, PersistentCopy> copies = new HashMap<>();
    /** The valid part of the file. */
    private volatile Fingerprint valid = Fingerprint.ABSENT;
    /** The running checksum of the valid part. */
    private Checksum checksum = new CRC32C();
    /** The valid part without the last commit frame, which is not synced. */
    private Fingerprint synced = Fingerprint.ABSENT;
    /** The file as the last write left it. */
    private volatile FileState state = FileState.MISSING;
    /** Whether the file is unfit for appending, whatever it contains. */
    private boolean mustRewrite;

    private volatile long compactAtBytes = COMPACTION_SLACK_BYTES;

    public PersistentLog(DataDirectory directory) {
        this.directory = directory;
        this.file = directory.file(NAME);
        this.disk = directory.writer();
        this.writer = new BatchedWriter(disk, DiskWriter.Content.REGISTRATIONS, file, this::writePending);
    }

    /**
     * Reads the log and cuts off a torn last write. Call once, before the first write.
     *
     * @throws UncheckedIOException if the file is unreadable or damaged; a registration must never be lost silently
     */
    public Collection<PersistentCopy> load() {
        if (!Files.notExists(file)) {
            read();
        }
        Collection<PersistentCopy> loaded = List.copyOf(copies.values());
        directory.watch(this::restoreIfAltered);
        return loaded;
    }

    private void read() {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            LogFormat.Contents contents = LogFormat.read(channel, HeapBudget.forStored(reason -> tooLarge()));
            if (channel.size() > contents.bytes()) {
                log.warn(
                        "discarding an incomplete last write of {} bytes from {}",
                        channel.size() - contents.bytes(),
                        file);
                channel.truncate(contents.bytes());
            }
            // A killed process may have left its last records in the page cache only.
            channel.force(false);
            contents.copies().forEach(copy -> copies.put(copy.id(), copy));
            valid = Fingerprint.ofBeginning(file, contents.bytes(), checksum);
            synced = valid;
            state = FileState.of(file);
            directory.manifest().put(NAME, synced, synced);
            scheduleCompaction(valid.bytes() / Math.max(1, contents.records()) * copies.size());
        } catch (IOException e) {
            directory.manifest().put(NAME, Fingerprint.ABSENT, Fingerprint.ABSENT); // so that it can be moved away
            throw new UncheckedIOException(file + ": " + Causes.reason(e), e);
        }
    }

    /** Returns the error that ends the start of a node whose heap is too small for this log. */
    public UncheckedIOException tooLarge() {
        String reason = "the persistent registrations in " + file + " do not fit into the heap of "
                + (Runtime.getRuntime().maxMemory() >> 20) + " MiB; raise the heap with -Xmx";
        return new UncheckedIOException(reason, new IOException(reason));
    }

    private void scheduleCompaction(long liveBytes) {
        compactAtBytes = 2 * liveBytes + COMPACTION_SLACK_BYTES;
    }

    @Override
    public synchronized void append(PersistentCopy copy) {
        pending.put(copy.id(), copy);
        writer.request();
    }

    @Override
    public CompletionStage<Void> sync() {
        return writer.requestOrFail("cannot write " + file);
    }

    @Override
    public synchronized void compactIfDue(Supplier<List<PersistentCopy>> all) {
        if (!compacting && (valid.bytes() >= compactAtBytes || dropped >= DROPPED_MAX)) {
            dropped = 0;
            compacting = true;
            snapshot = all.get();
            writer.request();
        }
    }

    @Override
    public synchronized void dropped(int count) {
        dropped += count;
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
        if (all != null) {
            copies.clear();
            all.forEach(copy -> copies.put(copy.id(), copy));
        }
        copies.putAll(batch);
        try {
            directory.prepareFor(NAME);
            if (all == null || !compact()) {
                write(batch.values());
            }
            batch.clear(); // If only the manifest fails, the retry must not append these again.
            directory.manifest().confirm(NAME, synced);
        } catch (IOException e) {
            synchronized (this) {
                batch.putAll(pending);
                pending = batch;
            }
            throw e;
        } finally {
            if (all != null) {
                synchronized (this) {
                    compacting = false;
                }
            }
        }
    }

    /** Returns true if the file now has all copies. */
    private boolean compact() {
        try {
            rewrite();
            return true;
        } catch (IOException e) {
            log.warn("cannot compact {}; it keeps growing: {}", file, Causes.reason(e));
            compactAtBytes = valid.bytes() + valid.bytes() / 4;
            return false;
        }
    }

    private void write(Collection<PersistentCopy> batch) throws IOException {
        if (mustRewrite || (valid.isAbsent() && !batch.isEmpty())) {
            rewrite();
        } else if (!isIntact()) {
            rewrite();
            log.warn("{} was removed or changed while the node was running; wrote it again from memory", file);
        } else if (!batch.isEmpty()) {
            append(batch);
        }
    }

    private void restoreIfAltered(DataDirectory.Depth depth) {
        if (!valid.isAbsent() && (depth == DataDirectory.Depth.CONTENT || !isUntouched())) {
            disk.writeOrRetry(DiskWriter.Content.REGISTRATIONS, file, () -> {
                if (depth == DataDirectory.Depth.CONTENT) {
                    state = FileState.MISSING;
                }
                writePending();
            });
        }
    }

    private boolean isUntouched() {
        FileState now = FileState.of(file);
        return now.equals(state) && now.bytes() >= valid.bytes();
    }

    private boolean isIntact() {
        if (valid.isAbsent() || isUntouched()) {
            return true;
        }
        FileState now = FileState.of(file);
        try {
            if (valid.begins(file)) {
                state = now;
                return true;
            }
        } catch (IOException e) {
            log.debug("cannot read {}", file, e);
        }
        return false;
    }

    private void rewrite() throws IOException {
        Checksum written = new CRC32C();
        long[] bytes = new long[1];
        String identity = FileState.of(file).identity();
        try {
            DurableFiles.replace(file, channel -> {
                LogFormat.write(new CheckedOutputStream(Channels.newOutputStream(channel), written), copies.values());
                bytes[0] = channel.position();
                directory.manifest().expect(NAME, Fingerprint.of(bytes[0], written));
            });
        } catch (IOException e) {
            // If only the sync of the directory failed, either file may be there after a power failure.
            mustRewrite |= !identity.equals(FileState.of(file).identity());
            throw e;
        }
        mustRewrite = false;
        checksum = written;
        valid = Fingerprint.of(bytes[0], written);
        synced = valid;
        state = FileState.of(file);
        scheduleCompaction(valid.bytes());
    }

    private void append(Collection<PersistentCopy> batch) throws IOException {
        byte[] records = LogFormat.records(batch);
        long end = valid.bytes() + records.length;
        byte[] commit = LogFormat.commit(end);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            // After a failed sync the kernel may have dropped the data, so it is written again, not synced again.
            channel.truncate(valid.bytes()).position(valid.bytes());
            DurableFiles.Content.of(records).writeTo(channel);
            channel.force(false);
            DurableFiles.Content.of(commit).writeTo(channel);
        } finally {
            state = FileState.of(file);
        }
        checksum.update(records);
        synced = Fingerprint.of(end, checksum);
        checksum.update(commit);
        valid = Fingerprint.of(end + commit.length, checksum);
    }

    /** Waits for the queued writes. */
    @Override
    public void close() {
        writer.close();
    }
}
