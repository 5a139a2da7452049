// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;

/**
 * Numbers of instances by health. Each instance is in exactly one of the first four.
 *
 * @param up instances that lookups return
 * @param failing instances that a failing health check keeps out of lookups
 * @param draining instances with the status {@code DRAINING}
 * @param outOfService all others, including those that wait for their first health check
 * @param zeroWeight those of the instances that are up which have weight 0, and so get no calls
 */
public record InstanceCounts(int up, int failing, int draining, int outOfService, int zeroWeight) {

    public static final InstanceCounts NONE = new InstanceCounts(0, 0, 0, 0);

    public InstanceCounts {
        if (up < 0 || failing < 0 || draining < 0 || outOfService < 0) {
            throw new InvalidArgument(
                    "counts", "must not be negative, got " + List.of(up, failing, draining, outOfService));
        }
        if (zeroWeight < 0 || zeroWeight > up) {
            throw new InvalidArgument("counts.zeroWeight", "must be between 0 and " + up + ", got " + zeroWeight);
        }
    }

    /** Creates counts in which every instance that is up can take calls. */
    public InstanceCounts(int up, int failing, int draining, int outOfService) {
        this(up, failing, draining, outOfService, 0);
    }

    /** Returns the number of instances that {@linkplain Instance#canTakeCalls can take calls}. */
    public int callable() {
        return up - zeroWeight;
    }

    public int total() {
        return up + failing + draining + outOfService;
    }

    public InstanceCounts plus(InstanceCounts other) {
        return new InstanceCounts(
                up + other.up,
                failing + other.failing,
                draining + other.draining,
                outOfService + other.outOfService,
                zeroWeight + other.zeroWeight);
    }
}
