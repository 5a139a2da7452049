// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.OptionalInt;

/**
 * The version of what the nodes of a cluster say to each other and work out alike, each for itself. Nodes of different
 * versions refuse each other; docs/architecture.md says what makes a new one.
 */
public final class ProtocolVersion {

    /** Of this node, and of those that say none. */
    public static final int PRESENT = 1;

    private ProtocolVersion() {}

    /** The version of a message of membership: in every version its first byte. Absent where there is none. */
    public static OptionalInt of(byte[] message) {
        return message.length == 0 ? OptionalInt.empty() : OptionalInt.of(message[0] & 0xFF);
    }
}
