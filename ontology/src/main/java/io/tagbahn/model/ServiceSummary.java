// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** A service name with the numbers of its instances. */
public record ServiceSummary(String name, InstanceCounts counts) {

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
