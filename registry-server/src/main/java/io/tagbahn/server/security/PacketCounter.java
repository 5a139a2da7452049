// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

/** The outcomes of decrypting an incoming gossip datagram. */
public enum PacketCounter {
    /** Accepted: decrypted, or passed through if the node has no keys. */
    TAKEN,
    /** Dropped: encrypted with an unknown key or for another cluster, or modified in transit. */
    UNOPENED,
    /** Dropped: not encrypted although encryption is required, or malformed. */
    UNSEALED,
    /** Dropped: encrypted, but this node has no keys. */
    SEALED_ELSEWHERE,
    /** Dropped: a replay, or too old for the replay window. */
    REPLAYED
}
