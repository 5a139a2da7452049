// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.util.Arrays;
import java.util.List;

/**
 * A count of the leases that have lost their heartbeats, estimated from a sample on a large node.
 *
 * <p>A lease is silent once it has missed two heartbeats, which are due every third of its duration. When the first
 * lease lapses in a network outage, all other affected ones are therefore already silent, and none has to expire before
 * the outage is recognized.
 *
 * @param total all leases
 * @param silent the silent leases that self-preservation may still retain
 * @param arrived the leases that are not silent and were granted within the last {@code typicalNanos}
 * @param typicalNanos the median duration of the silent leases
 */
record LeaseCensus(int total, int silent, int arrived, long typicalNanos) {

    static final int HEARTBEATS_PER_LEASE = 3;

    /** @param sample leases chosen evenly from all {@code total} */
    static LeaseCensus of(List<StoredInstance> sample, int total, long nowNanos) {
        long[] silent = sample.stream()
                .filter(lease -> isSilent(lease, nowNanos) && lease.holdLeftNanos() > 0)
                .mapToLong(StoredInstance::leaseNanos)
                .toArray();
        if (silent.length == 0) {
            return new LeaseCensus(total, 0, 0, 0);
        }
        Arrays.sort(silent);
        long typicalNanos = silent[silent.length / 2];
        long arrived = sample.stream()
                .filter(lease -> !isSilent(lease, nowNanos) && nowNanos - lease.grantedNanos() < typicalNanos)
                .count();
        double scale = (double) total / sample.size();
        return new LeaseCensus(total, (int) (scale * silent.length), (int) (scale * arrived), typicalNanos);
    }

    static boolean isSilent(StoredInstance lease, long nowNanos) {
        return lease.expiresNanos() - nowNanos <= lease.leaseNanos() / HEARTBEATS_PER_LEASE;
    }

    /**
     * Returns true if new instances are replacing the silent ones. Half as many are enough, because instances that come
     * in batches can be silent two batches at a time.
     */
    boolean isChurn() {
        return 2L * arrived >= silent;
    }
}
