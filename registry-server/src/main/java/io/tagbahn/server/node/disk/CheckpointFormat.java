// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.edge.peer.ChangeCodec;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.Checkpoint;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The format of the checkpoint of leases: a header line, then the frames of {@link LogFormat}. The first byte of a record's
 * payload gives its kind.
 *
 * <pre>
 * T  the time of the following records, in milliseconds since 1970 (8 bytes)
 * N  the epoch of a namespace (8 bytes), and its name
 * C  a Change in Thrift's compact protocol, which replaces the earlier ones of its instance
 * B  the end of the base, which is written atomically; the later records have been appended
 * S  a graceful stop: the checkpoint is complete
 * </pre>
 */
final class CheckpointFormat {

    static final byte[] HEADER = "tagbahn lease checkpoint 1\n".getBytes(StandardCharsets.US_ASCII);

    /** Far above the limit on namespaces. */
    private static final int NAMESPACES_MAX = 100_000;

    /** No heap holds more instances than this. */
    private static final long HEAP_CHANGES_MAX = Runtime.getRuntime().maxMemory() / 512;

    private static final byte TIME = 'T';
    private static final byte NAMESPACE = 'N';
    private static final byte CHANGE = 'C';
    private static final byte BASE_END = 'B';
    private static final byte STOP = 'S';

    /**
     * What a file holds.
     *
     * @param writtenMillis the time of its last write
     * @param openBytes its length without the record of a graceful stop, and without a torn write
     */
    record Contents(Checkpoint checkpoint, long writtenMillis, long openBytes) {}

    /** The changes of one write. */
    interface Changes {
        /** Returns the next few, or empty at the end. */
        Optional<List<Change>> next() throws IOException;
    }

    private CheckpointFormat() {}

    static void writeBase(FileChannel channel, Changes changes, Map<Namespace, Long> epochs, long nowMillis)
            throws IOException {
        DataOutputStream out = output(channel);
        out.write(HEADER);
        writeChanges(out, changes, nowMillis);
        for (Map.Entry<Namespace, Long> epoch : epochs.entrySet()) {
            byte[] name = epoch.getKey().name().getBytes(StandardCharsets.UTF_8);
            LogFormat.writeRecord(
                    out,
                    payload(NAMESPACE, Long.BYTES + name.length)
                            .putLong(epoch.getValue())
                            .put(name)
                            .array());
        }
        LogFormat.writeRecord(out, new byte[] {BASE_END});
        out.flush();
    }

    /** Appends at the channel's position, and syncs. */
    static void append(FileChannel channel, Changes changes, boolean complete, long nowMillis) throws IOException {
        DataOutputStream out = output(channel);
        writeChanges(out, changes, nowMillis);
        if (complete) {
            LogFormat.writeRecord(out, new byte[] {STOP});
        }
        out.flush();
        channel.force(false);
        out.write(LogFormat.commit(channel.position()));
        out.flush();
    }

    private static DataOutputStream output(FileChannel channel) {
        return new DataOutputStream(
                new BufferedOutputStream(Channels.newOutputStream(channel), LogFormat.BUFFER_BYTES));
    }

    private static void writeChanges(DataOutputStream out, Changes changes, long nowMillis) throws IOException {
        LogFormat.writeRecord(out, payload(TIME, Long.BYTES).putLong(nowMillis).array());
        ChangeCodec codec = new ChangeCodec();
        for (Optional<List<Change>> page = changes.next(); page.isPresent(); page = changes.next()) {
            for (Change change : page.get()) {
                LogFormat.writeRecord(out, codec.encode(CHANGE, change));
            }
        }
    }

    private static ByteBuffer payload(byte kind, int bytes) {
        return ByteBuffer.allocate(1 + bytes).put(kind);
    }

