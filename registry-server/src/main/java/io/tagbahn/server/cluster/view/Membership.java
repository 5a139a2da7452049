// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.view;

import java.util.List;

/**
 * The member list, as this node knows it.
 *
 * <p>It exists only once the node has found its cluster or knows that it is the first, because a node that sees only
 * itself serves all keys.
 */
public interface Membership extends AutoCloseable {

    /** Returns a snapshot of all members, including this node. */
    List<ClusterMember> members();

    /** Adds a listener that runs after each change, on any thread. It must not block. */
    void onChange(Runnable listener);

    /**
     * Adds a listener that runs when this node learns that others had declared it dead, so that it may have missed
     * writes. It runs on any thread and must not block.
     */
    default void onDeclaredDead(Runnable listener) {
        // A static member list declares nobody dead.
    }

    /** Announces this node's stage to the others. {@link #members()} reflects it from then on. */
    void announce(NodeStage stage);

    /** Announces the number of replicas that this node uses. {@link #members()} reflects it from then on. */
    void announce(ReplicaPlan plan);

    /** Announces the state of this node's connections. {@link #members()} reflects it a moment later. */
    default void announce(LinkReport report) {
        // A static member list carries no reports.
    }

    /** Reports a failed or lost connection to a member, so that the failure detector can probe it at once. */
    default void lost(String id) {
        // A static member list has no failure detector.
    }

    /** Exchanges member lists with a member that keeps seeing other rings, because gossip has missed one of the two. */
    default void synchronize(String id) {
        // A static member list is the same everywhere.
    }

    /** Announces that this node has left. */
    @Override
    void close();

    /** Returns the membership of a standalone node. */
    static Membership alone(ClusterMember self) {
        return new Membership() {
            @Override
            public List<ClusterMember> members() {
                return List.of(self.withStage(NodeStage.READY));
            }

            @Override
            public void onChange(Runnable listener) {
                // The list never changes.
            }

            @Override
            public void announce(NodeStage stage) {
                // There are no other members.
            }

            @Override
            public void announce(ReplicaPlan plan) {
                // There are no other members.
            }

            @Override
            public void close() {
                // There are no other members.
            }
        };
    }
}
