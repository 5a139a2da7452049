// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import io.tagbahn.model.InvalidArgument;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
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
    static byte[] decompress(ByteBuffer document, Optional<String> encoding, int bytesMax) {
        byte[] bytes = new byte[document.remaining()];
        document.duplicate().get(bytes);
        if (encoding.isEmpty()) {
            return bytes;
        }
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            byte[] decompressed = in.readNBytes(bytesMax);
            if (decompressed.length == bytesMax && in.read() >= 0) {
                throw new InvalidArgument("document", "must be at most " + bytesMax + " bytes after decompression");
            }
            return decompressed;
        } catch (IOException e) {
            throw new InvalidArgument("document", "is not valid gzip, or is truncated");
        }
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
