// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.limits;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A reservation of heap for a response that is being built. All reservations of the JVM together may hold a sixth of the heap.
 * The first mebibyte of each is free, so that ordinary responses neither contend nor fail. Thread-safe.
 */
public final class ResponseMemory implements AutoCloseable {

    /** The text in one page of entries, because a node merges the pages of several others for several readers at once. It fits a frame of the default size. */
    public static final long PAGE_BYTES_MAX = Math.min(Runtime.getRuntime().maxMemory() / 64, 14 << 20);

    private static final long FREE_BYTES = 1 << 20;
    private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 6;
    private static final AtomicLong reservedByAll = new AtomicLong();

    private long bytes;
    private long reserved;
    private boolean closed;

    /** Returns the error for a request that the node has no memory for at the moment. */
    public static Overloaded exhausted() {
        return new Overloaded(
                "the memory limit for request and response bodies is reached; retry later",
                Signal.RETRY_AFTER,
                Optional.of(Duration.ofSeconds(1)));
    }

    /**
     * Reserves more memory. Call before allocating it.
     *
     * @throws Overloaded if other responses hold the memory
     * @throws InvalidArgument if this response alone is too large
     */
    public synchronized void add(long more) {
        bytes += more;
        long needed = bytes - FREE_BYTES - reserved;
        if (needed <= 0 || closed) {
            return;
        }
        if (bytes > BYTES_MAX) {
            throw new InvalidArgument(
                    "query",
                    "the response would need more than " + BYTES_MAX
                            + " bytes, a sixth of the node's heap; narrow the query, or enlarge the heap");
        }
        if (reservedByAll.addAndGet(needed) > BYTES_MAX) {
            reservedByAll.addAndGet(-needed);
            throw exhausted();
        }
        reserved += needed;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (reserved > 0) {
            reservedByAll.addAndGet(-reserved);
            reserved = 0;
        }
    }
}
