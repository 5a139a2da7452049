// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Predicate;

/** The stored ids of one namespace, which are adjacent in a sorted map. */
final class IdRange {

    /** No id sorts before this one, because ids have no control characters and no leading space. */
    private static final InstanceId LOWEST = new InstanceId("!");

    private final Namespace namespace;
    private final InstanceId lowest;

    IdRange(Namespace namespace) {
        this.namespace = namespace;
        this.lowest = StoreKeys.key(namespace, LOWEST);
    }

    /**
     * Visits the namespace's values in order, and returns false if the visitor has stopped that.
     *
     * @param after a stored id of this namespace
     */
    <V> boolean visit(NavigableMap<InstanceId, V> map, Optional<InstanceId> after, Predicate<V> visitor) {
        for (Map.Entry<InstanceId, V> entry :
                map.tailMap(after.orElse(lowest), after.isEmpty()).entrySet()) {
            if (!StoreKeys.isIn(namespace, entry.getKey().value())) {
                break;
            }
            if (!visitor.test(entry.getValue())) {
                return false;
            }
        }
        return true;
    }
}
