// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The connections to the other members: one per node, opened on first use and shared by all roles. Thread-safe.
 *
 * @param <C> the connection type, from which {@link #role} selects a role
 */
public final class PeerConnections<C extends RemoteReplica> implements AutoCloseable {

    private final Function<ClusterMember, C> connect;
    private final Map<String, Connected<C>> byId = new ConcurrentHashMap<>();

    private record Connected<C>(ClusterMember member, C connection) {}

    /** @param connect creates a connection without blocking; it dials on the first call */
    public PeerConnections(Function<ClusterMember, C> connect) {
        this.connect = connect;
    }

    /** Returns a lookup of one role of the other nodes. It does not resolve this node's own id. */
    public <P> PeerLookup<P> role(Function<? super C, ? extends P> role) {
        return (id, view) -> get(id, view).map(role);
    }

    /** Like {@link #role}, but treats stalled nodes as absent. */
    public <P> PeerLookup<P> roleUnlessStalled(Function<? super C, ? extends P> role) {
        return (id, view) ->
                get(id, view).filter(connection -> !connection.isStalled()).map(role);
    }

    private Optional<C> get(String id, ClusterView view) {
        ClusterMember member = view.reachable().get(id);
        if (member == null || id.equals(view.self())) {
            return Optional.empty();
        }
        return Optional.of(to(member));
    }

    /** Returns the connection to another member, even one that is not on the ring. */
    public C to(ClusterMember member) {
        return byId.computeIfAbsent(member.id(), _ -> new Connected<>(member, connect.apply(member)))
                .connection();
    }

    /**
     * Closes the connections to nodes that have left, moved or restarted. A restarted node gets a new connection, and so no
     * longer counts as stalled.
     */
    void keepOnly(Map<String, ClusterMember> members) {
        byId.values().removeIf(connected -> {
            ClusterMember member = members.get(connected.member().id());
            boolean gone = member == null
                    || !member.peerAddress().equals(connected.member().peerAddress())
                    || (member.stage() == NodeStage.JOINING
                            && connected.member().stage() != NodeStage.JOINING);
            if (gone) {
                connected.connection().close();
            }
            return gone;
        });
        // A connection may have been opened while its node was joining. The next restart must still show as a change.
        byId.replaceAll((id, connected) ->
                new Connected<>(members.getOrDefault(id, connected.member()), connected.connection()));
    }

    @Override
    public void close() {
        byId.values().forEach(connected -> connected.connection().close());
        byId.clear();
    }
}
