// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MemberState;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.cache.ReadCache;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.changes.Retention;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.InMemoryVoterStore;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.PeerConnections;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.inference.InferenceEngine;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.ontology.OntologyFiles;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.ring.RingMember;
import io.tagbahn.server.service.gateway.NodeData;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** A single-node cluster whose scheduler does nothing by default. */
public final class SingleNodeCluster {

    private static final ClusterConfig CONFIG = new ClusterConfig(
            "tests",
            1,
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            1 << 20,
            200,
            Duration.ofMinutes(10),
            Set.of());

    private static final Scheduler NEVER = (delay, task) -> () -> {};

    private SingleNodeCluster() {}

    public static InferenceEngine meaning(LongSupplier ticker) {
        return new InferenceEngine(NodeConfig.defaults().ontologies(), OntologyFiles.inMemory(), 1, 1_000_000, ticker);
    }

    public static Cluster of(LocalStore replica, LongSupplier ticker, InstantSource clock) {
        return of(replica, ticker, clock, NEVER);
    }

    public static Cluster of(LocalStore replica, LongSupplier ticker, InstantSource clock, Scheduler timer) {
        return new Cluster(
                "n",
                CONFIG,
                Membership.alone(new ClusterMember(
                        "n",
                        HostPort.parse("127.0.0.1:1"),
                        HostPort.parse("127.0.0.1:2"),
                        Locality.UNKNOWN,
                        RingMember.WEIGHT_DEFAULT,
                        NodeStage.JOINING,
                        MemberState.ALIVE,
                        1)),
                replica,
                new InMemoryVoterStore(),
                new ChangeLogs(1, Retention.of(1_000, 1 << 20, 1 << 20), ticker),
                new PeerConnections<>(member -> {
                    throw new IllegalStateException("no other node is there: " + member);
                }),
                timer,
                Runnable::run,
                ticker,
                clock,
                new SplittableRandom(1));
    }

    private static OntologyReplicator ontologies(Cluster cluster, InferenceEngine engine) {
        return new OntologyReplicator(engine.repository(), cluster.context(), (id, view) -> Optional.empty());
    }

    /** Returns the data of a node that serves registrations and exact lookups only. */
    public static NodeData data(Cluster cluster, InferenceEngine engine, Supplier<ReadCache> cache) {
        OntologyReplicator ontologies = ontologies(cluster, engine);
        return new NodeData(
                cluster.context().local(),
                () -> cluster,
                cache,
                SingleNodeCluster::absent,
                () -> ontologies,
                SingleNodeCluster::absent,
                SingleNodeCluster::absent,
                (id, view) -> Optional.empty(),
                SingleNodeCluster::absent);
    }

    /** Like {@link #data(Cluster, InferenceEngine, Supplier)}, with an empty read cache. */
    public static NodeData data(Cluster cluster, InferenceEngine engine) {
        return data(cluster, engine, () -> new ReadCache(cluster, TermClosure::empty, 1 << 20));
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // it never returns
    private static <T> T absent() {
        throw new IllegalStateException("this test's node does not have the feature");
    }
}
