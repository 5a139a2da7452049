// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Json;
import io.tagbahn.server.edge.http.WebResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * A rendered response that requests share, and the source of its {@code X-Consul-Index}.
 *
 * <p>Consul's index is one counter for the cluster. Here it is {@code T << 32 | H}, where H is a hash of the body and T
 * counts seconds. Any node can thus tell whether a client has the current result, and a client sees rising numbers at
 * whichever node it asks.
 */
record Result(int status, String contentType, ByteBuffer body, int hash) {

    /** The start of 2020. */
    private static final long EPOCH_SECOND = 1_577_836_800L;

    static Result json(Object document) {
        return json(200, document);
    }

    static Result json(int status, Object document) {
        return of(status, Json.TYPE, Documents.json(document));
    }

    static Result text(int status, String text) {
        return of(status, ConsulDialect.TEXT, StandardCharsets.UTF_8.encode(text));
    }

    private static Result of(int status, String contentType, ByteBuffer body) {
        CRC32C hash = new CRC32C();
        hash.update(body.duplicate());
        return new Result(status, contentType, body, (int) hash.getValue());
    }

    /** Returns true if a client that sends this index has this result. */
    boolean isKnownAt(long index) {
        return index != 0 && (int) index == hash;
    }

    /** Returns the index for a client that sent the given one, or 0 if it sent none. */
    long index(long given, long epochSecond) {
        if (isKnownAt(given)) {
            return given;
        }
        long clock = Math.max(1, Math.min(Integer.MAX_VALUE, epochSecond - EPOCH_SECOND));
        long next = (given >>> 32) + 1;
        return ((next > Integer.MAX_VALUE ? clock : Math.max(clock, next)) << 32) | Integer.toUnsignedLong(hash);
    }

    /** Returns a copy whose body is outside the heap. Connections send such a body without each making its own copy. */
    Result offHeap() {
        return new Result(
                status,
                contentType,
                ByteBuffer.allocateDirect(body.remaining())
                        .put(body.duplicate())
                        .flip(),
                hash);
    }

    HttpReply reply(long given, long epochSecond) {
        Map<String, String> headers = Map.of(
                "X-Consul-Index", Long.toString(index(given, epochSecond)),
                "X-Consul-KnownLeader", "true",
                "X-Consul-LastContact", "0");
        return HttpReply.of(() -> new WebResponse(status, contentType, body, headers));
    }
}
