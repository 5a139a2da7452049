// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.server.protocol.LeaseEvent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Persists a node's lease events across restarts. */
public interface LeaseEventStore {

    LeaseEventStore NONE = events -> CompletableFuture.completedFuture(true);

    /**
     * Replaces all persisted events. It does not block.
     *
     * @param events is called on another thread, when the write begins
     * @return true once the events are durable, or false if they could not be written
     */
    CompletionStage<Boolean> save(Supplier<List<LeaseEvent>> events);
}
