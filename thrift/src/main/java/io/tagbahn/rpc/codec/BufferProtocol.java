// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.thrift.TBase;
import org.apache.thrift.TConfiguration;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TField;
import org.apache.thrift.protocol.TProtocol;
import org.apache.thrift.protocol.TProtocolException;
import org.apache.thrift.protocol.TStruct;

/**
 * A Thrift protocol that works directly on a Netty buffer, without a transport.
 *
 * <p>The buffer ends with the message, so every size is checked against the remaining bytes before anything is
 * allocated. An instance handles one message at a time, on one thread. Text must be valid UTF-8 in both directions,
 * because libthrift's replacement characters would silently change a tag.
 */
public abstract sealed class BufferProtocol extends TProtocol permits BinaryProtocol, CompactProtocol {

    static final TStruct ANONYMOUS = new TStruct("");

    private static final VarHandle EIGHT_BYTES =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGH_BITS = ONES << 7;
    private static final long QUESTION_MARKS = ONES * '?';

    private static final int FIELD_TYPES = 17;
    private static final int FIELD_IDS = 32;
    private static final TField[] FIELDS = fields();

    final MessageLimits limits;
    final MessageInput in = new MessageInput();
    public final MessageOutput out;

    private String writtenName = "";
    private byte[] writtenNameBytes = {};
    private int depth;
    private int entriesLeft;

    BufferProtocol(MessageLimits limits) {
        // This class limits the nesting of structs and containers itself; libthrift's limit only needs to be higher.
        super(new NoTransport(
                new TConfiguration(limits.frameBytesMax(), limits.frameBytesMax(), limits.depthMax() + 2)));
        this.limits = limits;
        this.out = new MessageOutput(limits.frameBytesMax());
    }

    public static BufferProtocol of(boolean compact, MessageLimits limits) {
        return compact ? new CompactProtocol(limits) : new BinaryProtocol(limits);
    }

    /** Starts reading a message. The buffer must end where the message ends. */
    public final void readFrom(ByteBuf message) {
        in.open(message);
        depth = 0;
        entriesLeft = limits.containerEntriesMax();
        reset();
    }

    /** Starts appending a message to the buffer. The message is complete there after {@link #writeMessageEnd}. */
    public final void writeTo(ByteBuf buffer) {
        out.open(buffer);
        reset();
    }

    /** Returns a leading byte, followed by a struct. */
    public final byte[] encode(byte first, TBase<?, ?> struct) throws TException {
        ByteBuf buffer = Unpooled.buffer().writeByte(first);
        try {
            writeTo(buffer);
            struct.write(this);
            writeMessageEnd();
            return ByteBufUtil.getBytes(buffer);
        } finally {
            done();
            buffer.release();
        }
    }

    /** Reads the struct in a result of {@link #encode}. */
    public final void decode(byte[] bytes, TBase<?, ?> struct) throws TException {
        try {
            readFrom(Unpooled.wrappedBuffer(bytes).skipBytes(1));
            struct.read(this);
        } finally {
            done();
        }
    }

    /** Drops the reference to the buffer. */
    public final void done() {
        in.close();
        out.close();
    }

    // ------------------------------------------------------------ reading

    final void enter() throws TProtocolException {
        if (++depth > limits.depthMax()) {
            throw new TProtocolException(
                    TProtocolException.DEPTH_LIMIT, "nested deeper than " + limits.depthMax() + " levels");
        }
    }

    final void leave() {
        depth--;
    }

    /** Rejects trailing bytes. The argument names what was read, for the error message. */
    public final void checkEnd(String read) throws TException {
        if (in.bytesLeft() > 0) {
            throw new TException(in.bytesLeft() + " bytes after the " + read);
        }
    }

    final void checkEntries(int entries, int entryBytesMin) throws TProtocolException {
        if (entries < 0) {
            throw new TProtocolException(TProtocolException.NEGATIVE_SIZE, "container of " + entries + " entries");
        }
        if ((long) entries * entryBytesMin > in.bytesLeft()) {
            throw new TProtocolException(
                    TProtocolException.SIZE_LIMIT,
                    "container of " + entries + " entries in " + in.bytesLeft() + " bytes");
        }
        entriesLeft -= entries;
        if (entriesLeft < 0) {
            throw new TProtocolException(
                    TProtocolException.SIZE_LIMIT,
                    "more than " + limits.containerEntriesMax() + " entries in the containers of a message");
        }
    }

