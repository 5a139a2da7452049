// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.tagbahn.rpc.codec.CompactProtocol;
import io.tagbahn.rpc.codec.MethodNames;
import java.util.Optional;

/**
 * Detects a connection's Thrift wire form from its first bytes, nine at most.
 *
 * <p>A strict binary message starts with 80 01. A compact message starts with 82 and a byte whose low five bits are the
 * version, 1. Both would be negative as a frame length, so at offset 0 they mean an unframed message, and at offset 4 a
 * framed one.
 *
 * <p>A non-strict binary message starts with the length of the method name. It is unframed if the name's first letter is
 * at offset 4, and framed if it is at offset 8.
 */
final class ProtocolDetector {

    private static final int BINARY = 0x80;
    private static final int COMPACT = 0x82;

    private ProtocolDetector() {}

    /** Returns the wire form, or empty if more bytes are needed. */
    static Optional<WireForm> recognise(ByteBuf bytes, int frameBytesMax) throws BrokenStream {
        int count = bytes.readableBytes();
        int at = bytes.readerIndex();
        if (count == 0) {
            return Optional.empty();
        }
        int first = bytes.getUnsignedByte(at);
        if (first == BINARY || first == COMPACT) {
            return begin(bytes, at, count, false);
        }
        if (count < 4) {
            return Optional.empty();
        }
        int length = bytes.getInt(at);
        if (length <= 0 || length > frameBytesMax) {
            throw notThrift(bytes, length);
        }
        if (count > 4 && startsNonStrict(bytes, at)) {
            return Optional.of(WireForm.UNFRAMED_BINARY);
        }
        if (count > 4 && bytes.getByte(at + 4) == 0) {
            if (count > 8 && !startsNonStrict(bytes, at + 4)) {
                throw notThrift(bytes, length);
            }
            return count > 8 ? Optional.of(WireForm.FRAMED_BINARY) : Optional.empty();
        }
        return begin(bytes, at + 4, count - 4, true);
    }

    /** Returns whether five bytes are the length and the first letter of a method name. */
    private static boolean startsNonStrict(ByteBuf bytes, int at) {
        int nameBytes = bytes.getInt(at);
        byte first = bytes.getByte(at + 4);
        return nameBytes > 0
                && nameBytes <= MethodNames.BYTES_MAX
                && first > 0
                && Character.isJavaIdentifierStart(first);
    }

    private static Optional<WireForm> begin(ByteBuf bytes, int at, int count, boolean framed) throws BrokenStream {
        if (count < 1) {
            return Optional.empty();
        }
        int first = bytes.getUnsignedByte(at);
        if (first != BINARY && first != COMPACT) {
            throw notThrift(bytes, framed ? bytes.getInt(bytes.readerIndex()) : -1);
        }
        if (count < 2) {
            return Optional.empty();
        }
        int second = bytes.getUnsignedByte(at + 1);
        if (first == BINARY && second == 1) {
            return Optional.of(WireForm.of(framed, false));
        }
        if (first == COMPACT && (second & CompactProtocol.VERSION_MASK) == CompactProtocol.VERSION) {
            return Optional.of(WireForm.of(framed, true));
        }
        throw notThrift(bytes, framed ? bytes.getInt(bytes.readerIndex()) : -1);
    }

    private static BrokenStream notThrift(ByteBuf bytes, int length) {
        return new BrokenStream(
                CloseReason.NOT_THRIFT,
                guess(bytes, length) + ", starting with "
                        + ByteBufUtil.hexDump(bytes, bytes.readerIndex(), Math.min(bytes.readableBytes(), 8)));
    }

    /** Guesses the protocol of non-Thrift bytes, for the log. */
    private static String guess(ByteBuf bytes, int length) {
        int at = bytes.readerIndex();
        int count = bytes.readableBytes();
        int text = 0;
        while (text < Math.min(count, 8) && isText(bytes.getByte(at + text))) {
            text++;
        }
        if (text >= 4) {
            return "text";
        }
        if (count >= 2 && bytes.getByte(at) == 0x16 && bytes.getByte(at + 1) == 3) {
            return "a TLS hello on a plaintext port (set tls.cert and tls.key on "
                    + "the node, or connect without --tls)";
        }
        if (count >= 4 && bytes.getByte(at + 2) == 1 && bytes.getByte(at + 3) == 0 && length > 0) {
            return "a TChannel init (point Hyperbahn clients at 'tagbahn route --tchannel')";
        }
        return "neither framed nor unframed Thrift";
    }

    private static boolean isText(byte b) {
        return (b >= 0x20 && b < 0x7F) || b == '\r' || b == '\n' || b == '\t';
    }
}
