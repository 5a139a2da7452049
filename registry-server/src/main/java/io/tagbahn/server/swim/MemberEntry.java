// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.MemberState;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** This node's state for another member; owned by {@link MemberTable}. */
final class MemberEntry {

    NodeRecord node;
    long incarnation;
    MemberState state;
    long sinceNanos;

    /** Present while the state is SUSPECT. */
    @Nullable
    Suspicion suspicion;

    /** The highest incarnation at which this node considered the member dead; -1 if it never did. */
    long declaredDeadUpTo = -1;

    /** Whether the member is only remembered and no longer appears in the member list. */
    boolean forgotten;

    /** The cluster id in the member's latest message; empty if it has sent none or runs an older release. */
    Optional<ClusterId> clusterId = Optional.empty();

    /** Index in the table's list of live members; -1 if it is not live. */
    int liveIndex = -1;

    /** How many probes in a row the member has acknowledged only on a stream. */
    long streamOnlyAcks;

    final PingLoss pingLoss = new PingLoss();

    MemberEntry(NodeRecord node, long incarnation, MemberState state, long sinceNanos) {
        this.node = node;
        this.incarnation = incarnation;
        this.state = state;
        this.sinceNanos = sinceNanos;
    }

    String id() {
        return node.id();
    }

    HostPort address() {
        return node.gossip();
    }

    boolean live() {
        return state == MemberState.ALIVE || state == MemberState.SUSPECT;
    }

    boolean isStreamOnly() {
        return streamOnlyAcks > 0;
    }

    MemberView view() {
        return new MemberView(node, incarnation, state);
    }

    StateEntry stateEntry() {
        return new StateEntry(node, incarnation, state);
    }

    /** Returns the claim that describes the member's current state. */
    Claim claim(String accuser) {
        return switch (state) {
            case ALIVE, JOINING -> new Claim.Alive(node, incarnation);
            case SUSPECT ->
                new Claim.Suspect(
                        id(), incarnation, accuser, suspicion == null ? Evidence.SILENT : suspicion.evidence());
            case DEAD -> new Claim.Dead(id(), incarnation, accuser);
            case LEFT -> new Claim.Left(id(), incarnation);
        };
    }
}
