// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.protocol.RestoredLeases;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the restored leases, and publishes snapshots of them for readers. A snapshot includes a lease at once, and drops it
 * only after the write that has confirmed or removed it. Only the store's writer changes the leases of this node; the other
 * methods are thread-safe.
 */
public final class RestoredIndex {

    private final Map<Namespace, Set<InstanceId>> byNamespace = new ConcurrentHashMap<>();
    private boolean changed;
    private volatile RestoredLeases own = RestoredLeases.NONE;
    private volatile RestoredLeases elsewhere = RestoredLeases.NONE;
    private volatile RestoredLeases all = RestoredLeases.NONE;

    RestoredIndex() {}

    void set(InstanceId id, boolean isRestored) {
        Namespace namespace = StoreKeys.namespace(id);
        changed = true;
        if (!isRestored) {
            byNamespace.computeIfPresent(namespace, (same, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids);
            return;
        }
        byNamespace.computeIfAbsent(namespace, first -> new HashSet<>()).add(id);
        if (!own.includes(id)) {
            // The whole namespace stands for the lease until the next tick, because a replay adds very many.
            publish(RestoredLeases.union(List.of(own, RestoredLeases.of(Set.of(namespace), Set.of()))));
        }
    }

    /** Lists the smallest namespaces first, so that a large one cannot crowd them out. */
    void tick() {
        if (!changed) {
            return;
        }
        changed = false;
        Set<InstanceId> listed = new HashSet<>();
        for (Set<InstanceId> ids : byNamespace.values().stream()
                .sorted(Comparator.comparingInt(Set::size))
                .toList()) {
            if (listed.size() + ids.size() <= RestoredLeases.IDS_MAX) {
                listed.addAll(ids);
            }
        }
        publish(RestoredLeases.of(byNamespace.keySet(), listed));
    }

    private synchronized void publish(RestoredLeases leases) {
        own = leases;
        all = RestoredLeases.union(List.of(leases, elsewhere));
    }

    /** Sets the restored leases of the other nodes. This node may have their postings. */
    public synchronized void elsewhere(RestoredLeases leases) {
        elsewhere = leases;
        publish(own);
    }

    Set<Namespace> namespaces() {
        return byNamespace.keySet();
    }

    /** Returns the restored leases of which this node is a home. */
    public RestoredLeases own() {
        return own;
    }

    /** Returns the restored leases of all nodes. */
    public RestoredLeases all() {
        return all;
    }
}
