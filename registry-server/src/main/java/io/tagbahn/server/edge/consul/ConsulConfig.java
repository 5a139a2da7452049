// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * Settings of Consul's API.
 *
 * @param dns where the DNS server listens; empty if it is off
 * @param waitingMax maximum blocking queries
 * @param queriesMax maximum distinct queries among them
 */
public record ConsulConfig(String datacenter, Optional<InetSocketAddress> dns, int waitingMax, int queriesMax) {

    /** Returns true if a request that names this datacenter, or none, is meant for this cluster. */
    boolean isOwn(String named) {
        return named.isEmpty() || named.equalsIgnoreCase(datacenter);
    }
}
