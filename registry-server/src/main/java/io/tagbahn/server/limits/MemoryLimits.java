// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.limits;

/**
 * How much of a node's heap its registrations may take. Copies may take more than clients' writes, because a node inherits
 * the share of one that fails. What the node stored before it restarted may take still more.
 *
 * @param bytesMax the bytes beyond which clients can add nothing
 */
public record MemoryLimits(long heapBytes, long bytesMax) {

    /** The heap that an empty node needs. */
    private static final long EMPTY_NODE_BYTES = 24 << 20;

    /** Returns the default limits for a heap. */
    public static MemoryLimits of(long heapBytes) {
        return new MemoryLimits(heapBytes, eighths(3, heapBytes));
    }

    /** Returns false if clients alone may fill the room that the node needs for copies and caches. */
    public boolean leavesRoom() {
        return bytesMax <= eighths(5, heapBytes);
    }

    /** Returns the bytes beyond which the node takes no more copies from other nodes. */
    public long copyBytesMax() {
        long usual = eighths(5, heapBytes);
        return Math.max(usual, Math.min(bytesMax, heapBytes) / 4 * 5);
    }

    /** Returns the bytes beyond which the node restores no more leases after a restart. */
    public long restoredBytesMax() {
        return Math.max(eighths(7, heapBytes), copyBytesMax());
    }

    /** Returns the bytes beyond which the node cannot open its persistent registrations. */
    public long openedBytesMax() {
        return eighths(8, heapBytes);
    }

    private static long eighths(int count, long heapBytes) {
        return (heapBytes - Math.min(EMPTY_NODE_BYTES, heapBytes / 2)) / 8 * count;
    }
}
