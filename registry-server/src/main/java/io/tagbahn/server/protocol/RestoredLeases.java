// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * The leases that come from a checkpoint, and that no heartbeat has confirmed. Their instances may have deregistered.
 *
 * @param ids the store keys of the instances
 * @param unlisted the namespaces in which any instance may have such a lease, because their ids are too many or unknown
 * @param namespaces all namespaces that have such leases
 */
public record RestoredLeases(Set<InstanceId> ids, Set<Namespace> unlisted, Set<Namespace> namespaces) {

    /** The most ids that one node lists. */
    public static final int IDS_MAX = 1_000;

    public static final RestoredLeases NONE = of(Set.of(), Set.of());

    public RestoredLeases {
        ids = Set.copyOf(ids);
        unlisted = Set.copyOf(unlisted);
        namespaces = Set.copyOf(namespaces);
    }

    /** @param ids for each of the namespaces, either all of its ids or none */
    public static RestoredLeases of(Set<Namespace> namespaces, Set<InstanceId> ids) {
        Set<Namespace> unlisted = new HashSet<>(namespaces);
        ids.forEach(id -> unlisted.remove(StoreKeys.namespace(id)));
        return new RestoredLeases(ids, unlisted, namespaces);
    }

    public static RestoredLeases union(Collection<RestoredLeases> parts) {
        Set<InstanceId> ids = new HashSet<>();
        Set<Namespace> unlisted = new HashSet<>();
        Set<Namespace> namespaces = new HashSet<>();
        for (RestoredLeases part : parts) {
            ids.addAll(part.ids);
            unlisted.addAll(part.unlisted);
            namespaces.addAll(part.namespaces);
        }
        ids.removeIf(id -> unlisted.contains(StoreKeys.namespace(id)));
        return new RestoredLeases(ids, unlisted, namespaces);
    }

    public boolean isEmpty() {
        return namespaces.isEmpty();
    }

    /** Returns true if the instance with this store key may have such a lease. */
    public boolean includes(InstanceId id) {
        return ids.contains(id) || (!unlisted.isEmpty() && unlisted.contains(StoreKeys.namespace(id)));
    }
}
