// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.handler.codec.http.HttpRequest;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts what one connection keeps of large request heads against a limit for the whole port. The limit on connections covers
 * ordinary heads. Confined to the event loop.
 *
 * <p>The largest head counts until the connection closes, because the decoder's buffer does not shrink.
 */
final class HeadMemory {

    private static final int UNCOUNTED_BYTES = 8 << 10;

    /** The text is in the decoder's buffer, in the request, and in the parameters and the query that are made from it. */
    private static final int COPIES = 4;

    /** The memory of a header or a parameter, apart from its text. */
    private static final int FIELD_BYTES = 128;

    private final AtomicLong portBytes;
    private final long portBytesMax;
    private long reserved;

    /** @param portBytes the bytes that all connections of the port hold */
    HeadMemory(AtomicLong portBytes, HttpLimits limits) {
        this.portBytes = portBytes;
        this.portBytesMax = Math.max(limits.inboundBytesMax(), 4L * COPIES * limits.headBytesMax());
    }

    /** Counts a head of which this much has arrived. Returns false if it does not fit. */
    boolean reservePartial(long receivedBytes) {
        return growTo(COPIES * receivedBytes);
    }

    /**
     * Counts a complete head. Returns false if it does not fit.
     *
     * @param queryBytes the size of a body that is kept like a head, as the query of a watch is
     */
    boolean reserve(HttpRequest request, long queryBytes) {
        String target = request.uri();
        long chars = target.length() + queryBytes;
        long fields = 0;
        for (int at = target.indexOf('&'); at >= 0; at = target.indexOf('&', at + 1)) {
            fields++;
        }
        for (Iterator<Map.Entry<CharSequence, CharSequence>> each =
                        request.headers().iteratorCharSequence();
                each.hasNext(); ) {
            Map.Entry<CharSequence, CharSequence> header = each.next();
            chars += header.getKey().length() + header.getValue().length();
            fields++;
        }
        return growTo(COPIES * chars + FIELD_BYTES * fields);
    }

    private boolean growTo(long bytes) {
        long growth = bytes - UNCOUNTED_BYTES - reserved;
        if (growth <= 0) {
            return true;
        }
        if (portBytes.addAndGet(growth) > portBytesMax) {
            portBytes.addAndGet(-growth);
            return false;
        }
        reserved += growth;
        return true;
    }

    void release() {
        portBytes.addAndGet(-reserved);
        reserved = 0;
    }

    /** Returns the response to a request that does not fit. */
    static WebResponse exhausted() {
        return Problems.of(new Overloaded(
                        "requests with long URLs or headers have reached their limit of memory on this node; retry on another node,"
                                + " or raise the heap with -Xmx, or http.inbound-bytes",
                        Signal.TRY_ELSEWHERE,
                        Optional.empty()))
                .response();
    }
}
