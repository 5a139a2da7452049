// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.model.RegistryException;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Compresses large text responses with gzip. Thread-safe.
 *
 * <p>One change wakes all readers of a result, so equal bodies share one compression. Recent bodies are held weakly, and
 * need no memory budget.
 */
final class ResponseCompressor {

    static final String GZIP = "gzip";

    /** A smaller body fits into TCP's initial window, so compression would save no round trip. */
    static final int BYTES_MIN = 8 << 10;

    /** A larger body would hold up its event loop for too long. */
    static final int BYTES_MAX = 32 << 20;

    private static final int RECENT_MAX = 256;
    private static final int BUFFER_BYTES = 8 << 10;
    private static final Pattern TEXT_TYPE = Pattern.compile("^text/|json|xml|yaml|n-triples");

    private final AtomicReferenceArray<@Nullable WeakReference<Compressed>> recent =
            new AtomicReferenceArray<>(RECENT_MAX);

    /** A body in both encodings. */
    record Compressed(ByteBuffer plain, ByteBuffer gzip) {}

    /** Returns the response in the best encoding that the client accepts. */
    WebResponse encode(WebResponse response, BooleanSupplier acceptsGzip) {
        if (!isCompressible(response)) {
            return response;
        }
        ByteBuffer body = response.body();
        boolean isGzip = false;
        if (acceptsGzip.getAsBoolean()) {
            try {
                body = compressed(body).gzip();
                isGzip = true;
            } catch (RegistryException memoryExhausted) {
                // The plain body exists already, so it can still be sent.
            }
        }
        return new WebResponse(response.status(), response.contentType(), body, encodedHeaders(response, isGzip));
    }

    /** Returns the headers that {@link #encode} gives a response, without compressing its body. */
    static Map<String, String> encodedHeaders(WebResponse response, boolean acceptsGzip) {
        if (!isCompressible(response)) {
            return response.headers();
        }
        Map<String, String> headers = new HashMap<>(response.headers());
        headers.merge("vary", "accept-encoding", (others, own) -> others.contains(own) ? others : others + ", " + own);
        if (acceptsGzip) {
            headers.put("content-encoding", GZIP);
            // A strong tag stands for the exact bytes (RFC 9110, section 8.8.3).
            headers.computeIfPresent("etag", (name, tag) -> "W/" + tag);
        }
        return headers;
    }

    private static boolean isCompressible(WebResponse response) {
        int bytes = response.body().remaining();
        return bytes >= BYTES_MIN
                && bytes <= BYTES_MAX
                && !response.headers().containsKey("content-encoding")
                && TEXT_TYPE.matcher(response.contentType()).find();
    }

    Compressed compressed(ByteBuffer plain) {
        CRC32C checksum = new CRC32C();
        checksum.update(plain.duplicate());
        int slot = (int) (checksum.getValue() % RECENT_MAX);
        WeakReference<Compressed> reference = recent.get(slot);
        Compressed known = reference == null ? null : reference.get();
        if (known != null
                && known.plain().isDirect() == plain.isDirect()
                && known.plain().equals(plain)) {
            return known;
        }
        Compressed made = new Compressed(plain, gzip(plain));
        recent.set(slot, new WeakReference<>(made));
        return made;
    }

    private static ByteBuffer gzip(ByteBuffer plain) {
        ByteBuffer gzip = ResponseBody.of(body -> {
            try (OutputStream out = new FastGzip(body)) {
                Channels.newChannel(out).write(plain.duplicate());
            }
        });
        // Many connections are about to send a direct body, and each would make its own copy of one on the heap.
        return plain.isDirect()
                ? ByteBuffer.allocateDirect(gzip.remaining()).put(gzip).flip()
                : gzip;
    }

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
