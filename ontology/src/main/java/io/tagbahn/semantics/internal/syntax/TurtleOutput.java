// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/** Collects generated Turtle in small blocks, and checks its size and memory as it grows. */
public final class TurtleOutput {

    private static final int BLOCK_CHARS = 32_768;

    private final int bytesMax;
    private final ParseMeter meter;
    private final List<byte[]> blocks = new ArrayList<>();
    private final StringBuilder block = new StringBuilder();
    private long bytes;

    public TurtleOutput(int bytesMax, ParseMeter meter) {
        this.bytesMax = bytesMax;
        this.meter = meter;
    }

    public TurtleOutput append(String text) {
        meter.require(ParseMeter.BUFFER_BYTES_PER_CHAR * text.length());
        if (block.append(text).length() >= BLOCK_CHARS) {
            endBlock();
        }
        return this;
    }

    /** Checks beforehand that this many bytes can still be appended. */
    public void expect(long more) {
        checkSize(bytes + more);
        meter.require(2 * more);
    }

    private void checkSize(long size) {
        if (size > bytesMax) {
            throw BadDocument.anywhere("larger than " + bytesMax + " bytes after conversion to Turtle");
        }
    }

    private void endBlock() {
        byte[] encoded = block.toString().getBytes(StandardCharsets.UTF_8);
        block.setLength(0);
        bytes += encoded.length;
        checkSize(bytes);
        meter.charge(encoded.length);
        blocks.add(encoded);
    }

    /** Returns the CRC-32 of the bytes so far. */
    public long checksum() {
        endBlock();
        CRC32 checksum = new CRC32();
        blocks.forEach(checksum::update);
        return checksum.getValue();
    }

    /** Returns the whole document. Call it once. */
    public byte[] toBytes() {
        endBlock();
        // The blocks have been charged, and the copy replaces them.
        meter.require(bytes);
        ByteBuffer whole = ByteBuffer.allocate((int) bytes);
        blocks.forEach(whole::put);
        blocks.clear();
        return whole.array();
    }
}
