// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.util.Optional;

/** This node's own record, incarnation, cluster id and membership phase. */
final class LocalMember {

    enum Phase {
        /** Searching for the cluster. */
        JOINING,
        MEMBER,
        /** Gossiping its leave; still responds. */
        LEAVING,
        /** No longer participates. */
        STOPPED
    }

    private NodeRecord node;
    private long incarnation;
    private ClusterStamp stamp;
    private Phase phase = Phase.JOINING;

    LocalMember(NodeRecord node, long incarnation, Optional<ClusterId> persisted) {
        Validation.range("incarnation", incarnation, 0, CodecLimits.INCARNATION_MAX);
        this.node = node;
        this.incarnation = incarnation;
        // The run is a fresh random number, which is all that a proposal needs to be.
        this.stamp = new ClusterStamp(
                persisted.orElse(new ClusterId(node.run())),
                persisted.isPresent() ? ClusterStamp.Stage.ESTABLISHED : ClusterStamp.Stage.PROPOSED,
                true);
    }

    /** Returns the stamp for messages to members. */
    ClusterStamp stamp() {
        return stamp;
    }

    void stamp(ClusterId id, ClusterStamp.Stage stage) {
        stamp = new ClusterStamp(id, stage, true);
    }

    String id() {
        return node.id();
    }

    NodeRecord node() {
        return node;
    }

    long incarnation() {
        return incarnation;
    }

    Phase phase() {
        return phase;
    }

    void enter(Phase next) {
        phase = next;
    }

    boolean joining() {
        return phase == Phase.JOINING;
    }

    /** Returns whether this node is joining or has joined. */
    boolean isActive() {
        return phase == Phase.JOINING || phase == Phase.MEMBER;
    }

    void describe(NodeRecord other) {
        node = other;
    }

    /** Raises the incarnation above one that others know. Returns false if that is already the maximum. */
    boolean raiseAbove(long known) {
        if (known >= CodecLimits.INCARNATION_MAX) {
            return false;
        }
        incarnation = Math.max(incarnation, known) + 1;
        return true;
    }

    Claim.Alive claim() {
        return new Claim.Alive(node, incarnation);
    }
}
