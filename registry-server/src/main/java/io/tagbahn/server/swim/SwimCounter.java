// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

/** The events that a {@link SwimMachine} counts from its start. */
public enum SwimCounter {
    DATAGRAMS_SENT,
    DATAGRAM_BYTES_SENT,
    DATAGRAMS_RECEIVED,
    DATAGRAM_BYTES_RECEIVED,
    STREAM_BYTES_SENT,
    /** Malformed messages dropped. */
    BAD_MESSAGES,
    /** Messages dropped because they have another cluster name or id. */
    FOREIGN_MESSAGES,
    PROBES,
    PROBES_INDIRECT,
    PROBES_FAILED,
    /** Suspicions that this node started. */
    SUSPICIONS,
    /** Claims that this node is suspect, dead or departed, which it refuted. */
    REFUTATIONS,
    /** Claims dropped because the accuser is not known to be alive or the incarnation is implausible. */
    CLAIMS_REFUSED,
    /** Claims about new members dropped because the member list is full. */
    MEMBERS_REFUSED,
    /** Claims rejected because their id belongs to a live member at another address. */
    IDENTITIES_REFUSED,
    GOSSIP_DROPPED,
    EXCHANGES,
    EXCHANGES_FAILED,
    /** Detected pauses of this process. */
    PAUSES
}
