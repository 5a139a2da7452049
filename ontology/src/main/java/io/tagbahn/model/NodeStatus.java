// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;
import java.util.Optional;

/**
 * The status that a node reports.
 *
 * @param replicas the cluster's replication factor
 * @param tags number of entries (service names and tags) stored on this node
 * @param instances number of instances stored on this node
 * @param ontologyVersion identifies the set of loaded ontologies
 * @param clusterId the persistent id of the node's cluster; empty until the cluster holds data and its nodes have agreed
 *     on an id, and for callers without the read scope
 */
public record NodeStatus(
        String id,
        String version,
        boolean ready,
        int replicas,
        long tags,
        long instances,
        String ontologyVersion,
        Duration uptime,
        Optional<String> clusterId) {

    /** Creates a status without a cluster id. */
    public NodeStatus(
            String id,
            String version,
            boolean ready,
            int replicas,
            long tags,
            long instances,
            String ontologyVersion,
            Duration uptime) {
        this(id, version, ready, replicas, tags, instances, ontologyVersion, uptime, Optional.empty());
    }
}
