// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The limits and timeouts of the HTTP port.
 *
 * @param connectionsMax open connections; further ones are closed on accept
 * @param headBytesMax bytes of the request line, and of the headers
 * @param bodyBytesMax bytes of one request body
 * @param inboundBytesMax bytes of all request bodies in memory
 * @param outboundBytesMax bytes of all responses being sent, including those of the Thrift port
 * @param headTimeout the time from a request's first byte to the end of its headers
 * @param stalledTimeout how long an upload or a download may make almost no progress
 * @param idleTimeout how long an idle connection is kept
 * @param localNamesOnly true to require localhost or an IP address in the Host header, even if the port is not bound to
 *     loopback
 * @param allowedHosts further names that the Host header may have, in lower case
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
        boolean localNamesOnly,
        List<String> allowedHosts) {

    public HttpLimits {
        if (connectionsMax < 1 || headBytesMax < 1 || bodyBytesMax < 0) {
            throw new IllegalArgumentException(
                    "connectionsMax and headBytesMax must be at least 1 and bodyBytesMax at least 0, got "
                            + connectionsMax + ", " + headBytesMax + " and " + bodyBytesMax);
        }
    }

    public HttpLimits withConnectionsMax(int most) {
        return with(most, allowedHosts);
    }

    /** Returns a copy that also accepts these names in the Host header. */
    public HttpLimits withMoreHosts(List<String> more) {
        return with(
                connectionsMax,
                Stream.concat(allowedHosts.stream(), more.stream()).toList());
    }

    private HttpLimits with(int most, List<String> hosts) {
        return new HttpLimits(
                most,
                headBytesMax,
                bodyBytesMax,
                inboundBytesMax,
                outboundBytesMax,
                headTimeout,
                stalledTimeout,
                idleTimeout,
                localNamesOnly,
                hosts);
    }
}
