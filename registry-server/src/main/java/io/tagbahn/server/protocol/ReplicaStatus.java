// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The status that a node attaches to every response.
 *
 * @param ring hash of its pending ring
 * @param bootstrapped whether it is bootstrapped for that ring
 * @param selfPreserving whether the response may hold a dead instance. If the call has no namespace, whether any
 *     response may.
 * @param completeRings hashes of the rings for which it has complete data, which may include previous ones
 * @param layout hash of its pending and its current ring
 * @param recovery its recovery from checkpoints
 * @param merging whether it has yet to send its records to returning members; only the response to {@code hello} tells
 * @param full present while its registrations are at their limit of bytes
 */
public record ReplicaStatus(
        long ring,
        boolean bootstrapped,
        boolean selfPreserving,
        List<Long> completeRings,
        OptionalLong layout,
        RecoveryStatus recovery,
        boolean merging,
        Optional<FullStore> full) {

    public ReplicaStatus {
        completeRings = List.copyOf(completeRings);
    }

    public ReplicaStatus(
            long ring,
            boolean bootstrapped,
            boolean selfPreserving,
            List<Long> completeRings,
            OptionalLong layout,
            RecoveryStatus recovery) {
        this(ring, bootstrapped, selfPreserving, completeRings, layout, recovery, false, Optional.empty());
    }

    public ReplicaStatus withSelfPreserving(boolean paused) {
        return paused == selfPreserving
                ? this
                : new ReplicaStatus(ring, bootstrapped, paused, completeRings, layout, recovery, merging, full);
    }

    public ReplicaStatus withCompleteRings(List<Long> rings) {
        return new ReplicaStatus(ring, bootstrapped, selfPreserving, rings, layout, recovery, merging, full);
    }

    public ReplicaStatus withRecovery(RecoveryStatus newRecovery) {
        return new ReplicaStatus(ring, bootstrapped, selfPreserving, completeRings, layout, newRecovery, merging, full);
    }

    public ReplicaStatus withMerging(boolean isMerging) {
        return new ReplicaStatus(ring, bootstrapped, selfPreserving, completeRings, layout, recovery, isMerging, full);
    }

    public ReplicaStatus withFull(Optional<FullStore> report) {
        return report.equals(full)
                ? this
                : new ReplicaStatus(
                        ring, bootstrapped, selfPreserving, completeRings, layout, recovery, merging, report);
    }

    /** Returns true if the node copied all it could and is still incomplete, because too many nodes were lost. */
    public boolean hasLostData() {
        return bootstrapped && completeRings.isEmpty() && !recovery.isRecovering();
    }
}
