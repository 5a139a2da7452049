// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.ontology;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.internal.limits.Gzip;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;

/** Gzip for ontology documents. Decompression stops at a size limit. */
final class Compression {

    static final String GZIP = "gzip";

    private Compression() {}

    /** @throws InvalidArgument for field {@code contentEncoding} if the encoding is not gzip */
    static void check(Optional<String> encoding) {
        encoding.filter(name -> !name.equals(GZIP)).ifPresent(name -> {
            throw new InvalidArgument("contentEncoding", "must be gzip, got '" + name + "'");
        });
    }

    /** @throws InvalidArgument for field {@code document} if it is not valid gzip or exceeds the limit */
    static byte[] decompress(ByteBuffer document, Optional<String> encoding, int bytesMax, MemoryBudget memory) {
        byte[] bytes = bytes(document, memory);
        if (encoding.isEmpty()) {
            return bytes;
        }
        try {
            return Gzip.decompress(bytes, bytesMax, memory)
                    .orElseThrow(() -> new InvalidArgument(
                            "document", "must be at most " + bytesMax + " bytes after decompression"));
        } catch (IOException e) {
            throw new InvalidArgument("document", "is not valid gzip, or is truncated");
        }
    }

    static byte[] bytes(ByteBuffer document, MemoryBudget memory) {
        if (document.hasArray() && document.arrayOffset() == 0 && document.remaining() == document.array().length) {
            return document.array();
        }
        memory.charge(document.remaining());
        byte[] bytes = new byte[document.remaining()];
        document.duplicate().get(bytes);
        return bytes;
    }

    static byte[] compress(byte[] document) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(document.length / 4 + 64);
        try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(document);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen with an in-memory stream
        }
        return out.toByteArray();
    }
}
