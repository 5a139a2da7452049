// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the lapsed leases that are kept here or on another node, so that their namespaces are marked. Confined to the writer.
 *
 * <p>An instance is also returned by the owners of its tags, and by homes that take a promise as time left. A home therefore
 * announces the leases that it holds. A sample is enough, because a node marks the whole namespace if it stores any of them.
 */
public final class HeldLeases {

    /** The most leases of one namespace in an announcement. */
    static final int SAMPLE_MAX = 256;

    /** Covers several announcements, so that a late one leaves no gap. */
    static final Duration MARK_DURATION = Duration.ofSeconds(2);

    private final Function<InstanceId, @Nullable StoredInstance> instances;
    private final Map<InstanceId, Long> announcedNanos = new HashMap<>();
    private final Map<Namespace, List<InstanceId>> unannounced = new HashMap<>();

    HeldLeases(Function<InstanceId, @Nullable StoredInstance> instances) {
        this.instances = instances;
    }

    /** Adds a lease that this node holds to the next announcement. */
    void add(InstanceId id) {
        List<InstanceId> sample = unannounced.computeIfAbsent(StoreKeys.namespace(id), first -> new ArrayList<>());
        if (sample.size() < SAMPLE_MAX) {
            sample.add(id);
        }
    }

    /** Returns one announcement for each namespace in which leases were added since the last call. */
    List<List<InstanceId>> takeAnnouncements() {
        List<List<InstanceId>> announcements = List.copyOf(unannounced.values());
        unannounced.clear();
        return announcements;
    }

    /** Records an announcement of another node, and returns how many of its instances this node may return although they are dead. */
    public int announced(List<InstanceId> ids, Now now) {
        List<InstanceId> stored =
                ids.stream().filter(id -> mayBeDead(id, now.nanos())).toList();
        stored.forEach(id -> announcedNanos.put(id, now.nanos()));
        return stored.size();
    }

    private boolean mayBeDead(InstanceId id, long nowNanos) {
        StoredInstance stored = instances.apply(id);
        return stored != null && (!stored.hasLease() || LeaseCensus.isSilent(stored, nowNanos));
    }

    /** Returns the namespaces in which another node still holds the lease of an instance that is stored here. */
    Set<Namespace> heldElsewhere(long nowNanos) {
        announcedNanos
                .entrySet()
                .removeIf(held ->
                        nowNanos - held.getValue() > MARK_DURATION.toNanos() || !mayBeDead(held.getKey(), nowNanos));
        return announcedNanos.keySet().stream()
                .map(StoreKeys::namespace)
                .collect(Collectors.toCollection(HashSet::new));
    }
}
