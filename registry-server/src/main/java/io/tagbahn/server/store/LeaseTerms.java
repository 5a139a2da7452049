// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.time.Duration;
import java.util.Optional;

/**
 * Lease durations and retention times.
 *
 * @param leaseDefault the lease of a registration that requests none
 * @param leaseMin shorter leases are raised to this
 * @param leaseMax longer leases are lowered to this; at most 24 days
 * @param tombstone how long the generation of a removed instance is remembered
 * @param operatorStatus how long a status override is retained after its instance was last seen
 * @param selfPreservation when lapsed leases are retained
 * @param checkpoint whether the node keeps a checkpoint of its leases
 * @param startupDelay for how long after a start clients may be unable to reach the node
 */
public record LeaseTerms(
        Duration leaseDefault,
        Duration leaseMin,
        Duration leaseMax,
        Duration tombstone,
        Duration operatorStatus,
        SelfPreservationConfig selfPreservation,
        boolean checkpoint,
        Duration startupDelay) {

    /** The longest possible lease; leases are stored as an {@code int} of milliseconds. */
    public static final Duration LEASE_LIMIT = Duration.ofDays(24);

    public LeaseTerms {
        if (leaseMin.toMillis() < 1
                || leaseMax.compareTo(LEASE_LIMIT) > 0
                || leaseMin.compareTo(leaseMax) > 0
                || leaseDefault.compareTo(leaseMin) < 0
                || leaseDefault.compareTo(leaseMax) > 0) {
            throw new IllegalArgumentException("leases must satisfy 1 ms <= leaseMin <= leaseDefault <= leaseMax <= "
                    + LEASE_LIMIT + ", got leaseMin " + leaseMin + ", leaseDefault " + leaseDefault + ", leaseMax "
                    + leaseMax);
        }
    }

    /** Creates terms without a startup delay. */
    public LeaseTerms(
            Duration leaseDefault,
            Duration leaseMin,
            Duration leaseMax,
            Duration tombstone,
            Duration operatorStatus,
            SelfPreservationConfig selfPreservation,
            boolean checkpoint) {
        this(leaseDefault, leaseMin, leaseMax, tombstone, operatorStatus, selfPreservation, checkpoint, Duration.ZERO);
    }

    /** Creates terms with a checkpoint. */
    public LeaseTerms(
            Duration leaseDefault,
            Duration leaseMin,
            Duration leaseMax,
            Duration tombstone,
            Duration operatorStatus,
            SelfPreservationConfig selfPreservation) {
        this(leaseDefault, leaseMin, leaseMax, tombstone, operatorStatus, selfPreservation, true);
    }

    int clampedMillis(Optional<Duration> requested) {
        Duration lease = requested.orElse(leaseDefault);
        if (lease.compareTo(leaseMin) < 0) {
            lease = leaseMin;
        } else if (lease.compareTo(leaseMax) > 0) {
            lease = leaseMax;
        }
        return (int) lease.toMillis();
    }
}
