// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.time.Duration;

/**
 * How much the HTTP port takes in, and how long it waits.
 *
 * @param connectionsMax connections open at once; more are closed as they come
 * @param headBytesMax bytes of a request's headers, and of its first line
 * @param bodyBytesMax bytes of a request's body
 * @param inboundBytesMax bytes of all bodies that are being read or answered
 * @param outboundBytesMax bytes of all answers that are being sent
 * @param headTimeout how long a request's head may take from its first byte on
 * @param stalledTimeout how long a body on its way, or a reader of answers, may make hardly any headway
 * @param idleTimeout how long a connection without a request is kept
 * @param localNamesOnly whether a Host header has to be an address or localhost also where the port is not on the loopback
 */
public record HttpLimits(
        int connectionsMax,
        int headBytesMax,
        int bodyBytesMax,
        long inboundBytesMax,
        long outboundBytesMax,
        Duration headTimeout,
        Duration stalledTimeout,
        Duration idleTimeout,
        boolean localNamesOnly) {

    public HttpLimits {
        if (connectionsMax < 1 || headBytesMax < 1 || bodyBytesMax < 0) {
            throw new IllegalArgumentException("connectionsMax " + connectionsMax + ", headBytesMax " + headBytesMax
                    + ", bodyBytesMax " + bodyBytesMax);
        }
    }

    public HttpLimits withConnectionsMax(int most) {
        return new HttpLimits(
                most,
                headBytesMax,
                bodyBytesMax,
                inboundBytesMax,
                outboundBytesMax,
                headTimeout,
                stalledTimeout,
                idleTimeout,
                localNamesOnly);
    }
}
