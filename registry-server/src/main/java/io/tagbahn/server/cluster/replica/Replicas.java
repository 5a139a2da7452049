// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import java.util.Map;
import java.util.Optional;

/** The replicas by node id: this node's in-process replica, and a connection to each other member. */
public final class Replicas implements PeerLookup<Replica>, AutoCloseable {

    private final Replica self;
    private final PeerConnections<?> connections;
    private final PeerLookup<Replica> all;

    public Replicas(Replica self, PeerConnections<?> connections) {
        this.self = self;
        this.connections = connections;
        this.all = connections.<Replica>role(connection -> connection).withLocal(self);
    }

    public Replica self() {
        return self;
    }

    @Override
    public Optional<Replica> get(String id, ClusterView view) {
        return all.get(id, view);
    }

    /** Closes the connections to nodes that have left, moved or restarted. */
    public void keepOnly(Map<String, ClusterMember> members) {
        connections.keepOnly(members);
    }

    @Override
    public void close() {
        connections.close();
    }
}
