// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.OperatorOverride;

/**
 * The health of an instance, as listings select and count it.
 *
 * @param status the strictest of the instance's own status, its override and its health verdict
 * @param failing whether failed probes keep the instance out of lookups
 */
public record InstanceHealth(ServiceName service, InstanceStatus status, boolean failing, boolean canTakeCalls) {

    // Shared, because each stored record refers to one of them.
    private static final InstanceCounts UP = new InstanceCounts(1, 0, 0, 0);
    private static final InstanceCounts ZERO_WEIGHT = new InstanceCounts(1, 0, 0, 0, 1);
    private static final InstanceCounts FAILING = new InstanceCounts(0, 1, 0, 0);
    private static final InstanceCounts DRAINING = new InstanceCounts(0, 0, 1, 0);
    private static final InstanceCounts OUT_OF_SERVICE = new InstanceCounts(0, 0, 0, 1);

    public static InstanceHealth of(Change.RecordCopy record) {
        return of(record.instance(), record.override(), record.verdict());
    }

    public static InstanceHealth of(InstanceSnapshot stored) {
        return of(stored.instance(), stored.statusOverride(), stored.verdict());
    }

    static InstanceHealth of(Instance instance, OperatorOverride override, HealthVerdict verdict) {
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

    /** Returns false if a selector leaves out every instance that is {@code UP}. */
    public static boolean maySelectUp(InstanceSelector selector) {
        return !selector.failingOnly() && selector.status().orElse(InstanceStatus.UP) == InstanceStatus.UP;
    }

    public boolean isSelectedBy(InstanceSelector selector) {
        return selector.service().map(service::equals).orElse(true)
                && selector.status().map(status::equals).orElse(true)
                && (failing || !selector.failingOnly());
    }

    public InstanceCounts asCounts() {
        return switch (status) {
            case UP -> canTakeCalls ? UP : ZERO_WEIGHT;
            case DRAINING -> DRAINING;
            case OUT_OF_SERVICE -> failing ? FAILING : OUT_OF_SERVICE;
        };
    }
}
