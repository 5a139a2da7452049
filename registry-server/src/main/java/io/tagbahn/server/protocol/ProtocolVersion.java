// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.OptionalInt;

/**
 * The version of the protocol between nodes. It covers the messages, and everything that nodes compute separately and
 * must agree on: the ring, the owners and the replica hashes.
 *
 * <p>The version is the first byte of every gossip message, part of the request to a seed, and in the header of every
 * call between nodes. On a mismatch a call is rejected, a datagram is dropped and counted, and a joining node fails to
 * start instead of forming a cluster of its own.
 *
 * <p>A new version is needed for a field with another meaning or type, a new enum constant in a required field, a new
 * variant that cannot be rejected on its own, and any change to owners or hashes. New optional fields and new methods
 * need none: unknown fields and message kinds are skipped, and callers go on without a missing method.
 *
 * <p>The version is not negotiated per pair of nodes, because the ring is cluster-wide: the oldest node would decide,
 * and two sets of rules would have to be maintained. It is not the program's version, because most releases change
 * nothing here.
 */
public final class ProtocolVersion {

    /** This node's version, which is also assumed for nodes that send none. */
    public static final int CURRENT = 1;

    private ProtocolVersion() {}

    /**
     * Returns the version of a gossip message, which is its first byte in every version. Empty for an empty message.
     */
    public static OptionalInt of(byte[] message) {
        return message.length == 0 ? OptionalInt.empty() : OptionalInt.of(message[0] & 0xFF);
    }
}
