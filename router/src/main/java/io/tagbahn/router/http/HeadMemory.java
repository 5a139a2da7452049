// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.router.ClientMemory;

/** Reserves the memory that one connection needs for large request heads. Confined to the connection's event loop. */
final class HeadMemory {

    private static final int UNCOUNTED_BYTES = 4 << 10;

    /** Input beyond this belongs to a body. */
    private static final int HEAD_BYTES_MAX = HttpListener.REQUEST_LINE_BYTES_MAX + HttpListener.HEADER_BYTES_MAX;

    private final ClientMemory memory;
    private int receivedBytes;
    private long decodingBytes;
    private long largestBytes;
    private boolean closed;

    HeadMemory(ClientMemory memory) {
        this.memory = memory;
    }

    /** Reserves memory for decoding input that may be part of a head. Returns false if there is none. */
    boolean receive(int bytes) {
        receivedBytes = Math.min(receivedBytes + bytes, HEAD_BYTES_MAX);
        long growth = 2L * (receivedBytes - UNCOUNTED_BYTES) - decodingBytes; // the decoder's buffer, and the request
        if (growth <= 0 || closed) {
            return true;
        }
        boolean isGranted = memory.admitInput(growth);
        decodingBytes += isGranted ? growth : 0;
        return isGranted;
    }

    /**
     * Reserves memory for the largest head until the connection closes, because the buffer of the HTTP/1.1 decoder does not
     * shrink. Returns false if there is none.
     *
     * @param extraBytes see {@link RequestHead#extraBytes}
     */
    boolean admit(long extraBytes) {
        if (extraBytes > largestBytes && !closed) {
            if (!memory.admit(extraBytes - largestBytes)) {
                return false;
            }
            largestBytes = extraBytes;
        }
        endHead();
        return true;
    }

    /** Releases what {@link #receive} has reserved. */
    void endHead() {
        receivedBytes = 0;
        if (decodingBytes > 0) {
            memory.release(decodingBytes);
            decodingBytes = 0;
        }
    }

    void close() {
        closed = true;
        endHead();
        memory.release(largestBytes);
        largestBytes = 0;
    }
}
