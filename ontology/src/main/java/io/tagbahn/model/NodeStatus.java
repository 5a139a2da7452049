// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;

/**
 * The status that a node reports.
 *
 * @param replicas the cluster's replication factor
 * @param tags number of entries (service names and tags) stored on this node
 * @param instances number of instances stored on this node
 * @param ontologyVersion identifies the set of loaded ontologies
 */
public record NodeStatus(
        String id,
        String version,
        boolean ready,
        int replicas,
        long tags,
        long instances,
        String ontologyVersion,
        Duration uptime) {}
