// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.gossip;

import io.tagbahn.model.HostPort;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** The stream transport for membership messages that need a reply or are too large for a datagram. */
public interface Streams {

    /**
     * Sends one message on a new connection.
     *
     * @param to the receiver's gossip address
     * @return the reply, or an empty array if there is none. Always completes within the timeout. If the connection is
     *     refused, it fails with a {@link java.net.ConnectException} in the cause chain
     */
    CompletionStage<byte[]> exchange(HostPort to, byte[] message, Duration timeout);
}
