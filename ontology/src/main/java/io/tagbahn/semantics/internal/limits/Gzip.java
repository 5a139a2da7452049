// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.limits;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/** Decompresses a document in two passes, so that its size is known before any memory is spent on it. */
public final class Gzip {

    private static final int BUFFER_BYTES = 16_384;

    private Gzip() {}

    /**
     * Returns the content, or empty if it is larger than {@code bytesMax}.
     *
     * @throws IOException if the data is not gzip, or is truncated or damaged
     */
    public static Optional<byte[]> decompress(byte[] compressed, int bytesMax, MemoryBudget memory) throws IOException {
        long size = 0;
        try (InputStream in = open(compressed)) {
            byte[] discarded = new byte[BUFFER_BYTES];
            for (int count = 0; count >= 0; count = in.read(discarded)) {
                size += count;
                if (size > bytesMax) {
                    return Optional.empty();
                }
            }
        }
        memory.charge(size);
        byte[] content = new byte[(int) size];
        try (InputStream in = open(compressed)) {
            in.readNBytes(content, 0, content.length);
        }
        return Optional.of(content);
    }

    private static InputStream open(byte[] compressed) throws IOException {
        return new GZIPInputStream(new ByteArrayInputStream(compressed), BUFFER_BYTES);
    }
}
