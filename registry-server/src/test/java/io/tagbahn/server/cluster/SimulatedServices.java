// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.semantics.Closure;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.cluster.TokenReplicator;
import io.tagbahn.server.access.cluster.TokenTable;
import io.tagbahn.server.cache.ReadCache;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.table.Tables;
import io.tagbahn.server.namespace.cluster.NamespaceReplicator;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.service.SingleNodeCluster;
import io.tagbahn.server.service.admin.BackupService;
import io.tagbahn.server.service.admin.NamespaceService;
import io.tagbahn.server.service.gateway.Phase;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.gateway.ServiceLimits;
import io.tagbahn.server.service.lookup.DiscoveryService;
import io.tagbahn.server.service.registration.NodeInfo;
import io.tagbahn.server.service.registration.RegistryService;
import java.util.Optional;
import java.util.function.Supplier;

/** The services that a simulated node needs for namespaces. They require no token. */
record SimulatedServices(
        NamespaceReplicator replicator,
        NamespaceService namespaces,
        RegistryService registry,
        DiscoveryService discovery,
        BackupService backup) {

    static SimulatedServices of(
            String id,
            Cluster cluster,
            ReadCache cache,
            Tables tables,
            TokenTable tokens,
            TokenReplicator tokenReplicator,
            Supplier<Closure> closure) {
        ClusterContext context = cluster.context();
        RequestGuard guard = new RequestGuard(
                Access.open(), SingleNodeCluster.data(cluster, () -> cache), closure, id, context.ticker());
        guard.phase(Phase.READY);
        ServiceLimits limits = NodeConfig.defaults().limits().service();
        NodeInfo info = new NodeInfo(
                id, "simulated", context.nowNanos(), context.config().replicas(), Optional::empty);
        NamespaceReplicator replicator = new NamespaceReplicator(cluster, tables, guard.namespaces());
        return new SimulatedServices(
                replicator,
                new NamespaceService(guard, () -> replicator),
                new RegistryService(guard, info, limits),
                new DiscoveryService(guard, limits),
                new BackupService(guard, tokens, () -> tokenReplicator));
    }
}
