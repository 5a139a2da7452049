// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.util.List;
import java.util.Optional;

/** A decoded datagram. */
record Packet(String cluster, String sender, Optional<ClusterStamp> stamp, List<Message> messages) {

    Packet {
        messages = List.copyOf(messages);
    }
}
