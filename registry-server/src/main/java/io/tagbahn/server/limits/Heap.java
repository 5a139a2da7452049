// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.limits;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;

/** What the collector and the layout of objects in this JVM mean for the shares of its heap. */
public final class Heap {

    /** False under ZGC, and in a heap of 32 GiB or more. HotSpot sets the property only if it compresses references. */
    public static final boolean HAS_COMPRESSED_REFERENCES = System.getProperty("java.vm.compressedOopsMode") != null;

    private Heap() {}

    /** Returns the part of the heap that is divided among lasting data. Under G1, that is all of it. */
    public static long usableBytes() {
        return Pools.USABLE_BYTES;
    }

    /** Read on first use, because loading the management classes takes time. */
    private static final class Pools {

        static final long USABLE_BYTES = measure();

        private static long measure() {
            long heapBytes = Runtime.getRuntime().maxMemory();
            long oldBytes = 0;
            for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
                // These collectors free memory while the node allocates, and leave up to a quarter of each page unused.
                if (pool.getName().startsWith("Z") || pool.getName().startsWith("Shenandoah")) {
                    return heapBytes / 4 * 3;
                }
                MemoryUsage usage = pool.getUsage();
                // Young pools support no threshold.
                if (pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported() && usage != null) {
                    oldBytes = Math.max(oldBytes, usage.getMax());
                }
            }
            // A node with all its copies fills up to three quarters. Beyond the old generation, every collection is a
            // full one.
            return oldBytes <= 0 ? heapBytes : Math.min(heapBytes, oldBytes / 3 * 4);
        }
    }
}
