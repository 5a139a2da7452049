// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.time.Duration;

/**
 * Thresholds of self-preservation, which pauses expiry when many leases lapse together.
 *
 * @param share the fraction of all leases, from 0 to 1, that may lapse within the window; 1 disables self-preservation
 * @param least the smallest number of lapsed leases that can start a pause
 * @param window the period over which lapsed leases are counted
 * @param hold the longest pause
 */
public record SelfPreservationConfig(double share, int least, Duration window, Duration hold) {

    public SelfPreservationConfig {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException("share must be between 0 and 1, got " + share);
        }
        if (least < 1) {
            throw new IllegalArgumentException("least must be at least 1, got " + least);
        }
        if (window.isNegative() || window.isZero() || hold.isNegative()) {
            throw new IllegalArgumentException(
                    "window must be positive and hold must not be negative, got window " + window + ", hold " + hold);
        }
    }

    /**
     * Returns the defaults: more than 30% and at least 20 leases within one heartbeat interval pause expiry for up to
     * two default leases.
     */
    public static SelfPreservationConfig of(LeaseTerms leases) {
        return new SelfPreservationConfig(
                0.3,
                20,
                SelfPreservation.windowOf(leases.leaseDefault()),
                leases.leaseDefault().multipliedBy(2));
    }

    /** Returns a config that never pauses expiry. */
    public static SelfPreservationConfig off() {
        return new SelfPreservationConfig(1, Integer.MAX_VALUE, Duration.ofSeconds(1), Duration.ZERO);
    }
}
