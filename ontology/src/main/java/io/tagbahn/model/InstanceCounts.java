// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;

/**
 * Numbers of instances by health. Each instance is in exactly one of them.
 *
 * @param up instances that lookups return
 * @param failing instances that a failing health check keeps out of lookups
 * @param draining instances with the status {@code DRAINING}
 * @param outOfService all others, including those that wait for their first health check
 */
public record InstanceCounts(int up, int failing, int draining, int outOfService) {

    public static final InstanceCounts NONE = new InstanceCounts(0, 0, 0, 0);

    public InstanceCounts {
        if (up < 0 || failing < 0 || draining < 0 || outOfService < 0) {
            throw new InvalidArgument(
                    "counts", "must not be negative, got " + List.of(up, failing, draining, outOfService));
        }
    }

    public int total() {
        return up + failing + draining + outOfService;
    }

    public InstanceCounts plus(InstanceCounts other) {
        return new InstanceCounts(
                up + other.up, failing + other.failing, draining + other.draining, outOfService + other.outOfService);
    }
}
