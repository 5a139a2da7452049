// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.limits.MemoryLimits;
import io.tagbahn.server.limits.SharedLimit;
import io.tagbahn.server.protocol.FullStore;
import io.tagbahn.server.protocol.RegisterCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Counts the {@linkplain StoredBytes bytes} of a node's registrations, and decides whether more fit. Thread-safe. */
public final class StoreMemory {

    /** Who wants to store something. */
    public enum Writer {
        CLIENT,
        /** A restore, or a service that regains its size. It may use most of the room for copies. */
        RETURNING,
        /** Another node, or the checkpoint. The write has been acknowledged, so it gets more room. */
        REPLICA;

        static Writer of(RegisterCommand command) {
            return command.usesCopyRoom() ? RETURNING : CLIENT;
        }
    }

    /** The most namespaces that a report names. If more are refused, it refuses all. */
    private static final int REPORTED_MAX = 16;

    /** The part of the room for copies that only they may use, so that acknowledged writes still fit. */
    private static final int COPIES_ONLY_DIVISOR = 16;

    private final MemoryLimits limits;
    private final SharedLimit bytes;

    /** The bytes that are set aside for health checks. Most are not in use, so they keep out only what clients add. */
    private volatile long checkBytes;

    private volatile BooleanSupplier isRestoring = () -> false;
    private volatile BooleanSupplier isInheriting = () -> false;
    private volatile boolean isOpening;

    StoreMemory(MemoryLimits limits) {
        this.limits = limits;
        this.bytes = new SharedLimit(limits::bytesMax);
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
     * Sets the condition under which this node takes over ranges. Meanwhile it cannot tell growth from the transfer, so nobody
     * may use the reserve. The condition must not take a lock.
     */
    public void inheritsWhen(BooleanSupplier condition) {
        isInheriting = condition;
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
        if (amount > 0 && isInheriting.getAsBoolean()) {
            bytes.inherit(amount);
        } else if (amount != 0) {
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
        return switch (writer) {
            case CLIENT -> usedBytes() + amount <= clientBytesMax() && bytes.allows(StoreKeys.namespace(id), amount);
            case RETURNING -> usedBytes() + amount <= returningBytesMax();
            case REPLICA ->
                usedBytes() + amount
                        <= (isRestoring.getAsBoolean() ? limits.restoredBytesMax() : limits.copyBytesMax())
                                + checkBytes;
        };
    }

    private long clientBytesMax() {
        return isInheriting.getAsBoolean() ? bytesMax() : Math.max(bytesMax(), returningBytesMax());
    }

    private long returningBytesMax() {
        long copyBytesMax = limits.copyBytesMax();
        return copyBytesMax - (copyBytesMax - bytesMax()) / COPIES_ONLY_DIVISOR + checkBytes;
    }

    /** Returns the unused part of the room that {@link Writer#RETURNING} has beyond the limit. */
    double copyRoomLeft() {
        return partLeft(usedBytes(), bytesMax(), returningBytesMax());
    }

    /** Returns which part of a range lies above the used amount, between 0 and 1. */
    static double partLeft(long used, long start, long end) {
        return Math.clamp((double) (end - used) / (double) Math.max(1, end - start), 0, 1);
    }

    /** See {@link SharedLimit#age}. */
    void age() {
        bytes.age();
    }

    /** @throws io.tagbahn.model.Overloaded unless the amount {@link #fits} */
    void check(Writer writer, InstanceId id, long amount) {
        if (!fits(writer, id, amount)) {
            throw report(List.of()).refusal();
        }
    }

    /** Returns the report for other nodes, if the limit keeps some namespace from growing. */
    public Optional<FullStore> full() {
        if (usedBytes() < bytesMax()) {
            return Optional.empty();
        }
        List<Namespace> refused = bytes.refused();
        if (bytes.reserveLeft() == 0 || usedBytes() >= clientBytesMax() || refused.size() > REPORTED_MAX) {
            return Optional.of(report(List.of()));
        }
        return refused.isEmpty() ? Optional.empty() : Optional.of(report(refused));
    }

    private FullStore report(List<Namespace> onlyFor) {
        return new FullStore(limits.bytesMax(), limits.heapBytes(), onlyFor, copyRoomLeft());
    }
}
