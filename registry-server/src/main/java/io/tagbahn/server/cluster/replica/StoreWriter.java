// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.server.store.Now;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Serializes all writes to the store, and runs ticks between them. */
public interface StoreWriter extends AutoCloseable {

    /** Periodic work between writes, such as lease expiry. */
    @FunctionalInterface
    interface Tick {
        /** @return true if more work is due at once */
        boolean tick(Now now);
    }

    void start();

    /**
     * Queues a write.
     *
     * @return fails with {@link io.tagbahn.model.Overloaded} if the queue is full or the deadline passes in the queue,
     *     and with {@link io.tagbahn.model.NotReady} after closing; in these cases nothing is changed
     */
    <T> CompletionStage<T> submit(long deadlineNanos, Function<Now, T> work);

    /**
     * Submits a write that may be cheaper than waking another thread. If no write is ahead of it, it may run before
     * this method returns.
     *
     * @param isBrief whether the write is that cheap; evaluated with exclusive access to the store
     */
    default <T> CompletionStage<T> submit(long deadlineNanos, BooleanSupplier isBrief, Function<Now, T> work) {
        return submit(deadlineNanos, work);
    }

    /** Returns the length of the queue. */
    default int waiting() {
        return 0;
    }

    @Override
    void close();
}
