// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.protocol.StatusOverride;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The status overrides of a store. They outlive registrations and, if the node persists them, restarts. */
final class OperatorStatuses {

    private final Map<InstanceId, OperatorStatus> overrides = new HashMap<>();
    /** Tombstones of cleared overrides, oldest first. They keep a delayed older override from being applied. */
    private final Map<InstanceId, Cleared> cleared = new LinkedHashMap<>();

    private final int countMax;
    private final long retentionMillis;
    private long version;
    private long evictions;

    private final long clearedRetentionMillis;

    private record Cleared(long version, long untilEpochMillis) {}

    OperatorStatuses(int countMax, long retentionMillis, long clearedRetentionMillis) {
        this.countMax = countMax;
        this.retentionMillis = retentionMillis;
        this.clearedRetentionMillis = clearedRetentionMillis;
    }

    /** Increases with every change. */
    long version() {
        return version;
    }

    /** Increases whenever overrides or their tombstones are discarded. */
    long evictions() {
        return evictions;
    }

    List<OperatorStatus> snapshot() {
        return List.copyOf(overrides.values());
    }

    /**
     * Loads persisted overrides, all of them even if the limit has been lowered since. Instances that were registered
     * when the overrides were saved count as last seen now.
     */
    void restore(List<OperatorStatus> persisted, long epochMillis) {
        for (OperatorStatus override : persisted) {
            overrides.put(
                    override.id(),
                    override.goneSince(override.goneSinceEpochMillis().orElse(epochMillis)));
        }
        version++;
    }

    boolean contains(InstanceId id) {
        return overrides.containsKey(id);
    }

    InstanceStatus status(InstanceId id) {
        OperatorStatus override = overrides.get(id);
        return override == null ? InstanceStatus.UP : override.status();
    }

    /** Returns the newest override, with status UP if it was cleared. */
    StatusOverride newest(InstanceId id) {
        OperatorStatus override = overrides.get(id);
        if (override != null) {
            return override.toOverride();
        }
        Cleared tombstone = cleared.get(id);
        return tombstone == null ? StatusOverride.NONE : new StatusOverride(InstanceStatus.UP, "", tombstone.version());
    }

    /**
     * Stores an override unless an equal or newer version is known.
     *
     * @return whether it was stored
     * @throws InvalidArgument if the limit on overrides is reached
     */
    boolean set(InstanceId id, StatusOverride override, OptionalLong goneSinceEpochMillis, long epochMillis) {
        if (override.version() <= newest(id).version()) {
            return false;
        }
        if (override.status() == InstanceStatus.UP) {
            if (overrides.remove(id) != null) {
                version++;
            }
            cleared.remove(id);
            cleared.put(id, new Cleared(override.version(), epochMillis + clearedRetentionMillis));
            if (cleared.size() > countMax) {
                cleared.remove(cleared.keySet().iterator().next());
                evictions++;
            }
            return true;
        }
        if (overrides.size() >= countMax && !overrides.containsKey(id)) {
            throw new InvalidArgument(
                    "instanceId",
                    "the limit of " + countMax + " status overrides is reached; set some instances back to UP");
        }
        cleared.remove(id);
        overrides.put(
                id,
                new OperatorStatus(id, override.status(), override.reason(), override.version(), goneSinceEpochMillis));
        version++;
        return true;
    }

    void seen(InstanceId id) {
        OperatorStatus override = overrides.get(id);
        if (override != null && override.goneSinceEpochMillis().isPresent()) {
            overrides.put(id, override.seen());
            version++;
        }
    }

    void gone(InstanceId id, long epochMillis) {
        OperatorStatus override = overrides.get(id);
        if (override != null) {
            overrides.put(id, override.goneSince(epochMillis));
            version++;
        }
    }

    /** Discards expired tombstones, and the overrides of instances that have been absent for the retention time. */
    void forget(long epochMillis) {
        if (cleared.values().removeIf(tombstone -> tombstone.untilEpochMillis() <= epochMillis)) {
            evictions++;
        }
        boolean forgotten = overrides
                .values()
                .removeIf(override -> override.goneSinceEpochMillis().isPresent()
                        && epochMillis - override.goneSinceEpochMillis().getAsLong() > retentionMillis);
        if (forgotten) {
            evictions++;
            version++;
        }
    }
}
