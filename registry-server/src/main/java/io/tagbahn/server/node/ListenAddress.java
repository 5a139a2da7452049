// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * An address to bind. Unlike {@link HostPort}, it allows port 0.
 *
 * @param host an address or name of this machine, or the wildcard address for all interfaces
 * @param port 0 picks a free port
 */
public record ListenAddress(Host host, int port) {

    private static final String FREE_PORT = ":0";

    public ListenAddress {
        if (port < 0 || port > 65535) {
            throw new InvalidArgument("port", "must be between 0 and 65535, got " + port);
        }
    }

    /**
     * Parses {@code HOST:PORT}.
     *
     * @throws InvalidArgument with field {@code host} or {@code port}
     */
    public static ListenAddress parse(String text) {
        if (text.endsWith(FREE_PORT)) {
            // HostPort rejects port 0, so parse the host with another port.
            HostPort anyPort = HostPort.parse(text.substring(0, text.length() - 1) + 1);
            return new ListenAddress(anyPort.host(), 0);
        }
        HostPort address = HostPort.parse(text);
        return new ListenAddress(address.host(), address.port());
    }

    /** Returns whether the address binds all interfaces. */
    public boolean isWildcard() {
        return host.isWildcard();
    }

    public InetSocketAddress socketAddress() {
        return host.address()
                .map(address -> new InetSocketAddress(address, port))
                .orElseGet(() -> new InetSocketAddress(host.toString(), port));
    }

    /** Returns whether only this machine can reach the address. Resolves a host name. */
    public boolean isLoopback() {
        InetAddress address = socketAddress().getAddress();
        return address != null && address.isLoopbackAddress();
    }

    @Override
    public String toString() {
        return host.toString().indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
