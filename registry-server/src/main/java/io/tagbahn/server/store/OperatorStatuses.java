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

    private final Map<InstanceId, OperatorStatus> words = new HashMap<>();
    /** Tombstones of cleared overrides, oldest first. They keep a delayed older override from being applied. */
    private final Map<InstanceId, TakenBack> takenBack = new LinkedHashMap<>();

    private final int countMax;
    private final long keptMillis;
    private long version;
    private long lapses;

    private final long takenBackMillis;

    private record TakenBack(long version, long untilEpochMillis) {}

    OperatorStatuses(int countMax, long keptMillis, long takenBackMillis) {
        this.countMax = countMax;
        this.keptMillis = keptMillis;
        this.takenBackMillis = takenBackMillis;
    }

    /** Increases with every change. */
    long version() {
        return version;
    }

    /** Increases whenever overrides or their tombstones are discarded. */
    long lapses() {
        return lapses;
    }

    List<OperatorStatus> snapshot() {
        return List.copyOf(words.values());
    }

    /**
     * Loads persisted overrides, all of them even if the limit has been lowered since. Instances that were registered
     * when the overrides were saved count as last seen now.
     */
    void restore(List<OperatorStatus> kept, long epochMillis) {
        for (OperatorStatus word : kept) {
            words.put(word.id(), word.goneSince(word.goneSinceEpochMillis().orElse(epochMillis)));
        }
        version++;
    }

    boolean contains(InstanceId id) {
        return words.containsKey(id);
    }

    InstanceStatus status(InstanceId id) {
        OperatorStatus word = words.get(id);
        return word == null ? InstanceStatus.UP : word.status();
    }

    /** Returns the newest override, with status UP if it was cleared. */
    StatusOverride word(InstanceId id) {
        OperatorStatus word = words.get(id);
        if (word != null) {
            return word.word();
        }
        TakenBack back = takenBack.get(id);
        return back == null ? StatusOverride.NONE : new StatusOverride(InstanceStatus.UP, "", back.version());
    }

    /**
     * Stores an override unless an equal or newer version is known.
     *
     * @return whether it was stored
     * @throws InvalidArgument if the limit on overrides is reached
     */
    boolean set(InstanceId id, StatusOverride word, OptionalLong goneSinceEpochMillis, long epochMillis) {
        if (word.version() <= word(id).version()) {
            return false;
        }
        if (word.status() == InstanceStatus.UP) {
            if (words.remove(id) != null) {
                version++;
            }
            takenBack.remove(id);
            takenBack.put(id, new TakenBack(word.version(), epochMillis + takenBackMillis));
            if (takenBack.size() > countMax) {
                takenBack.remove(takenBack.keySet().iterator().next());
                lapses++;
            }
            return true;
        }
        if (words.size() >= countMax && !words.containsKey(id)) {
            throw new InvalidArgument(
                    "instanceId",
                    "the limit of " + countMax + " status overrides is reached; set some instances back to UP");
        }
        takenBack.remove(id);
        words.put(id, new OperatorStatus(id, word.status(), word.reason(), word.version(), goneSinceEpochMillis));
        version++;
        return true;
    }

    void seen(InstanceId id) {
        OperatorStatus word = words.get(id);
        if (word != null && word.goneSinceEpochMillis().isPresent()) {
            words.put(id, word.seen());
            version++;
        }
    }

    void gone(InstanceId id, long epochMillis) {
        OperatorStatus word = words.get(id);
        if (word != null) {
            words.put(id, word.goneSince(epochMillis));
            version++;
        }
    }

    /** Discards expired tombstones, and the overrides of instances that have been absent for the retention time. */
    void forget(long epochMillis) {
        if (takenBack.values().removeIf(back -> back.untilEpochMillis() <= epochMillis)) {
            lapses++;
        }
        boolean forgotten = words.values()
                .removeIf(word -> word.goneSinceEpochMillis().isPresent()
                        && epochMillis - word.goneSinceEpochMillis().getAsLong() > keptMillis);
        if (forgotten) {
            lapses++;
            version++;
        }
    }
}
