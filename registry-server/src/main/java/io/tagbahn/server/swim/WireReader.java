// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Reads values from a byte range. Truncated or oversized input throws {@link BadMessage}. */
final class WireReader {

    private final byte[] bytes;
    private int at;
    private final int end;

    WireReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    private WireReader(byte[] bytes, int at, int end) {
        this.bytes = bytes;
        this.at = at;
        this.end = end;
    }

    boolean hasMore() {
        return at < end;
    }

    int octet() throws BadMessage {
        if (at >= end) {
            throw new BadMessage("truncated message");
        }
        return bytes[at++] & 0xFF;
    }

    /** Reads an unsigned LEB128 varint of at most 63 bits. */
    long varint() throws BadMessage {
        long value = 0;
        for (int shift = 0; shift < 63; shift += 7) {
            int octet = octet();
            value |= (long) (octet & 0x7F) << shift;
            if (octet < 0x80) {
                return value;
            }
        }
        throw new BadMessage("varint exceeds 63 bits");
    }

    int varint(String what, int max) throws BadMessage {
        long value = varint();
        if (value > max) {
            throw new BadMessage(what + " must be at most " + max + ", got " + value);
        }
        return (int) value;
    }

    /** Reads a length-prefixed byte string and returns a reader for it. */
    WireReader slice() throws BadMessage {
        int length = varint("length", end - at);
        // Check again, because reading the length consumed bytes.
        if (length > end - at) {
            throw new BadMessage("length " + length + " exceeds the remaining " + (end - at) + " bytes");
        }
        WireReader slice = new WireReader(bytes, at, at + length);
        at += length;
        return slice;
    }

    byte[] rest() {
        byte[] rest = Arrays.copyOfRange(bytes, at, end);
        at = end;
        return rest;
    }

    /** Decodes the remaining bytes as strict UTF-8. */
    String restAsText(int bytesMax) throws BadMessage {
        if (end - at > bytesMax) {
            throw new BadMessage("text must be at most " + bytesMax + " bytes, got " + (end - at));
        }
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPORT)
                    .onUnmappableCharacter(CodingErrorAction.REPORT)
                    .decode(ByteBuffer.wrap(bytes, at, end - at))
                    .toString();
            at = end;
            return text;
        } catch (CharacterCodingException e) {
            throw new BadMessage("invalid UTF-8");
        }
    }
}
