// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.HostPort;

/** One message in a datagram. */
sealed interface Message permits Claim, Message.Ping, Message.PingReq, Message.Ack, Message.Nack {

    /** Requests an {@link Ack} from the target. A node with another id does not acknowledge it. */
    record Ping(long seq, String target) implements Message {}

    /** Asks the receiver to ping the target on the sender's behalf. */
    record PingReq(long seq, String target, HostPort address) implements Message {}

    /** Acknowledges the ping with this sequence number. */
    record Ack(long seq, String target) implements Message {}

    /** Reports that the receiver of a {@link PingReq} is reachable but got no ack from the target in time. */
    record Nack(long seq) implements Message {}
}
