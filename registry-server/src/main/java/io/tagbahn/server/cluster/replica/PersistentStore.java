// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.model.NotReady;
import io.tagbahn.server.protocol.PersistentCopy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Keeps the persistent registrations across restarts. No method blocks. */
public interface PersistentStore {

    /** The store of a node that has no disk. Nothing becomes durable. */
    PersistentStore NONE = new PersistentStore() {
        @Override
        public void append(PersistentCopy copy) {
            // Nowhere to write.
        }

        @Override
        public CompletionStage<Void> sync() {
            return CompletableFuture.failedFuture(new NotReady("this node has no data directory", Optional.empty()));
        }

        @Override
        public void compactIfDue(Supplier<List<PersistentCopy>> all) {
            // Nothing to compact.
        }
    };

    /** Queues a copy that replaces all earlier ones of its instance. A failed write is retried in the background. */
    void append(PersistentCopy copy);

    /** Returns a stage that completes once everything appended so far is durable, and fails if it could not be written. */
    CompletionStage<Void> sync();

    /**
     * Reclaims the space of replaced copies, if there are many.
     *
     * @param all returns the current copies, on the calling thread
     */
    void compactIfDue(Supplier<List<PersistentCopy>> all);

    /** Notes that tombstones have been dropped, so that a compaction would reclaim their space. */
    default void dropped(int count) {}
}
