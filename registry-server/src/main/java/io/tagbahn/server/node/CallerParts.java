// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.callers.cluster.CallerLogKeeper;
import io.tagbahn.server.callers.cluster.ClusterRecord;
import io.tagbahn.server.callers.report.CallerRecord;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.PeerConnections;
import io.tagbahn.server.edge.consul.ConsulRules;
import io.tagbahn.server.edge.eureka.EurekaRules;
import io.tagbahn.server.edge.peer.CallerLogEdge;
import io.tagbahn.server.edge.peer.PeerClient;
import io.tagbahn.server.namespace.Namespaces;
import io.tagbahn.server.node.disk.CallerLogFile;
import io.tagbahn.server.service.gateway.ForeignApis;
import io.tagbahn.server.service.gateway.RequestGuard;
import java.util.Optional;

/** The parts that keep the record of callers, from the node's start until it has served its last request. */
final class CallerParts implements AutoCloseable {

    private final ThreadScheduler thread = new ThreadScheduler("callers", ThreadScheduler.OnClose.DISCARD);
    private final NodeResources resources;
    private final CallerRecord record;
    private final CallerLogKeeper keeper;
    private volatile Optional<ClusterRecord> cluster = Optional.empty();

    CallerParts(NodeResources resources, RequestGuard guard) {
        this.resources = resources;
        this.record = guard.callers();
        // Rows come from other nodes too, so this node replays those of an API that it does not serve.
        record.configure(
                new ForeignApis(new ConsulRules(resources.config().compat().consulDatacenter()), new EurekaRules())
                        ::view,
                resources.config().monitors());
        this.keeper = new CallerLogKeeper(
                resources.id(),
                record.local(),
                new CallerLogFile(resources.directory()),
                thread,
                resources.sources().ticker());
        keeper.start();
        Namespaces namespaces = guard.namespaces();
        // A node that has not caught up may not know a namespace yet.
        namespaces.onChange(() -> keeper.retain(
                namespace -> namespaces.exists(namespace) || !guard.isServing() || !namespaces.isCurrent()));
    }

    /** Returns the methods that other nodes call. */
    RpcService methods() {
        return CallerLogEdge.serviceOf(
                keeper,
                resources.config().cluster().name(),
                resources.id(),
                resources.sources().ticker());
    }

    void start(ClusterContext context, PeerConnections<PeerClient> connections) {
        ClusterRecord started =
                new ClusterRecord(keeper, record.local(), context, connections.roleUnlessStalled(CallerLogEdge::new));
        cluster = Optional.of(started);
        record.start(started, thread);
        started.start();
    }

    /** See {@link ClusterRecord#handOver}. */
    void handOver() {
        cluster.ifPresent(ClusterRecord::handOver);
    }

    /** Makes {@link #close} save nothing, as in a crash. */
    void abandon() {
        keeper.abandon();
    }

    @Override
    public void close() {
        keeper.close();
        thread.close();
    }
}
