// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.server.cluster.replica.PersistentStore;
import io.tagbahn.server.protocol.PersistentCopy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A node's log of persistent registrations. A write takes time, and a crash loses the writes in progress. */
final class SimulatedLog implements PersistentStore {

    private final Map<InstanceId, PersistentCopy> durable;
    private final Consumer<Runnable> afterDelay;
    private final BooleanSupplier isFull;
    private final Map<InstanceId, PersistentCopy> pending = new LinkedHashMap<>();

    /** @param afterDelay runs a task later, unless the node has stopped by then */
    SimulatedLog(Map<InstanceId, PersistentCopy> durable, Consumer<Runnable> afterDelay, BooleanSupplier isFull) {
        this.durable = durable;
        this.afterDelay = afterDelay;
        this.isFull = isFull;
    }

    @Override
    public void append(PersistentCopy copy) {
        pending.put(copy.id(), copy);
    }

    @Override
    public CompletionStage<Void> sync() {
        CompletableFuture<Void> synced = new CompletableFuture<>();
        afterDelay.accept(() -> {
            if (isFull.getAsBoolean() && !pending.isEmpty()) {
                synced.completeExceptionally(new RegistryFault("no space left on device"));
            } else {
                durable.putAll(pending);
                pending.clear();
                synced.complete(null);
            }
        });
        return synced;
    }

    /** Runs on every tick, so it stands in for the background writes. */
    @Override
    public void compactIfDue(Supplier<List<PersistentCopy>> all) {
        if (!pending.isEmpty()) {
            sync();
        }
    }
}
