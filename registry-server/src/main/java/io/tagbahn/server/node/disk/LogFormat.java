// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import com.github.benmanes.caffeine.cache.Interner;
import io.tagbahn.model.InstanceId;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.server.edge.peer.WirePersistent;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.store.StoredBytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The format of the log of persistent registrations: a header line with the format's version, then frames.
 *
 * <pre>
 * record:  length (4 bytes), CRC-32C of the payload (4 bytes), payload (a PersistentCopy in Thrift's compact protocol)
 * commit:  -1 (4 bytes), the frame's own offset in the file (8 bytes)
 * </pre>
 *
 * <p>A commit is written only after everything before it has been synced. If a commit follows an invalid frame, data
 * that was once durable has been damaged. If none does, the frame may be a write that a crash has torn, or the log may
 * have lost its end. The {@link Manifest} tells these two apart.
 *
 * <p>{@link CheckpointFormat} uses the same frames.
 */
final class LogFormat {

    private static final String NAME = "tagbahn persistent registrations ";
    private static final byte[] HEADER = (NAME + "1\n").getBytes(StandardCharsets.US_ASCII);
    private static final int COMMIT = -1;
    private static final int COMMIT_BYTES = Integer.BYTES + Long.BYTES;
    static final int RECORD_HEADER_BYTES = 2 * Integer.BYTES;

    /** Far above the largest valid record. It bounds the memory that a damaged length can claim. */
    private static final int PAYLOAD_BYTES_MAX = 16 << 20;

    static final int BUFFER_BYTES = 64 << 10;

    /**
     * The valid part of a log.
     *
     * @param copies the last one of each instance
     * @param records the number of records, including replaced ones
     * @param bytes the length of the valid part; anything beyond it is a torn write
     */
    record Contents(Collection<PersistentCopy> copies, long records, long bytes) {}

    private LogFormat() {}

    /** Writes a whole log. */
    static void write(OutputStream target, Collection<PersistentCopy> copies) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target, BUFFER_BYTES));
        out.write(HEADER);
        long offset = HEADER.length + writeRecords(out, copies);
        out.write(commit(offset));
        out.flush();
    }

    static byte[] records(Collection<PersistentCopy> copies) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        writeRecords(new DataOutputStream(bytes), copies);
        return bytes.toByteArray();
    }

    /** Returns the number of bytes written. */
    private static long writeRecords(DataOutputStream out, Collection<PersistentCopy> copies) throws IOException {
        long bytes = 0;
        for (PersistentCopy copy : copies) {
            bytes += writeRecord(out, WirePersistent.encode(copy));
        }
        return bytes;
    }

    /** Returns the number of bytes written. */
    static int writeRecord(DataOutputStream out, byte[] payload) throws IOException {
        out.writeInt(payload.length);
        out.writeInt(checksum(payload));
        out.write(payload);
        return RECORD_HEADER_BYTES + payload.length;
    }

    /** Returns the payload of a record that was valid when the file was first read. */
    static byte[] readRecord(DataInputStream in, int payloadBytesMax) throws IOException {
        int length = in.readInt();
        int checksum = in.readInt();
        byte[] payload = in.readNBytes(length < 0 || length > payloadBytesMax ? 0 : length);
        if (payload.length != length || checksum != checksum(payload)) {
            throw new IOException("the file has changed");
        }
        return payload;
    }

    static byte[] commit(long offset) {
        return ByteBuffer.allocate(COMMIT_BYTES).putInt(COMMIT).putLong(offset).array();
    }

    static DataInputStream input(FileChannel channel, long offset) throws IOException {
        return new DataInputStream(
                new BufferedInputStream(Channels.newInputStream(channel.position(offset)), BUFFER_BYTES));
    }

    private static int checksum(byte[] payload) {
        CRC32C crc = new CRC32C();
        crc.update(payload);
        return (int) crc.getValue();
    }

    /**
     * Reads a log. Equal tags become one string, as in the store that wrote them.
     *
     * @param budget is charged for each record
     * @throws IOException if the log is damaged or has another version
     */
    static Contents read(FileChannel channel, MemoryBudget budget) throws IOException {
        Interner<String> entries = Interner.newWeakInterner();
        checkHeader(input(channel, 0).readNBytes(HEADER.length));
        Map<InstanceId, PersistentCopy> copies = new HashMap<>();
        long[] records = new long[1];
        long offset = readFrames(channel, HEADER.length, PAYLOAD_BYTES_MAX, (payload, at) -> {
            PersistentCopy read = decode(payload, at);
            budget.charge(StoredBytes.ofPersistent(read));
            PersistentCopy copy = read.record()
                    .map(record -> PersistentCopy.of(record.withEntries(
                            record.entries().stream().map(entries::intern).toList())))
                    .orElse(read);
            copies.put(copy.id(), copy);
            records[0]++;
        });
        if (hasCommitAfter(channel, offset)) {
            throw new IOException(damaged(offset));
        }
        return new Contents(copies.values(), records[0], offset);
    }

    /** Receives the payload of a record, and the record's offset in the file. */
    interface RecordConsumer {
        void accept(byte[] payload, long offset) throws IOException;
    }

    /** Reads frames from an offset up to the first invalid one, and returns the offset of that. */
    static long readFrames(FileChannel channel, long from, int payloadBytesMax, RecordConsumer records)
            throws IOException {
        long size = channel.size();
        DataInputStream in = input(channel, from);
        long offset = from;
        while (size - offset >= RECORD_HEADER_BYTES) {
            int length = in.readInt();
            if (length == COMMIT && size - offset >= COMMIT_BYTES && in.readLong() == offset) {
                offset += COMMIT_BYTES;
                continue;
            }
            if (length < 1 || length > Math.min(payloadBytesMax, size - offset - RECORD_HEADER_BYTES)) {
                break;
            }
            int checksum = in.readInt();
            byte[] payload = in.readNBytes(length);
            if (checksum != checksum(payload)) {
                break;
            }
            records.accept(payload, offset);
            offset += RECORD_HEADER_BYTES + length;
        }
        return offset;
    }

    private static void checkHeader(byte[] header) throws IOException {
        if (!Arrays.equals(header, HEADER)) {
            boolean otherVersion = new String(header, StandardCharsets.US_ASCII).matches(NAME + "[0-9][0-9\n]");
            throw new IOException(
                    otherVersion
                            ? "the log of persistent registrations was written by a later release; start that release, or move the file away"
                            : damaged(0));
        }
    }

    private static PersistentCopy decode(byte[] payload, long offset) throws IOException {
        try {
            return WirePersistent.decode(payload);
        } catch (IOException e) {
            throw new IOException(damaged(offset), e);
        }
    }

    /** Slides a window over the rest of the file, because the boundaries of the frames are lost. */
    static boolean hasCommitAfter(FileChannel channel, long offset) throws IOException {
        DataInputStream in = input(channel, offset);
        int first = 0;
        long second = 0;
        long start = offset - COMMIT_BYTES;
        for (int next = in.read(); next >= 0; next = in.read()) {
            first = first << Byte.SIZE | (int) (second >>> (Long.SIZE - Byte.SIZE));
            second = second << Byte.SIZE | next;
            start++;
            if (first == COMMIT && second == start) {
                return true;
            }
        }
        return false;
    }

    private static String damaged(long offset) {
        return "the log of persistent registrations is damaged at byte " + offset
                + "; move the file away, and the node copies them from the other nodes. Without other nodes, then restore a snapshot";
    }
}
