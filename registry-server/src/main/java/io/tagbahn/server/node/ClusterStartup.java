// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.MemberState;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.edge.TracedCalls;
import io.tagbahn.server.edge.peer.GossipEdge;
import io.tagbahn.server.edge.peer.PeerClient;
import io.tagbahn.server.edge.peer.PeerEdge;
import io.tagbahn.server.health.probe.NettyProber;
import io.tagbahn.server.health.probe.Prober;
import io.tagbahn.server.inference.InferenceEngine;
import io.tagbahn.server.node.disk.DataDirectory;
import io.tagbahn.server.node.disk.MemberFiles;
import io.tagbahn.server.ring.RingMember;
import io.tagbahn.server.trace.Span;
import io.tagbahn.server.trace.Tracing;
import io.tagbahn.server.watch.WatchHub;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a node gets its place among the others: it opens its port for them, finds them, and takes its part of the data.
 *
 * @param advertised where clients reach the node
 * @param tracing absent where nothing is recorded
 * @param probesMax connections of health checks at a time, its own and those that other nodes ask for
 * @param joined is told of each part once it is there
 * @param evicted run where another live node takes over this one's id
 */
record ClusterStartup(
        NodeResources basis,
        HostPort advertised,
        EventLoops loops,
        Optional<Tracing> tracing,
        int probesMax,
        Joined joined,
        Runnable evicted,
        CloseStack opened) {

    private static final Logger log = LoggerFactory.getLogger(ClusterStartup.class);

    private static final String INCARNATION = "incarnation";
    private static final String PEERS = "peers";

    private static final String NO_PART =
            "it wants tokens or listens to more than the loopback, and its port for nodes would be open to all. Give it"
                    + " keys (cluster.keys-dir; 'tagbahn keys init' makes them), or set cluster.plain=true where nobody else"
                    + " reaches its port for nodes";

    /** Calls that may wait for one other node. */
    private static final int PEER_CALLS_MAX = 4_096;

    /**
     * Joins, or begins a cluster of its own.
     *
     * @param joining how the others are found, where not by gossip
     */
    void enter(Optional<Node.Joining> joining, LocalStore replica, InferenceEngine meaning) {
        NodeConfig config = basis.config();
        Node.Sources sources = basis.sources();
        Membership membership = membership(joining);
        ThreadScheduler timer =
                opened.add(new ThreadScheduler("cluster-timer", ThreadScheduler.OnClose.DISCARD, Span::carried));
        RpcClientConfig links = links();
        Cluster cluster = opened.add(new Cluster(
                basis.id(),
                config.cluster(),
                membership,
                replica,
                meaning,
                member -> connect(member, membership, links),
                timer,
                sources.ticker(),
                sources.clock(),
                sources.random()));
        joined.limitedBy(cluster.limit(config.quotas()));
        basis.access().share(cluster);
        if (config.health().on()) {
            cluster.check(
                    config.health().terms().withInFlightMax(probesMax / 2),
                    opened.add(new NettyProber(config.health().targets(advertised.host()), probesMax)));
        } else {
            cluster.check(config.health().terms(), Prober.off());
        }
        joined.to(cluster);
        cluster.start();
        joined.watchedBy(opened.add(new WatchHub(cluster, config.watches(), sources.ticker())));
    }

    // ------------------------------------------------------------ the way to the others

    private RpcClientConfig links() {
        NodeConfig config = basis.config();
        return RpcClientConfig.builder()
                .compact(true)
                .frameBytesMax(config.rpc().limits().frameBytesMax())
                .callsPendingMax(PEER_CALLS_MAX)
                .connectTimeout(config.cluster().peerTimeout())
                .whileDisconnected(RpcClientConfig.WhileDisconnected.FAIL)
                .build();
    }

    private Replica connect(ClusterMember member, Membership membership, RpcClientConfig links) {
        Node.Sources sources = basis.sources();
        HostPort address = member.peerAddress();
        RpcClient client = RpcClient.create(
                loops,
                InetSocketAddress.createUnresolved(address.host().toString(), address.port()),
                links,
                basis.keys().map(held -> held.connecting(Optional.of(member.id()))),
                sources.random());
        return new PeerClient(
                member.id(),
                client,
                basis.config().cluster().name(),
                basis.id(),
                () -> joined.cluster().view().hash(),
                basis.config().cluster().peerTimeout(),
                () -> membership.lost(member.id()),
                sources.ticker());
    }

    // ------------------------------------------------------------ who the others are

    private Membership membership(Optional<Node.Joining> joining) {
        NodeConfig config = basis.config();
        if (joining.isEmpty()
                && !MemberPort.isAllowed(config, basis.access().access().mode())) {
            log.warn("no other node can join this one: {}", NO_PART);
            joined.takesNoPart(NO_PART);
            return Membership.alone(self(advertised));
        }
        RpcService methods = methods();
        if (joining.isPresent()) {
            RpcServer server = opened.add(MemberPort.serve(
                    config, basis.keys(), loops, MemberPort.listen(config).socketAddress(), methods));
            return joining.get().join(self(at(server.address().getPort())));
        }
        DataDirectory directory = basis.directory();
        MemberPort opening = opened.add(MemberPort.open(
                config,
                basis.keys(),
                basis.access().tls(),
                loops,
                methods,
                port -> self(at(port)),
                new MemberFiles(directory.file(INCARNATION), directory.file(PEERS)),
                evicted,
                basis.sources()));
        joined.at(opening);
        opening.awaitJoined();
        return opening.gossip();
    }

    private RpcService methods() {
        RpcService data = PeerEdge.serviceOf(
                () -> joined.cluster().self(),
                basis.config().cluster().name(),
                basis.id(),
                basis.sources().ticker());
        return RpcService.builder()
                .all(tracing.map(spans -> TracedCalls.ofNodes(data, spans)).orElse(data))
                .all(GossipEdge.streams(
                        () -> joined.memberPort().gossip()::accept,
                        basis.sources().ticker()))
                .build();
    }

    private HostPort at(int port) {
        return new HostPort(advertised.host(), port);
    }

    private ClusterMember self(HostPort peerAddress) {
        return new ClusterMember(
                basis.id(),
                advertised,
                peerAddress,
                basis.config().locality(),
                RingMember.WEIGHT_USUAL,
                NodeStage.JOINING,
                MemberState.ALIVE,
                1);
    }
}
