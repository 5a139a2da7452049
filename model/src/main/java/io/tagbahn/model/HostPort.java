// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.net.InetSocketAddress;

/** A host and a TCP port, written {@code host:port}, or {@code [address]:port} for IPv6. */
public record HostPort(Host host, int port) {

    /** @throws InvalidArgument with field {@code port} if the port is not between 1 and 65535 */
    public HostPort {
        if (port < 1 || port > 65535) {
            throw new InvalidArgument("port", "must be between 1 and 65535, got " + port);
        }
    }

    /**
     * Parses {@code host:port} or {@code [address]:port}.
     *
     * @throws InvalidArgument with field {@code host} or {@code port}
     */
    public static HostPort parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 0 || text.endsWith("]")) {
            throw new InvalidArgument("port", "missing; use HOST:PORT or [IPV6]:PORT");
        }
        String host = text.substring(0, colon);
        if (host.indexOf(':') >= 0 && !host.startsWith("[")) {
            throw new InvalidArgument(
                    "host",
                    text.contains("://")
                            ? "use HOST:PORT, without a scheme such as http://"
                            : "an IPv6 address with a port needs brackets: [ADDRESS]:PORT");
        }
        String digits = text.substring(colon + 1);
        if (digits.isEmpty() || digits.length() > 5 || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new InvalidArgument("port", "must be a number between 1 and 65535, got '" + digits + "'");
        }
        return new HostPort(Host.parse(host), Integer.parseInt(digits));
    }

    /**
     * Returns the address to connect a socket to. An IP address needs no lookup. A host name is resolved on each call, which can block, so
     * call this for each new connection. If the name is unknown, the result is {@linkplain InetSocketAddress#isUnresolved unresolved}, and
     * connecting to it fails.
     *
     * @since 0.10.0
     */
    public InetSocketAddress socketAddress() {
        return new InetSocketAddress(host.toString(), port);
    }

    @Override
    public String toString() {
        String text = host.toString();
        return text.indexOf(':') >= 0 ? "[" + text + "]:" + port : text + ":" + port;
    }
}
