// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import java.util.Optional;
import java.util.Set;

/**
 * Selects the lease events of a namespace that name the service or one of the ids, or all of them if neither is given. A node of an
 * earlier release applies only the namespace.
 *
 * @param ids store keys
 * @param hasFormerRecords whether to add the former records of the ids, as expiries. One whose tags were removed has lease time left.
 */
public record LeaseEventFilter(
        Namespace namespace, Optional<ServiceName> service, Set<InstanceId> ids, boolean hasFormerRecords) {

    /** A reader that needs more ids than this selects all events. */
    public static final int IDS_MAX = 1_000;

    public LeaseEventFilter(Namespace namespace, Optional<ServiceName> service, Set<InstanceId> ids) {
        this(namespace, service, ids, false);
    }

    public static LeaseEventFilter formerRecords(Namespace namespace, Set<InstanceId> ids) {
        return new LeaseEventFilter(namespace, Optional.empty(), ids, true);
    }

    public static LeaseEventFilter all(Namespace namespace) {
        return new LeaseEventFilter(namespace, Optional.empty(), Set.of());
    }

    public boolean selects(LeaseEvent event) {
        if (service.isEmpty()) {
            return ids.isEmpty() || ids.contains(event.id());
        }
        return ids.contains(event.id())
                || (event instanceof LeaseEvent.Expired expired
                        && expired.service().equals(service.get()))
                || (event instanceof LeaseEvent.Deregistered gone
                        && gone.service().equals(service));
    }
}
