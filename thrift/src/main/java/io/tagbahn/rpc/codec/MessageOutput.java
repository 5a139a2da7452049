// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;

/** The bytes of a message that is being written, gathered in a plain array for the reason of {@link MessageInput}. */
public final class MessageOutput {

    private final byte[] window = new byte[MessageInput.WINDOW_BYTES];
    private final int bytesMax;
    private ByteBuf target = Unpooled.EMPTY_BUFFER;
    private int at;
    /** Of the window, or of the longest message where that comes first. */
    private int end;
    /** Bytes of the message that the buffer has. */
    private int flushed;

    /** @param bytesMax of a message */
    MessageOutput(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Begins a message, which is appended to the buffer. */
    void open(ByteBuf buffer) {
        target = buffer;
        flushed = 0;
        passed(0);
    }

    /** Lets go of the buffer, and of what was not flushed. */
    void close() {
        target = Unpooled.EMPTY_BUFFER;
    }

    /** Hands what is gathered to the buffer. */
    void flush() {
        target.writeBytes(window, 0, at);
        passed(at);
    }

    private void passed(int bytes) {
        flushed += bytes;
        at = 0;
        end = Math.min(window.length, bytesMax - flushed);
    }

    /** Makes room for so many bytes, as far as the window holds them; refuses where the message would be too long. */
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

    /** Big-endian, like the longer numbers. */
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

    /** Takes all that remains of them. */
    void writeBytes(ByteBuffer bytes) throws MessageTooLong {
        int length = bytes.remaining();
        makeRoom(length);
        target.writeBytes(bytes);
        passed(length);
    }

    /** Bytes of the message so far. */
    int position() {
        return flushed + at;
    }

    /** A copy of what was written from a position on. */
    byte[] writtenSince(int position) {
        flush();
        int bytes = flushed - position;
        return ByteBufUtil.getBytes(target, target.writerIndex() - bytes, bytes);
    }
}
