// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.limits;

import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * How much of a node's heap its registrations may take. Copies may take more than clients' writes, because a node inherits
 * the share of one that fails. What the node stored before it restarted may take still more, whatever its collector and its
 * ontologies.
 *
 * <p>The limits for clients and for copies change with the ontologies, so ask for them at each use.
 *
 * @param usableBytes see {@link Heap#usableBytes}
 * @param configuredBytes the operator's value of {@link #bytesMax}
 * @param ontologyBytes supplies the heap that the ontologies need, without taking a lock
 */
public record MemoryLimits(long heapBytes, long usableBytes, OptionalLong configuredBytes, LongSupplier ontologyBytes) {

    /** The heap that an empty node needs. */
    private static final long EMPTY_NODE_BYTES = 24 << 20;

    /** Returns the default limits for a heap that is usable as a whole. */
    public static MemoryLimits of(long heapBytes) {
        return new MemoryLimits(heapBytes, heapBytes, OptionalLong.empty(), () -> 0);
    }

    /** Returns the limits for the heap of this JVM. */
    public static MemoryLimits ofThisJvm(OptionalLong configuredBytes) {
        return new MemoryLimits(Runtime.getRuntime().maxMemory(), Heap.usableBytes(), configuredBytes, () -> 0);
    }

    public MemoryLimits withOntologies(LongSupplier bytes) {
        return new MemoryLimits(heapBytes, usableBytes, configuredBytes, bytes);
    }

    /** Returns the bytes beyond which clients can add nothing. */
    public long bytesMax() {
        return configuredBytes.isPresent() ? configuredBytes.getAsLong() : eighths(3, usableBytes) - cededBytes();
    }

    /** Returns false if clients alone may fill the room that the node needs for copies and caches. */
    public boolean leavesRoom() {
        return bytesMax() <= eighths(5, usableBytes);
    }

    /** Returns the bytes beyond which the node takes no more copies from other nodes. */
    public long copyBytesMax() {
        long usual = eighths(5, usableBytes) - cededBytes();
        return Math.max(usual, Math.min(bytesMax(), heapBytes) / 4 * 5);
    }

    /** Returns the bytes beyond which the node restores no more leases after a restart. */
    public long restoredBytesMax() {
        return Math.max(eighths(7, heapBytes), copyBytesMax());
    }

    /** Returns the bytes beyond which the node cannot open its persistent registrations. */
    public long openedBytesMax() {
        return eighths(8, heapBytes);
    }

    /**
     * Returns the heap up to which the ontologies may grow without making the node full. They may always take a tenth, so
     * that those of a full node can change. That still leaves room for the copies of a failed node.
     */
    public long ontologyBytesMax(long registrationBytes) {
        return Math.max(eighths(8, usableBytes) / 10, 2 * (eighths(3, usableBytes) - registrationBytes));
    }

    /**
     * Registrations give up half of what the ontologies need, but keep an eighth of their room. That is more than their
     * share, because the caches give up nothing, and a full node must still be able to remove an ontology.
     */
    private long cededBytes() {
        return Math.min(ontologyBytes.getAsLong() / 2, eighths(3, usableBytes) / 8 * 7);
    }

    private static long eighths(int count, long heapBytes) {
        return (heapBytes - Math.min(EMPTY_NODE_BYTES, heapBytes / 2)) / 8 * count;
    }
}
