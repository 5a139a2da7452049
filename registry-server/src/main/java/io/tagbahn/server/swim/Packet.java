// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.util.List;

/** A decoded datagram. */
record Packet(String cluster, String sender, List<Message> messages) {

    Packet {
        messages = List.copyOf(messages);
    }
}
