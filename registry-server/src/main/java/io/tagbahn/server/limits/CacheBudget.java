// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.limits;

import java.util.Arrays;

/**
 * The memory budget of all caches: three eighths of the usable heap, divided by weight. A new cache adds a constant, which takes its
 * share from the others. The shares are fixed, so that a flood of one kind of read cannot empty the cache of another.
 */
public enum CacheBudget {
    /** The results that other nodes supplied. */
    READS(4, 32),
    /** Watched queries and their results. */
    WATCHES(6, 64),
    /** The logs of entries, of changed entries and of changed records. */
    CHANGE_LOGS(4, 48),
    /** Encoded events of event streams. */
    EVENTS(2, 16),
    CONSUL_RESPONSES(4, 32),
    EUREKA_RESPONSES(6, 128),
    SPARQL_SNAPSHOTS(18, 256),
    /** The documents that are kept to replace lost files. */
    ONTOLOGY_FILES(4, Integer.MAX_VALUE);

    private final int weight;
    private final long usefulBytesMax;

    /** @param usefulMebibytesMax the size beyond which a larger heap does not enlarge the cache */
    CacheBudget(int weight, long usefulMebibytesMax) {
        this.weight = weight;
        this.usefulBytesMax = usefulMebibytesMax << 20;
    }

    /** Returns the size limit of the cache in this JVM. */
    public long bytesMax() {
        return bytesMax(Heap.usableBytes());
    }

    long bytesMax(long heapBytes) {
        int weights = Arrays.stream(values()).mapToInt(cache -> cache.weight).sum();
        return Math.min(usefulBytesMax, heapBytes / 8 * 3 / weights * weight);
    }
}
