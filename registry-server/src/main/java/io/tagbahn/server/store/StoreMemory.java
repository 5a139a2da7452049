// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.limits.MemoryLimits;
import io.tagbahn.server.limits.SharedLimit;
import io.tagbahn.server.protocol.FullStore;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Counts the {@linkplain StoredBytes bytes} of a node's registrations, and decides whether more fit. Thread-safe. */
public final class StoreMemory {

    /** Who wants to store something. */
    public enum Writer {
        CLIENT,
        /** Another node, or the checkpoint. The write has been acknowledged, so it gets more room. */
        REPLICA
    }

    private final MemoryLimits limits;
    private final SharedLimit bytes;

    /** The bytes that are set aside for health checks. Most are not in use, so they keep out only what clients add. */
    private volatile long checkBytes;

    private volatile BooleanSupplier isRestoring = () -> false;
    private volatile boolean isOpening;

    StoreMemory(MemoryLimits limits) {
        this.limits = limits;
        this.bytes = new SharedLimit(limits.bytesMax());
    }

    public long usedBytes() {
        return bytes.total();
    }

    public long bytesMax() {
        return limits.bytesMax();
    }

    /** Sets the condition under which copies are this cluster's data from before a restart. It must not take a lock. */
    public void restoresWhen(BooleanSupplier condition) {
        isRestoring = condition;
    }

    /**
     * Stores the node's own durable data, which no limit may refuse. Call before any other write.
     *
     * @return false if the heap is too small for it
     */
    public <T> boolean open(Iterable<T> data, Consumer<T> store) {
        isOpening = true;
        try {
            for (T each : data) {
                store.accept(each);
                if (usedBytes() > limits.openedBytesMax() + checkBytes) {
                    return false;
                }
            }
            return true;
        } finally {
            isOpening = false;
        }
    }

    /** Records that an instance takes more bytes, or fewer if the amount is negative. */
    public void add(InstanceId id, long amount) {
        if (amount != 0) {
            bytes.add(StoreKeys.namespace(id), amount);
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the store's writer calls it
    void addChecks(int count) {
        checkBytes += (long) StoredBytes.CHECK_BYTES * count;
    }

    /** Returns true if an instance may take this much more. What adds nothing always fits. */
    public boolean fits(Writer writer, InstanceId id, long amount) {
        if (amount <= 0 || isOpening) {
            return true;
        }
        Namespace namespace = StoreKeys.namespace(id);
        return writer == Writer.CLIENT
                ? bytes.allows(namespace, amount)
                : bytes.allowsWithin(
                        (isRestoring.getAsBoolean() ? limits.restoredBytesMax() : limits.copyBytesMax()) + checkBytes,
                        namespace,
                        amount);
    }

    /** @throws io.tagbahn.model.Overloaded unless the amount {@link #fits} */
    void check(Writer writer, InstanceId id, long amount) {
        if (!fits(writer, id, amount)) {
            throw report().refusal();
        }
    }

    /** Returns the report for other nodes, if the limit is reached. */
    public Optional<FullStore> full() {
        return usedBytes() < bytesMax() ? Optional.empty() : Optional.of(report());
    }

    private FullStore report() {
        return new FullStore(limits.bytesMax(), limits.heapBytes(), bytes.soleRefused());
    }
}
