// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.store.InstanceSnapshot;

/**
 * The health of an instance, as listings select and count it.
 *
 * @param status the strictest of the instance's own status, its override and its health verdict
 * @param failing whether failed probes keep the instance out of lookups
 */
record InstanceHealth(ServiceName service, InstanceStatus status, boolean failing, boolean canTakeCalls) {

    static InstanceHealth of(Change.RecordCopy record) {
        return of(record.instance(), record.override(), record.verdict());
    }

    static InstanceHealth of(InstanceSnapshot stored) {
        return of(stored.instance(), stored.statusOverride(), stored.verdict());
    }

    private static InstanceHealth of(Instance instance, OperatorOverride override, HealthVerdict verdict) {
        InstanceStatus status = verdict.failing()
                ? InstanceStatus.OUT_OF_SERVICE
                : instance.status().stricter(override.status());
        return new InstanceHealth(
                instance.serviceName(),
                status,
                verdict.isConfirmedFailure(),
                status == InstanceStatus.UP
                        && override.weight().applyTo(instance).canTakeCalls());
    }

    boolean isSelectedBy(InstanceSelector selector) {
        return selector.service().map(service::equals).orElse(true)
                && selector.status().map(status::equals).orElse(true)
                && (failing || !selector.failingOnly());
    }

    InstanceCounts asCounts() {
        return switch (status) {
            case UP -> new InstanceCounts(1, 0, 0, 0, canTakeCalls ? 0 : 1);
            case DRAINING -> new InstanceCounts(0, 0, 1, 0);
            case OUT_OF_SERVICE -> failing ? new InstanceCounts(0, 1, 0, 0) : new InstanceCounts(0, 0, 0, 1);
        };
    }
}
