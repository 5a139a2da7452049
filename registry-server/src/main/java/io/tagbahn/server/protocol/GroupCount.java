// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceCounts;

/**
 * The instances of an {@link InstanceGroup}.
 *
 * @param ageMillis the time since the latest renewal of one of their leases; defined only for the copies of an import
 */
public record GroupCount(InstanceCounts counts, long ageMillis) {

    public GroupCount plus(GroupCount other) {
        return new GroupCount(counts.plus(other.counts), Math.min(ageMillis, other.ageMillis));
    }
}
