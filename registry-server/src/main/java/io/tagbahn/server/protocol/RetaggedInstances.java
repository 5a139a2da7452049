// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The instances that recently left the entries of a read because their tags changed. A request that reads several entries may
 * have missed such an instance under its new tags too.
 *
 * @param drops by store key
 * @param unlisted the latest drop in the namespace that the node had no room to remember
 */
public record RetaggedInstances(Map<InstanceId, Drop> drops, Optional<Drop> unlisted) {

    public static final RetaggedInstances NONE = new RetaggedInstances(Map.of(), Optional.empty());

    /**
     * When an instance dropped a tag.
     *
     * @param nanos in a response, relative to the time of the response, and thus at most 0
     * @param generation the last one that had the tag; {@link #UNKNOWN} if an earlier release reports the drop
     * @param write the number of the write in this node's store; {@link #UNKNOWN} if another node reports the drop
     */
    public record Drop(long nanos, long generation, long write) {

        public static final long UNKNOWN = Long.MAX_VALUE;

        public Drop at(long otherNanos) {
            return new Drop(otherNanos, generation, write);
        }

        public Drop latest(Drop other) {
            return new Drop(
                    nanos - other.nanos > 0 ? nanos : other.nanos,
                    Math.max(generation, other.generation),
                    Math.max(write, other.write));
        }
    }

    public boolean isEmpty() {
        return drops.isEmpty() && unlisted.isEmpty();
    }

    /** Converts the times of a response to the receiver's clock. */
    public RetaggedInstances receivedAt(long nowNanos) {
        if (isEmpty()) {
            return this;
        }
        Map<InstanceId, Drop> local = new HashMap<>(drops);
        local.replaceAll((id, drop) -> drop.at(nowNanos + drop.nanos));
        return new RetaggedInstances(local, unlisted.map(drop -> drop.at(nowNanos + drop.nanos)));
    }

    /** Returns the union, with the later drop for an instance that is in both. */
    public RetaggedInstances plus(RetaggedInstances other) {
        if (isEmpty() || other.isEmpty()) {
            return isEmpty() ? other : this;
        }
        Map<InstanceId, Drop> both = new HashMap<>(drops);
        other.drops.forEach((id, drop) -> both.merge(id, drop, Drop::latest));
        return new RetaggedInstances(
                both,
                unlisted.map(drop -> drop.latest(other.unlisted.orElse(drop))).or(other::unlisted));
    }
}
