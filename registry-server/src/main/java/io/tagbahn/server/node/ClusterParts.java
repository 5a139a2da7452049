// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.server.admission.cluster.Quotas;
import io.tagbahn.server.cache.ReadCache;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.edge.peer.LocalPeers;
import io.tagbahn.server.health.cluster.HealthChecker;
import io.tagbahn.server.inference.ClusterInference;
import io.tagbahn.server.listing.SharedCatalog;
import io.tagbahn.server.namespace.cluster.NamespaceReplicator;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.watch.WatchHub;
import io.tagbahn.server.watch.WatchPeer;

/**
 * The cluster and the features built on it. They exist together, from the moment the node has joined.
 *
 * @param watchPeers all nodes, this one included
 * @param localPeers the same parts, as the roles that other nodes call
 */
record ClusterParts(
        Cluster cluster,
        ReadCache cache,
        ClusterInference inference,
        OntologyReplicator ontologies,
        Quotas quotas,
        HealthChecker health,
        WatchHub watches,
        SharedCatalog catalog,
        PeerLookup<WatchPeer> watchPeers,
        NamespaceReplicator namespaces,
        LocalPeers localPeers) {}
