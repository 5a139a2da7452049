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
 * SPARQL queries have a quarter of their own, so that they cannot cause other requests to be refused.
 * The first mebibyte of each is free, so that ordinary responses neither contend nor fail. Thread-safe.
 */
public final class ResponseMemory implements AutoCloseable {

    /** The text in one page of entries, because a node merges the pages of several others for several readers at once. It fits a frame of the default size. */
    public static final long PAGE_BYTES_MAX = Math.min(Runtime.getRuntime().maxMemory() / 64, 14 << 20);

    private static final long FREE_BYTES = 1 << 20;
    private static final Pool RESPONSES = new Pool(6, "response", "a sixth", "request and response bodies");
    private static final Pool QUERIES = new Pool(4, "query", "a quarter", "SPARQL queries");

    /** The texts are for error messages. */
    private record Pool(long bytesMax, AtomicLong reserved, String user, String share, String users) {

        Pool(int heapDivisor, String user, String share, String users) {
            this(Runtime.getRuntime().maxMemory() / heapDivisor, new AtomicLong(), user, share, users);
        }

        Overloaded exhausted() {
            return new Overloaded(
                    "the memory limit for " + users + " is reached; retry later",
                    Signal.RETRY_AFTER,
                    Optional.of(Duration.ofSeconds(1)));
        }
    }

    private final Pool pool;
    private long bytes;
    private long reserved;
    private boolean closed;

    public ResponseMemory() {
        this(RESPONSES);
    }

    private ResponseMemory(Pool pool) {
        this.pool = pool;
    }

    /** Starts a reservation for the rows, the values and the result of a SPARQL query. */
    public static ResponseMemory forQuery() {
        return new ResponseMemory(QUERIES);
    }

    /** Returns the error for a request that the node has no memory for at the moment. */
    public static Overloaded exhausted() {
        return RESPONSES.exhausted();
    }

    /**
     * Reserves more memory. Call before allocating it.
     *
     * @throws Overloaded if other responses hold the memory
     * @throws InvalidArgument if this response alone is too large
     */
    public synchronized void add(long more) {
        reserve(bytes + more);
        bytes += more;
    }

    private void reserve(long total) {
        long needed = total - FREE_BYTES - reserved;
        if (needed <= 0 || closed) {
            return;
        }
        if (total > pool.bytesMax()) {
            throw new InvalidArgument(
                    "query",
                    "the " + pool.user() + " would need more than " + pool.bytesMax() + " bytes, " + pool.share()
                            + " of the node's heap; narrow the query, or enlarge the heap");
        }
        if (pool.reserved().addAndGet(needed) > pool.bytesMax()) {
            pool.reserved().addAndGet(-needed);
            throw pool.exhausted();
        }
        reserved += needed;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (reserved > 0) {
            pool.reserved().addAndGet(-reserved);
            reserved = 0;
        }
    }
}
