// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads streams of unknown length under one size limit, which may be larger than the heap. What exceeds half of the heap
 * is only counted, so that input over the limit is reported as such and not as a lack of memory.
 *
 * @hidden
 */
@Internal
public final class LimitedInput {

    private static final int CHUNK_BYTES = 1 << 16;

    private final int bytesMax;
    private final long keptBytesMax = Runtime.getRuntime().maxMemory() / 2;
    private long bytes;

    public LimitedInput(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Reads one stream to its end, and leaves it open.
     *
     * @return empty if it has more than {@code bytesMax} bytes
     * @throws OutOfMemoryError if it is within the limit but too large for the heap
     */
    public static Optional<byte[]> readAll(InputStream in, int bytesMax) throws IOException {
        LimitedInput input = new LimitedInput(bytesMax);
        Optional<byte[]> content = input.read(in);
        if (content.isPresent()) {
            input.checkKept();
        }
        return content;
    }

    /**
     * Reads the next stream to its end. Call {@link #checkKept} after the last one, before using any content.
     *
     * @return empty if the streams so far exceed the limit
     */
    public Optional<byte[]> read(InputStream in) throws IOException {
        List<byte[]> chunks = new ArrayList<>();
        byte[] chunk;
        do {
            chunk = in.readNBytes((int) Math.min(CHUNK_BYTES, Math.max(0, bytesMax + 1L - bytes)));
            bytes += chunk.length;
            if (bytes > bytesMax) {
                return Optional.empty();
            }
            chunks.add(chunk);
            if (bytes > keptBytesMax) {
                chunks.clear();
            }
        } while (chunk.length == CHUNK_BYTES);
        ByteBuffer content = ByteBuffer.allocate(
                chunks.stream().mapToInt(each -> each.length).sum());
        chunks.forEach(content::put);
        return Optional.of(content.array());
    }

    /** @throws OutOfMemoryError if some content was only counted */
    public void checkKept() {
        if (bytes > keptBytesMax) {
            throw new OutOfMemoryError("the input has " + bytes + " bytes, which is more than half of the heap");
        }
    }
}
