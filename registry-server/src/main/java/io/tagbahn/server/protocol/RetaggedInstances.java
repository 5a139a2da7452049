// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The instances that recently left the entries of a read because their tags changed. A request that reads several entries may
 * have missed such an instance under its new tags too.
 *
 * @param atNanos for each store key, when the instance left. In a response, this is relative to the time of the response, and
 *     thus at most 0.
 */
public record RetaggedInstances(Map<InstanceId, Long> atNanos) {

    public static final RetaggedInstances NONE = new RetaggedInstances(Map.of());

    public boolean isEmpty() {
        return atNanos.isEmpty();
    }

    /** Converts the times of a response to the receiver's clock. */
    public RetaggedInstances receivedAt(long nowNanos) {
        if (isEmpty()) {
            return this;
        }
        Map<InstanceId, Long> local = new HashMap<>(atNanos);
        local.replaceAll((id, relativeNanos) -> nowNanos + relativeNanos);
        return new RetaggedInstances(local);
    }

    /** Returns the union, with the later time for an instance that is in both. */
    public RetaggedInstances plus(RetaggedInstances other) {
        if (isEmpty() || other.isEmpty()) {
            return isEmpty() ? other : this;
        }
        Map<InstanceId, Long> both = new HashMap<>(atNanos);
        other.atNanos.forEach((id, nanos) -> both.merge(id, nanos, (one, two) -> one - two > 0 ? one : two));
        return new RetaggedInstances(both);
    }

    /** Returns when one of these instances left. */
    public long nanosOf(InstanceId key) {
        return Objects.requireNonNull(atNanos.get(key));
    }

    /** Returns the keys of the instances that left at or after a time, in order. */
    public List<InstanceId> since(long nanos) {
        return atNanos.entrySet().stream()
                .filter(left -> left.getValue() - nanos >= 0)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
