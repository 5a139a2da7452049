// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;

/** Writes a message through a plain array, for the same reason as {@link MessageInput}. */
public final class MessageOutput {

    private final byte[] window = new byte[MessageInput.WINDOW_BYTES];
    private final int bytesMax;
    private ByteBuf target = Unpooled.EMPTY_BUFFER;
    private int at;
    /** End of the window, or the message size limit if that comes first. */
    private int end;
    /** Bytes of the message already in the target buffer. */
    private int flushed;

    /** @param bytesMax maximum size of a message */
    MessageOutput(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Starts appending a message to the buffer. */
    void open(ByteBuf buffer) {
        target = buffer;
        flushed = 0;
        passed(0);
    }

    /** Drops the reference to the buffer, and any unflushed bytes. */
    void close() {
        target = Unpooled.EMPTY_BUFFER;
    }

    /** Copies the window to the buffer. */
    void flush() {
        target.writeBytes(window, 0, at);
        passed(at);
    }

    private void passed(int bytes) {
        flushed += bytes;
        at = 0;
        end = Math.min(window.length, bytesMax - flushed);
    }

    /** Makes room for this many bytes, up to the window size. Throws if the message would be too long. */
    void room(int bytes) throws MessageTooLong {
        if (end - at < bytes) {
            makeRoom(bytes);
        }
    }

    private void makeRoom(int bytes) throws MessageTooLong {
        if (bytes > bytesMax - position()) {
            throw new MessageTooLong(bytesMax);
        }
        flush();
    }

    void writeByte(int value) throws MessageTooLong {
        room(1);
        window[at++] = (byte) value;
    }

    /** All multi-byte numbers are big-endian. */
    void writeShort(int value) throws MessageTooLong {
        room(Short.BYTES);
        window[at++] = (byte) (value >> 8);
        window[at++] = (byte) value;
    }

    void writeInt(int value) throws MessageTooLong {
        room(Integer.BYTES);
        window[at++] = (byte) (value >> 24);
        window[at++] = (byte) (value >> 16);
        window[at++] = (byte) (value >> 8);
        window[at++] = (byte) value;
    }

    void writeLong(long value) throws MessageTooLong {
        writeInt((int) (value >> 32));
        writeInt((int) value);
    }

    public void writeBytes(byte[] bytes) throws MessageTooLong {
        if (bytes.length > window.length) {
            writeBytes(ByteBuffer.wrap(bytes));
        } else {
            room(bytes.length);
            System.arraycopy(bytes, 0, window, at, bytes.length);
            at += bytes.length;
        }
    }

    /** Writes all remaining bytes of the buffer. */
    void writeBytes(ByteBuffer bytes) throws MessageTooLong {
        int length = bytes.remaining();
        makeRoom(length);
        target.writeBytes(bytes);
        passed(length);
    }

    /** Returns the size of the message so far. */
    int position() {
        return flushed + at;
    }

    /** Returns a copy of the bytes written since a position. */
    byte[] writtenSince(int position) {
        flush();
        int bytes = flushed - position;
        return ByteBufUtil.getBytes(target, target.writerIndex() - bytes, bytes);
    }
}
