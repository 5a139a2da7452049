// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.util.List;
import java.util.OptionalLong;

/**
 * A message on a stream. A push-pull consists of a {@link Request}, its reply and, after a {@link FullState}, possibly a
 * {@link Push}; each side states whether it is still joining. Stream pings and death verifications are one request and
 * one reply.
 */
sealed interface StreamMessage {

    /** Returns the name of the sender's cluster. */
    String cluster();

    /**
     * Starts a push-pull.
     *
     * @param digest hash of the sender's live members; if it equals the receiver's, there is nothing to exchange
     */
    record Request(String cluster, Claim.Alive self, boolean joining, long digest) implements StreamMessage {}

    /** Both sides know the same live members. */
    record Same(String cluster, Claim.Alive self, boolean joining) implements StreamMessage {}

    /** The replier's full member list. */
    record FullState(String cluster, Claim.Alive self, boolean joining, List<StateEntry> entries)
            implements StreamMessage {
        public FullState {
            entries = List.copyOf(entries);
        }
    }

    /** The entries that were missing or outdated in the replier's list, or all entries if no request came first. */
    record Push(String cluster, Claim.Alive self, boolean joining, List<StateEntry> entries) implements StreamMessage {
        public Push {
            entries = List.copyOf(entries);
        }
    }

    /** The requester's id belongs to a live member at another address. */
    record Taken(String cluster, Claim.Alive holder, boolean joining) implements StreamMessage {}

    /** The request had another cluster id and was not processed. The stamp on this reply has the replier's id. */
    record OtherCluster(String cluster) implements StreamMessage {}

    /** A ping over a stream, the fallback if datagrams are lost. */
    record StreamPing(String cluster, String sender, String target) implements StreamMessage {}

    /** Acknowledges a {@link StreamPing}. */
    record StreamAck(String cluster, String target) implements StreamMessage {}

    /** Asks whether the receiver has declared the sender dead. */
    record DeathQuery(String cluster, String sender) implements StreamMessage {}

    /**
     * Replies to a {@link DeathQuery}.
     *
     * @param incarnation the highest incarnation at which the replier considered the requester dead; empty if it never
     *     did
     */
    record DeathReply(String cluster, OptionalLong incarnation) implements StreamMessage {}
}
