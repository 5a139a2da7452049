// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.Collections;
import java.util.Map;
import java.util.OptionalInt;

/**
 * One node's instance counts over a range of buckets. A group may appear on several pages.
 *
 * @param groups is not copied, and must not change afterwards
 * @param nextBucket the first bucket of the next page; empty on the last
 */
public record CountPage(ReplicaStatus node, Map<InstanceGroup, GroupCount> groups, OptionalInt nextBucket) {

    public CountPage {
        groups = Collections.unmodifiableMap(groups);
    }
}
