// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.MemberState;
import java.util.List;
import java.util.Optional;

/** An action that the driver of a {@link SwimMachine} must execute. Effects must be executed in order. */
// Ownership of the arrays passes to the driver. They are never modified, and effects are never compared.
@SuppressWarnings("ArrayRecordComponent")
public sealed interface Effect {

    /** Send a datagram, best effort. */
    record Send(HostPort to, byte[] datagram) implements Effect {}

    /**
     * Open a stream and send one message. Report the reply to {@link SwimMachine#answered}, or a failure (once) to
     * {@link SwimMachine#failed}.
     */
    record OpenStream(long stream, HostPort to, byte[] message) implements Effect {}

    /** Send a final message on a stream that has replied, then close it. No reply is expected. */
    record PushStream(long stream, byte[] message) implements Effect {}

    /** Close a stream that has finished or timed out. */
    record CloseStream(long stream) implements Effect {}

    /** Reply to the message passed to {@link SwimMachine#accept}, on the same stream. */
    record Reply(byte[] message) implements Effect {}

    /** Resolve the seeds to gossip addresses and report them to {@link SwimMachine#seedsResolved}. */
    record ResolveSeeds(List<String> seeds) implements Effect {}

    /** Persist this incarnation before executing any later effect. A restart must begin above it. */
    record PersistIncarnation(long incarnation) implements Effect {}

    /**
     * Persist these member addresses, replacing earlier ones. After a restart they are contacted along with the seeds.
     */
    record PersistPeers(List<HostPort> peers) implements Effect {}

    /** Persist the cluster id, replacing an earlier one. A restart must begin with it. */
    record PersistClusterId(ClusterId id) implements Effect {}

    /**
     * A member changed.
     *
     * @param before its previous state; empty for a new member
     * @param restarted whether a new process with the same id replaced the known one
     */
    record Changed(Optional<MemberState> before, MemberView after, boolean restarted) implements Effect {}

    /** A dead or departed member was removed from the member list. */
    record Forgotten(String id) implements Effect {}

    /**
     * This node has joined a cluster.
     *
     * @param alone true if it reached no other node and started a new cluster
     */
    record Joined(boolean alone) implements Effect {}

    /** This node cannot join because of a mistake in its own settings, and should exit. */
    record JoinFailed(String reason) implements Effect {}

    /** Other members declared this node dead and excluded it for a time. This node refutes the claim. */
    record TakenForDead() implements Effect {}

    /** This node's leave has been gossiped; the sockets may be closed. */
    record LeaveSpread() implements Effect {}

    /**
     * A live member at another address has this node's id.
     *
     * @param steppedDown true if this node has stopped participating; otherwise it keeps trying to join, which succeeds
     *     once the holder is gone
     */
    record IdentityTaken(HostPort holder, boolean steppedDown) implements Effect {}
}
