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
        /** No instance is up. */
        DOWN,
        /** Some instances are up, and some fail their health check. */
        FAILING,
        /** Some instances are up, and the others are draining or out of service. */
        PARTIAL,
        /** All instances are up. */
        UP
    }

    public Health health() {
        if (counts.up() == 0) {
            return Health.DOWN;
        }
        if (counts.failing() > 0) {
            return Health.FAILING;
        }
        return counts.up() < counts.total() ? Health.PARTIAL : Health.UP;
    }
}
