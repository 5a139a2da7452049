// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.router.ClientMemory;
import java.time.Duration;

/**
 * The limits that keep slow or numerous clients from tying up a listener.
 *
 * @param connectionsMax open connections; further ones are closed at once
 * @param headerTimeout time to send the head of a request, including the TLS handshake of a new connection
 * @param stallTimeout time for which a body may make no progress because its receiver does not read, or for which an
 *     upload may pause
 * @param idleTimeout time for which a connection stays open between requests; longer than the 60 s of common load
 *     balancers, so that they close first
 */
public record ClientLimits(int connectionsMax, Duration headerTimeout, Duration stallTimeout, Duration idleTimeout) {

    public static final ClientLimits DEFAULTS = new ClientLimits(
            ClientMemory.CONNECTIONS_MAX, Duration.ofSeconds(10), Duration.ofSeconds(30), Duration.ofSeconds(75));
}
