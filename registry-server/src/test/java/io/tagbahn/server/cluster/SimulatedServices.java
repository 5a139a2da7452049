// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.cluster.TokenTable;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.listing.SharedCatalog;
import io.tagbahn.server.namespace.cluster.NamespaceReplicator;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.admin.AccessService;
import io.tagbahn.server.service.admin.BackupService;
import io.tagbahn.server.service.admin.NamespaceService;
import io.tagbahn.server.service.gateway.NodeData;
import io.tagbahn.server.service.gateway.Phase;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.lookup.CallersService;
import io.tagbahn.server.service.lookup.DiscoveryService;
import io.tagbahn.server.service.lookup.QueryService;
import io.tagbahn.server.service.lookup.RegistrationsService;
import io.tagbahn.server.service.lookup.WatchService;
import io.tagbahn.server.service.ontology.DescriptionService;
import io.tagbahn.server.service.ontology.OntologyService;
import io.tagbahn.server.service.registration.NodeInfo;
import io.tagbahn.server.service.registration.RegistryService;
import io.tagbahn.server.watch.NodeLoad;
import io.tagbahn.server.watch.WatchHub;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;

/** The services of a simulated node. */
record SimulatedServices(NamespaceReplicator replicator, WatchHub hub, SharedCatalog catalog, Services all) {

    /** @param node has all its other parts */
    static SimulatedServices of(SimulatedNode node, Access access, TokenTable tokens, SimulatedCluster settings) {
        Cluster cluster = node.cluster;
        ClusterContext context = cluster.context();
        WatchHub hub = new WatchHub(
                cluster,
                node.inference,
                node.ontologies,
                NodeConfig.defaults().watches(),
                NodeLoad.IDLE,
                context.ticker(),
                node::schedule);
        SharedCatalog catalog = new SharedCatalog(
                cluster.catalog(),
                context.ticker(),
                (delay, task) -> node.schedule(delay.plus(settings.catalogTaskDelay), task),
                settings.catalogBytesMax);
        NodeData data = new NodeData(
                context.local(),
                () -> cluster,
                () -> node.cache,
                () -> node.inference,
                () -> node.ontologies,
                () -> hub,
                () -> catalog,
                (id, view) -> id.equals(node.id) ? Optional.of(hub) : Optional.empty(),
                () -> node.health.orElseThrow());
        RequestGuard guard = new RequestGuard(access, data, node.id, context.ticker(), Duration.ZERO);
        guard.phase(Phase.READY);
        ServiceLimits limits = NodeConfig.defaults().limits().service();
        NodeInfo info =
                new NodeInfo(node.id, "simulated", context.nowNanos(), context.config()::replicas, Optional::empty);
        NamespaceReplicator replicator = new NamespaceReplicator(cluster, node.tables, guard.namespaces());
        SplittableRandom secrets = new SplittableRandom(context.nowNanos() + node.number);
        return new SimulatedServices(
                replicator,
                hub,
                catalog,
                new Services(
                        guard,
                        new RegistryService(guard, info, limits),
                        new DiscoveryService(guard, limits),
                        new RegistrationsService(guard),
                        new BackupService(guard, tokens, () -> node.tokens),
                        new QueryService(guard),
                        new OntologyService(guard, limits),
                        new DescriptionService(guard, limits),
                        new WatchService(guard, limits),
                        new AccessService(guard, tokens, () -> node.tokens, limits, cluster.hybridClock(), secrets),
                        new NamespaceService(guard, () -> replicator),
                        new CallersService(guard, limits)));
    }

    NamespaceService namespaces() {
        return all.namespaces();
    }

    RegistryService registry() {
        return all.registry();
    }

    DiscoveryService discovery() {
        return all.discovery();
    }

    BackupService backup() {
        return all.backup();
    }

    void stop() {
        all().guard().phase(Phase.STOPPING);
    }
}
