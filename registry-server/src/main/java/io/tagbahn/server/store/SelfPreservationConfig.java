// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

/**
 * Thresholds of self-preservation, which pauses lease expiry when many instances stop sending heartbeats together.
 *
 * @param percent a pause starts when more than this share of a namespace's leases on a node is silent, from 0 to 100
 * @param leasesMin the smallest number of silent leases that starts a pause
 * @param holdLeases how long a lapsed lease is retained at most, as a multiple of its own duration; 0 turns
 *     self-preservation off
 */
public record SelfPreservationConfig(int percent, int leasesMin, int holdLeases) {

    public static final int HOLD_LEASES_MAX = 10;

    public static final SelfPreservationConfig DEFAULT = new SelfPreservationConfig(30, 32, 2);

    public SelfPreservationConfig {
        if (percent < 0 || percent > 100) {
            throw new IllegalArgumentException("percent must be between 0 and 100, got " + percent);
        }
        if (leasesMin < 1) {
            throw new IllegalArgumentException("leasesMin must be at least 1, got " + leasesMin);
        }
        if (holdLeases < 0 || holdLeases > HOLD_LEASES_MAX) {
            throw new IllegalArgumentException(
                    "holdLeases must be between 0 and " + HOLD_LEASES_MAX + ", got " + holdLeases);
        }
    }

    /** Returns a config that never pauses expiry. */
    public static SelfPreservationConfig off() {
        return new SelfPreservationConfig(DEFAULT.percent(), DEFAULT.leasesMin(), 0);
    }
}
