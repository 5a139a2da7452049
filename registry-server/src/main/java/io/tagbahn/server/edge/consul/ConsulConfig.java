// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import java.net.InetAddress;
import java.util.function.Predicate;

/**
 * Settings of Consul's API.
 *
 * @param trustedProxy accepts the addresses whose {@code X-Forwarded-For} header names the caller
 * @param waitingMax maximum blocking queries
 * @param queriesMax maximum distinct queries among them
 */
public record ConsulConfig(String datacenter, Predicate<InetAddress> trustedProxy, int waitingMax, int queriesMax) {

    /** Returns true if a request that names this datacenter, or none, is meant for this cluster. */
    boolean isOwn(String named) {
        return named.isEmpty() || named.equalsIgnoreCase(datacenter);
    }
}
