// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.server.cluster.ClusterConfig;
import java.time.Duration;
import java.util.Arrays;

/** Derives the hedging delay from the 95th percentile of recent lookup latencies, within fixed bounds. Thread-safe. */
public final class HedgeDelay {

    private static final int SAMPLES = 128;
    private static final double PERCENTILE = 0.95;
    private static final int SHARED_FACTOR = 4;

    private final long[] nanos = new long[SAMPLES];
    private long count;
    private volatile long hedgeNanos = ClusterConfig.HEDGE_MAX.toNanos();

    /** Records the latency of a short call to another node. */
    public synchronized void add(long tookNanos) {
        nanos[(int) (count++ % SAMPLES)] = tookNanos;
        if (count % (SAMPLES / 8) == 0) {
            long[] sorted = Arrays.copyOf(nanos, (int) Math.min(count, SAMPLES));
            Arrays.sort(sorted);
            long p95 = sorted[(int) (PERCENTILE * (sorted.length - 1))];
            hedgeNanos = Math.min(ClusterConfig.HEDGE_MAX.toNanos(), Math.max(ClusterConfig.HEDGE_MIN.toNanos(), p95));
        }
    }

    /** Returns how long to wait before also asking the next owner. */
    public Duration hedge() {
        return Duration.ofNanos(hedgeNanos);
    }

    /**
     * Returns how long to wait for all of several calls that many reads share. One of six calls exceeds the 95th
     * percentile a quarter of the time, and giving up on it makes each of those reads ask the owners.
     */
    public Duration shared() {
        return Duration.ofNanos(Math.min(ClusterConfig.HEDGE_MAX.toNanos(), SHARED_FACTOR * hedgeNanos));
    }
}
