// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Optional;

/**
 * A service name with the numbers of its instances.
 *
 * @param lost present for an hour after the lease of the service's last instance expired
 */
public record ServiceSummary(String name, InstanceCounts counts, Optional<Loss> lost) {

    /** Creates the summary of a service that is not lost. */
    public ServiceSummary(String name, InstanceCounts counts) {
        this(name, counts, Optional.empty());
    }

    /** The health of a service as a whole, worst first. */
    public enum Health {
        /** No instance can take calls. */
        DOWN,
        /** Some instances can take calls, and some fail their health check. */
        FAILING,
        /** Some instances can take calls, and the others are draining, are out of service or have weight 0. */
        PARTIAL,
        /** All instances can take calls. */
        UP
    }

    public Health health() {
        if (counts.callable() == 0) {
            return Health.DOWN;
        }
        if (counts.failing() > 0) {
            return Health.FAILING;
        }
        return counts.callable() < counts.total() ? Health.PARTIAL : Health.UP;
    }
}
