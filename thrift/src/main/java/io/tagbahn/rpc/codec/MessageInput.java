// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.thrift.protocol.TProtocolException;

/**
 * Reads a message through a sliding window backed by a plain array.
 *
 * <p>A Netty buffer checks its reference count and bounds on every access, and the JIT inlines those checks into every
 * field of every struct. This class accesses the buffer once per window.
 */
final class MessageInput {

    static final int WINDOW_BYTES = 8192;

    private final byte[] window = new byte[WINDOW_BYTES];
    private final MethodNames names = new MethodNames();
    private ByteBuf source = Unpooled.EMPTY_BUFFER;
    private int at;
    private int end;
    /** Bytes of the message after the window. */
    private int bytesAfterWindow;

    /** Starts reading a message that ends where the buffer ends. The buffer is read ahead. */
    void open(ByteBuf message) {
        source = message;
        at = 0;
        end = 0;
        bytesAfterWindow = message.readableBytes();
        slide();
    }

    /** Drops the reference to the buffer. */
    void close() {
        source = Unpooled.EMPTY_BUFFER;
        at = end;
        bytesAfterWindow = 0;
    }

    int bytesLeft() {
        return end - at + bytesAfterWindow;
    }

    /** Loads this many bytes into the window, or as many as fit. Throws if the message has fewer. */
    private void require(int bytes) throws TProtocolException {
        if (end - at < bytes) {
            fetch(bytes);
        }
    }

    private void fetch(int bytes) throws TProtocolException {
        if (bytesLeft() < bytes) {
            throw new TProtocolException(
                    TProtocolException.SIZE_LIMIT, "ends " + (bytes - bytesLeft()) + " bytes early");
        }
        slide();
    }

    private void slide() {
        int kept = end - at;
        int more = Math.min(bytesAfterWindow, WINDOW_BYTES - kept);
        System.arraycopy(window, at, window, 0, kept);
        source.readBytes(window, kept, more);
        at = 0;
        end = kept + more;
        bytesAfterWindow -= more;
    }

    byte readByte() throws TProtocolException {
        require(1);
        return window[at++];
    }

    /** All multi-byte numbers are big-endian. */
    short readShort() throws TProtocolException {
        require(Short.BYTES);
        int from = at;
        at = from + Short.BYTES;
        return (short) (window[from] << 8 | (window[from + 1] & 0xFF));
    }

    int readInt() throws TProtocolException {
        require(Integer.BYTES);
        int from = at;
        at = from + Integer.BYTES;
        return window[from] << 24
                | (window[from + 1] & 0xFF) << 16
                | (window[from + 2] & 0xFF) << 8
                | (window[from + 3] & 0xFF);
    }

    long readLong() throws TProtocolException {
        return (long) readInt() << 32 | Integer.toUnsignedLong(readInt());
    }

    byte[] readBytes(int bytes) throws TProtocolException {
        require(bytes);
        byte[] copy = new byte[bytes];
        int here = Math.min(bytes, end - at);
        System.arraycopy(window, at, copy, 0, here);
        source.readBytes(copy, here, bytes - here);
        at += here;
        bytesAfterWindow -= bytes - here;
        return copy;
    }

    /** Reads a string, rejecting invalid UTF-8. */
    String readText(int bytes) throws TProtocolException {
        if (bytes > WINDOW_BYTES) {
            return decoded(readBytes(bytes), 0, bytes);
        }
        require(bytes);
        at += bytes;
        return decoded(window, at - bytes, bytes);
    }

    private static String decoded(byte[] source, int from, int bytes) throws TProtocolException {
        String text = new String(source, from, bytes, StandardCharsets.UTF_8);
        // Decoding replaces invalid UTF-8 with U+FFFD. A U+FFFD that was really sent encodes back to the same bytes.
        if (text.indexOf('\uFFFD') >= 0
                && !Arrays.equals(
                        text.getBytes(StandardCharsets.UTF_8), Arrays.copyOfRange(source, from, from + bytes))) {
            throw new TProtocolException(TProtocolException.INVALID_DATA, "string is not UTF-8");
        }
        return text;
    }

    /** Reads a method name of at most {@link MethodNames#BYTES_MAX} bytes, reusing a cached string if possible. */
    String readName(int bytes) throws TProtocolException {
        require(bytes);
        String known = names.find(window, at, bytes);
        if (known == null) {
            return names.add(readText(bytes));
        }
        at += bytes;
        return known;
    }
}
