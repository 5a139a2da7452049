// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.WeakHashMap;

/** Measures the heap that all clients in a JVM share with the application. Thread-safe. */
public final class FreeHeap {

    static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    private static final Duration COLLECTION_PAUSE = Duration.ofMinutes(1);

    /** The bytes that each owner is about to allocate. The keys are weak, because nobody closes an index. */
    private static final Map<Object, Long> reservations = new WeakHashMap<>();

    /** When a collection last failed to make room for a response. */
    private static OptionalLong refusedNanos = OptionalLong.empty();

    /** The heap that the application itself held at that time: all but the tags, the hosts and the response. */
    private static long otherBytes;

    private FreeHeap() {}

    /** Loaded on first use, so that a client with little data never starts the management beans. */
    private static final class OldGeneration {
        static final long BYTES = measure();

        private static long measure() {
            try {
                // No young pool supports a threshold.
                return ManagementFactory.getMemoryPoolMXBeans().stream()
                        .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
                        .map(pool -> pool.getUsage())
                        .filter(Objects::nonNull)
                        .mapToLong(usage -> Math.min(usage.getMax(), HEAP_BYTES))
                        .filter(bytes -> bytes > 0)
                        .max()
                        .orElse(HEAP_BYTES);
            } catch (LinkageError e) {
                return HEAP_BYTES / 3 * 2; // a custom runtime may lack the module java.management
            }
        }
    }

    /**
     * Returns the part of the heap that long-lived data can fill: two thirds under the Serial and Parallel collectors,
     * or else all.
     */
    public static long oldGenerationBytes() {
        return OldGeneration.BYTES;
    }

    /** Returns the limit on live data. In a fuller old generation, most collections would be full ones. */
    static long liveBytesMax() {
        return oldGenerationBytes() / 4 * 3;
    }

    /** Returns whether an allocation and all reserved ones fit within a limit. It may collect garbage. */
    static synchronized boolean hasRoom(long bytes, long usedBytesMax) {
        if (usedBytes() + bytes <= usedBytesMax) {
            return true;
        }
        Runtime.getRuntime().gc(); // the measurement includes garbage
        return usedBytes() + bytes <= usedBytesMax;
    }

    /**
     * Like {@link #hasRoom}, for the responses of watches, which are many and keep retrying. After a refusal, it
     * collects no garbage for a minute unless that could change the verdict.
     *
     * @param decodedBytes the part of the bytes that is in the heap already
     */
    static synchronized boolean hasRoomForResponse(long bytes, long decodedBytes, long usedBytesMax, long nowNanos) {
        long pendingBytes = bytes - decodedBytes;
        if (refusedNanos.isPresent()
                && nowNanos - refusedNanos.getAsLong() < COLLECTION_PAUSE.toNanos()
                && otherBytes + HeapShare.totalBytes() + bytes > usedBytesMax) {
            return usedBytes() + pendingBytes <= usedBytesMax;
        }
        if (hasRoom(pendingBytes, usedBytesMax)) {
            return true;
        }
        refusedNanos = OptionalLong.of(nowNanos);
        otherBytes = usedBytes() - HeapShare.totalBytes() - decodedBytes;
        return false;
    }

    /** Includes garbage and reservations. */
    private static long usedBytes() {
        return Runtime.getRuntime().totalMemory()
                - Runtime.getRuntime().freeMemory()
                + reservations.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Adds to the bytes that count as used until their owner {@linkplain #release releases} them. */
    static synchronized void reserve(Object owner, long bytes) {
        reservations.merge(owner, bytes, Long::sum);
    }

    static synchronized void release(Object owner) {
        reservations.remove(owner);
    }
}
