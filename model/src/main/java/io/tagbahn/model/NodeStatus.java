// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;
import java.util.List;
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
 * @param voters the sorted ids of the nodes of which a durable change needs a majority, even if they are down; empty if
 *     the node does not report them
 * @param hasMajority whether the node reaches a majority of the voters. A node without one stays ready, but may be cut off from newer
 *     data. Empty if the node does not report it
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
        Optional<String> clusterId,
        List<String> voters,
        Optional<Boolean> hasMajority) {

    public NodeStatus {
        voters = List.copyOf(voters);
    }

    /** Creates a status that does not tell whether the node has a majority. */
    public NodeStatus(
            String id,
            String version,
            boolean ready,
            int replicas,
            long tags,
            long instances,
            String ontologyVersion,
            Duration uptime,
            Optional<String> clusterId,
            List<String> voters) {
        this(
                id,
                version,
                ready,
                replicas,
                tags,
                instances,
                ontologyVersion,
                uptime,
                clusterId,
                voters,
                Optional.empty());
    }

    /** Creates a status without voters. */
    public NodeStatus(
            String id,
            String version,
            boolean ready,
            int replicas,
            long tags,
            long instances,
            String ontologyVersion,
            Duration uptime,
            Optional<String> clusterId) {
        this(id, version, ready, replicas, tags, instances, ontologyVersion, uptime, clusterId, List.of());
    }
}
