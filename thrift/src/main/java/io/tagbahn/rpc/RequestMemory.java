// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the total size of the large requests that a server has decoded and not yet answered. Thread-safe. */
final class RequestMemory {

    /** The limits on the number of calls cover requests up to this size. */
    static final int UNCOUNTED_BYTES = 1_024;

    /** A decoded request takes several times its encoded size. */
    private static final int INBOUND_DIVISOR = 4;

    private final AtomicLong bytes = new AtomicLong();
    private final long bytesMax;

    RequestMemory(RpcLimits limits) {
        this.bytesMax = limits.inboundBytesMax() / INBOUND_DIVISOR;
    }

    /** Counts a request until it is released. Returns false if it does not fit. */
    boolean reserve(int requestBytes) {
        if (bytes.addAndGet(counted(requestBytes)) > bytesMax) {
            release(requestBytes);
            return false;
        }
        return true;
    }

    void release(int requestBytes) {
        bytes.addAndGet(-counted(requestBytes));
    }

    /** Even the largest request fits, and a slow upload leaves room for others. */
    private long counted(int requestBytes) {
        return Math.min(requestBytes, bytesMax / 2);
    }
}
