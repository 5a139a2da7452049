// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.NamedChecks;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Tracks the instances that have a health check and whose home is this node. */
final class CheckedInstances {

    private final Map<InstanceId, CheckedInstance> instances = new LinkedHashMap<>();
    private long version;

    /** Updates the set; call after any change that may affect the instance's health check. */
    void update(StoredInstance stored) {
        // The results of named checks that no longer exist must be cleared, too.
        boolean checked = stored.instance().check().isPresent()
                || NamedChecks.areDeclaredBy(stored.instance())
                || !stored.verdict().checks().isEmpty();
        if (stored.isHome() && checked) {
            CheckedInstance now = new CheckedInstance(stored.instance(), stored.verdict());
            if (!now.equals(instances.put(stored.id(), now))) {
                version++;
            }
        } else if (instances.remove(stored.id()) != null) {
            version++;
        }
    }

    /** Increases with every change. */
    long version() {
        return version;
    }

    List<CheckedInstance> snapshot() {
        return List.copyOf(instances.values());
    }
}