    private void checkBytes(int bytes) throws TProtocolException {
        if (bytes < 0) {
            throw new TProtocolException(TProtocolException.NEGATIVE_SIZE, "string of " + bytes + " bytes");
        }
        if (bytes > limits.stringBytesMax()) {
            throw new TProtocolException(
                    TProtocolException.SIZE_LIMIT,
                    "string of " + bytes + " bytes exceeds the limit of " + limits.stringBytesMax());
        }
    }

    final String readText(int bytes) throws TProtocolException {
        checkBytes(bytes);
        return bytes == 0 ? "" : in.readText(bytes);
    }

    final String readName(int bytes) throws TProtocolException {
        if (bytes < 0 || bytes > MethodNames.BYTES_MAX) {
            throw new TProtocolException(
                    TProtocolException.SIZE_LIMIT,
                    "method name of " + bytes + " bytes exceeds the limit of " + MethodNames.BYTES_MAX);
        }
        return in.readName(bytes);
    }

    final ByteBuffer readBytes(int bytes) throws TProtocolException {
        checkBytes(bytes);
        return ByteBuffer.wrap(in.readBytes(bytes));
    }

    /** Returns a shared instance for common fields, which are immutable. */
    static TField field(byte type, short id) {
        if (type >= 0 && type < FIELD_TYPES && id >= 0 && id < FIELD_IDS) {
            return FIELDS[type * FIELD_IDS + id];
        }
        return new TField("", type, id);
    }

    private static TField[] fields() {
        TField[] fields = new TField[FIELD_TYPES * FIELD_IDS];
        for (int i = 0; i < fields.length; i++) {
            fields[i] = new TField("", (byte) (i / FIELD_IDS), (short) (i % FIELD_IDS));
        }
        return fields;
    }

    // ------------------------------------------------------------ writing

    abstract void writeLength(int bytes) throws TException;

    @Override
    public final void writeMessageEnd() {
        out.flush();
    }

    /** Writes a method name, caching its bytes because it usually repeats. */
    final void writeName(String name) throws TException {
        if (!name.equals(writtenName)) {
            writtenName = name;
            writtenNameBytes = name.getBytes(StandardCharsets.UTF_8);
        }
        writeLength(writtenNameBytes.length);
        out.writeBytes(writtenNameBytes);
    }

    @Override
    public final void writeString(String text) throws TException {
        out.room(text.length());
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        // getBytes turns a lone surrogate into '?'. Decoding again is faster than checking each character.
        if (containsQuestionMark(bytes) && !new String(bytes, StandardCharsets.UTF_8).equals(text)) {
            throw new TProtocolException(
                    TProtocolException.INVALID_DATA, "text with a lone surrogate cannot be encoded as UTF-8");
        }
        writeLength(bytes.length);
        out.writeBytes(bytes);
    }

    /**
     * Searches eight bytes at a time: the XOR turns each '?' into a zero byte (Warren, Hacker's Delight, section 6-1).
     */
    private static boolean containsQuestionMark(byte[] bytes) {
        int at = 0;
        for (; at <= bytes.length - Long.BYTES; at += Long.BYTES) {
            long without = (long) EIGHT_BYTES.get(bytes, at) ^ QUESTION_MARKS;
            if ((without - ONES & ~without & HIGH_BITS) != 0) {
                return true;
            }
        }
        for (; at < bytes.length; at++) {
            if (bytes[at] == '?') {
                return true;
            }
        }
        return false;
    }

    @Override
    public final void writeBinary(ByteBuffer bytes) throws TException {
        int length = bytes.remaining();
        writeLength(length);
        out.writeBytes(bytes.duplicate());
    }

    @Override
    public final void writeUuid(UUID uuid) throws TException {
        out.writeLong(uuid.getMostSignificantBits());
        out.writeLong(uuid.getLeastSignificantBits());
    }

    @Override
    public final UUID readUuid() throws TException {
        return new UUID(in.readLong(), in.readLong());
    }

    // ------------------------------------------------------------ markers without bytes

    @Override
    public final void readMessageEnd() {}

    @Override
    public final void readFieldEnd() {}

    @Override
    public final void readMapEnd() {
        leave();
    }

    @Override
    public final void readListEnd() {
        leave();
    }

    @Override
    public final void readSetEnd() {
        leave();
    }

    @Override
    public final void writeFieldEnd() {}

    @Override
    public final void writeMapEnd() {}

    @Override
    public final void writeListEnd() {}

    @Override
    public final void writeSetEnd() {}
}
