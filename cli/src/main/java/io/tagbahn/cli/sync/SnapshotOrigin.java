// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.model.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Where and when a snapshot was saved. It is a part of the manifest, so a damaged file may lack any field.
 *
 * @param clusterId absent for a standalone node, and for a cluster that has not agreed on an id yet
 */
record SnapshotOrigin(@Nullable String clusterId, @Nullable String nodeId, long savedAtMillis) {

    static SnapshotOrigin of(NodeStatus node, Instant now) {
        return new SnapshotOrigin(node.clusterId().orElse(null), node.id(), now.toEpochMilli());
    }

    /**
     * Returns whether a node certainly belongs to the cluster that was saved. Without ids to compare, that holds only for the
     * same node, if it has been running ever since.
     */
    boolean includes(NodeStatus node, Instant now) {
        if (clusterId != null && node.clusterId().isPresent()) {
            return clusterId.equals(node.clusterId().get());
        }
        Duration age = Duration.between(Instant.ofEpochMilli(savedAtMillis), now);
        return node.id().equals(nodeId) && !age.isNegative() && age.compareTo(node.uptime()) <= 0;
    }
}