    /**
     * Reads a file. Deregistrations lose the time that has passed since they were written. The records stay in the
     * file, so the channel must remain open while the checkpoint is in use.
     *
     * @param changesMax the most instances that it may have
     * @throws IOException with a clause that says what is wrong with the file
     */
    static Contents read(FileChannel channel, long changesMax, long nowMillis) throws IOException {
        if (!Arrays.equals(LogFormat.input(channel, 0).readNBytes(HEADER.length), HEADER)) {
            throw new IOException("it is damaged, or was written by a later release");
        }
        Reader reader = new Reader(new SavedRecords(channel), changesMax, nowMillis);
        long end = LogFormat.readFrames(channel, HEADER.length, ChangeCodec.BYTES_MAX, reader::accept);
        if (!reader.hasBase || LogFormat.hasCommitAfter(channel, end)) {
            throw damaged(end);
        }
        return new Contents(
                new Checkpoint(reader.list(), reader.epochs, reader.stopOffset.isPresent()),
                reader.writtenMillis,
                reader.stopOffset.orElse(end));
    }

    private static IOException damaged(long offset) {
        return new IOException("it is damaged at byte " + offset);
    }

    private static final class SuppliedChanges extends AbstractList<Change> {
        private final List<Supplier<Change>> changes;

        SuppliedChanges(List<Supplier<Change>> changes) {
            this.changes = changes;
        }

        @Override
        public Change get(int index) {
            return changes.get(index).get();
        }

        @Override
        public int size() {
            return changes.size();
        }
    }

    private static final class Reader {
        private final long changesMax;
        private final long nowMillis;
        private final SavedRecords saved;

        /** The last change of each instance, in the order of the file. */
        private final Map<InstanceId, Supplier<Change>> changes = new LinkedHashMap<>();

        private final Map<Namespace, Long> epochs = new HashMap<>();
        private final ChangeCodec codec = new ChangeCodec();
        private long writtenMillis;
        private boolean hasBase;
        private OptionalLong stopOffset = OptionalLong.empty();

        Reader(SavedRecords saved, long changesMax, long nowMillis) {
            this.saved = saved;
            this.changesMax = changesMax;
            this.nowMillis = nowMillis;
        }

        void accept(byte[] payload, long offset) throws IOException {
            if (stopOffset.isPresent() || epochs.size() > NAMESPACES_MAX) {
                throw damaged(offset);
            }
            ByteBuffer fields = ByteBuffer.wrap(payload);
            try {
                switch (fields.get()) {
                    case TIME -> writtenMillis = Math.max(0, fields.getLong());
                    case NAMESPACE -> {
                        long epoch = fields.getLong();
                        epochs.put(
                                new Namespace(
                                        StandardCharsets.UTF_8.decode(fields).toString()),
                                epoch);
                    }
                    case CHANGE -> add(codec.decode(payload), offset);
                    case BASE_END -> hasBase = true;
                    case STOP -> stopOffset = OptionalLong.of(offset);
                    default -> throw damaged(offset);
                }
            } catch (IOException | BufferUnderflowException | InvalidArgument e) {
                throw new IOException(damaged(offset).getMessage(), e);
            }
            if (changes.size() > HEAP_CHANGES_MAX) {
                throw new IOException("it does not fit into the heap; raise the heap with -Xmx");
            }
            if (changes.size() > changesMax) {
                throw new IOException("it has more instances than limits.instances and limits.tombstones allow");
            }
        }

        List<Change> list() {
            return new SuppliedChanges(List.copyOf(changes.values()));
        }

        private void add(Change change, long offset) throws IOException {
            InstanceId id = change.id();
            changes.remove(id);
            if (change instanceof Change.Removal removal) {
                long keptMillis = removal.keptMillis() - Math.max(0, nowMillis - writtenMillis);
                if (!removal.ended() && keptMillis > 0) {
                    Change kept = new Change.Removal(id, removal.generation(), false, keptMillis);
                    changes.put(id, () -> kept);
                }
            } else if (change instanceof Change.RecordCopy record && !record.isPersistent()) {
                changes.put(id, saved.at(id, offset));
            } else {
                throw new IOException("not a leased registration");
            }
        }
    }
}
