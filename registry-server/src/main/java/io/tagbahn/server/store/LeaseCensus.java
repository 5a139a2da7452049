// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.InstanceId;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * A count of the leases that have lost their heartbeats, estimated from a sample on a large node.
 *
 * <p>A lease is silent once it has missed two heartbeats, which are due every third of its duration. When the first
 * lease lapses in a network outage, all other affected ones are therefore already silent, and none has to expire before
 * the outage is recognized.
 *
 * @param total all leases that are not exempt
 * @param silent the silent leases that self-preservation may still retain
 * @param arrived the leases that are not silent and were granted within the last {@code typicalNanos}
 * @param typicalNanos the median duration of the silent leases
 */
record LeaseCensus(int total, int silent, int arrived, long typicalNanos) {

    static final int HEARTBEATS_PER_LEASE = 3;

    /**
     * @param sample leases chosen evenly from all {@code total}
     * @param isCurrentHome selects the leases that count. A former home gets no heartbeats for the records that it still has.
     * @param countsSilence selects the leases that may count as silent
     */
    static LeaseCensus of(
            List<StoredInstance> sample,
            int total,
            Predicate<InstanceId> isCurrentHome,
            Predicate<StoredInstance> countsSilence,
            long nowNanos) {
        List<StoredInstance> counted = sample.stream()
                .filter(lease -> !isExempt(lease) && isCurrentHome.test(lease.id()))
                .toList();
        double scale = (double) total / Math.max(1, sample.size());
        int countedTotal = total - (int) (scale * (sample.size() - counted.size()));
        long[] silent = counted.stream()
                .filter(lease -> isSilent(lease, nowNanos) && lease.holdLeftNanos() > 0 && countsSilence.test(lease))
                .mapToLong(StoredInstance::leaseNanos)
                .toArray();
        if (silent.length == 0) {
            return new LeaseCensus(countedTotal, 0, 0, 0);
        }
        Arrays.sort(silent);
        long typicalNanos = silent[silent.length / 2];
        long arrived = counted.stream()
                .filter(lease -> !isSilent(lease, nowNanos) && nowNanos - lease.grantedNanos() < typicalNanos)
                .count();
        return new LeaseCensus(countedTotal, (int) (scale * silent.length), (int) (scale * arrived), typicalNanos);
    }

    /**
     * Returns true for an importer's copy. All copies of a source fall silent together, which says nothing about this
     * cluster's network, and their lease already is the time for which they may be stale. A restored lease is exempt until its
     * first heartbeat, because its instance may have been deregistered.
     */
    static boolean isExempt(StoredInstance lease) {
        return lease.isRestored() || ImportMetadata.isCopy(lease.instance());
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
