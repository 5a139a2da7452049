// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** The status of an instance. Lookups return only instances that are {@code UP}. Later constants are stricter. */
public enum InstanceStatus {
    UP,
    /** Finishing its current work and accepting no new calls. */
    DRAINING,
    /** Taken out of service, regardless of heartbeats. */
    OUT_OF_SERVICE;

    /** Returns the stricter of this status and the other. */
    public InstanceStatus stricter(InstanceStatus other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
