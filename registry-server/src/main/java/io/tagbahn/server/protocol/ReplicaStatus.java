// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;
import java.util.OptionalLong;

/**
 * The status that a node attaches to every response.
 *
 * @param ring hash of its pending ring
 * @param bootstrapped whether it is bootstrapped for that ring
 * @param selfPreserving whether self-preservation is pausing lease expiry in the namespace that was read, or in any
 *     namespace if the call has none
 * @param completeRings hashes of the rings for which it has complete data, which may include previous ones
 * @param layout hash of its pending and its current ring; nodes of earlier releases do not send it
 */
public record ReplicaStatus(
        long ring, boolean bootstrapped, boolean selfPreserving, List<Long> completeRings, OptionalLong layout) {

    public ReplicaStatus {
        completeRings = List.copyOf(completeRings);
    }

    public ReplicaStatus(long ring, boolean bootstrapped, boolean selfPreserving, List<Long> completeRings) {
        this(ring, bootstrapped, selfPreserving, completeRings, OptionalLong.empty());
    }

    public ReplicaStatus withSelfPreserving(boolean paused) {
        return new ReplicaStatus(ring, bootstrapped, paused, completeRings, layout);
    }

    /** Returns true if the node copied all it could and is still incomplete, because too many nodes were lost. */
    public boolean hasLostData() {
        return bootstrapped && completeRings.isEmpty();
    }
}
