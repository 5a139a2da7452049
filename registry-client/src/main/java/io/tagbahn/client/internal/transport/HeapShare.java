// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * The estimated memory of one kind of data in all clients of a JVM. It may always take an eighth of the heap, because a full heap may
 * only hold soft references. Beyond that, it grows in steps, for as long as the {@link FreeHeap} has room. Thread-safe.
 */
public final class HeapShare {

    static final HeapShare TAGS = new HeapShare();
    static final HeapShare HOSTS = new HeapShare();

    static final long ASSURED_BYTES = FreeHeap.HEAP_BYTES / 8;

    /** A share may grow by this much between two measurements. */
    public static final long STEP_BYTES = FreeHeap.HEAP_BYTES / 64;

    /** Leaves room for the last step and the next one, even if they take twice their estimate. */
    private static final long MARGIN_BYTES = 4 * STEP_BYTES;

    /** The keys are weak, because nobody closes an index. */
    @GuardedBy("this")
    private final Map<Object, Long> bytesByOwner = new WeakHashMap<>();

    /** Includes the owners that have been collected since the last measurement. */
    private final AtomicLong bytes = new AtomicLong();

    @GuardedBy("this")
    private long unmeasuredBytes;

    private HeapShare() {}

    /** Returns the estimated memory of all tags and hosts. */
    public static long totalBytes() {
        return TAGS.bytes.get() + HOSTS.bytes.get();
    }

    /**
     * Changes what an owner holds, if there is room. There is always room to shrink.
     *
     * @param stepBytes the growth of the whole share at which the heap is measured
     * @param hasRoom tells whether the heap's use stays within a limit after the change
     */
    synchronized boolean resize(Object owner, long ownBytes, long stepBytes, LongPredicate hasRoom) {
        long growthBytes = ownBytes - bytesByOwner.getOrDefault(owner, 0L);
        if (growthBytes <= 0 || unmeasuredBytes + growthBytes <= stepBytes) {
            unmeasuredBytes = Math.max(0, unmeasuredBytes + growthBytes);
        } else if (isAssured(growthBytes)) {
            // Nothing was measured, so the next step ends where the assured part does.
            unmeasuredBytes = Math.max(0, bytes.get() + growthBytes + STEP_BYTES - ASSURED_BYTES);
        } else if (mayGrow(growthBytes, hasRoom)) {
            unmeasuredBytes = 0;
        } else {
            return false;
        }
        record(owner, ownBytes);
        return true;
    }

    synchronized boolean mayGrow(long growthBytes, LongPredicate hasRoom) {
        return isAssured(growthBytes)
                || hasRoom.test(FreeHeap.liveBytesMax() - MARGIN_BYTES)
                || isAssured(growthBytes); // the measurement may have collected some owners
    }

    /** Returns whether the share would stay within an eighth of the heap. */
    synchronized boolean isAssured(long growthBytes) {
        bytes.set(bytesByOwner.values().stream().mapToLong(Long::longValue).sum());
        return bytes.get() + growthBytes <= ASSURED_BYTES;
    }

    /** Notes what an owner holds, whether or not there is room. */
    synchronized void record(Object owner, long ownBytes) {
        Long before = ownBytes == 0 ? bytesByOwner.remove(owner) : bytesByOwner.put(owner, ownBytes);
        bytes.addAndGet(ownBytes - (before == null ? 0 : before));
    }
}
