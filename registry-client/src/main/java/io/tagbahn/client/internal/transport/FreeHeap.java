// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import java.util.Map;
import java.util.WeakHashMap;

/** Measures the heap that all clients in a JVM share with the application. Thread-safe. */
final class FreeHeap {

    static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /** The bytes that each owner is about to allocate. The keys are weak, because nobody closes an index. */
    private static final Map<Object, Long> reservations = new WeakHashMap<>();

    private FreeHeap() {}

    /** Returns whether a part of the heap stays free after an allocation and all reserved ones. It may collect garbage. */
    static synchronized boolean hasRoom(long bytes, long freeBytesMin) {
        long reservedBytes =
                reservations.values().stream().mapToLong(Long::longValue).sum();
        long usedBytesMax = HEAP_BYTES - freeBytesMin - reservedBytes - bytes;
        if (usedBytes() <= usedBytesMax) {
            return true;
        }
        Runtime.getRuntime().gc(); // the measurement includes garbage
        return usedBytes() <= usedBytesMax;
    }

    private static long usedBytes() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    /** Adds to the bytes that count as used until their owner {@linkplain #release releases} them. */
    static synchronized void reserve(Object owner, long bytes) {
        reservations.merge(owner, bytes, Long::sum);
    }

    static synchronized void release(Object owner) {
        reservations.remove(owner);
    }
}
