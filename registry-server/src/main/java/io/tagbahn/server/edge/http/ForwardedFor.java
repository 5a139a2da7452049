// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds the address of a request's caller, which trusted proxies pass on in {@code X-Forwarded-For}. */
final class ForwardedFor {

    private static final String HEADER = "x-forwarded-for";

    private ForwardedFor() {}

    /**
     * Returns the last address in the chain of proxies that is not trusted. Its port is 0 if the proxy gave none, and a host
     * name is not resolved.
     *
     * @return empty if a trusted proxy named something that is not a host
     */
    static Optional<InetSocketAddress> caller(
            InetSocketAddress peer, Map<String, String> headers, Predicate<InetAddress> isTrusted) {
        String chain = headers.get(HEADER);
        InetSocketAddress caller = peer;
        int end = chain == null ? -1 : chain.length();
        while (chain != null && end >= 0 && !caller.isUnresolved() && isTrusted.test(caller.getAddress())) {
            int comma = chain.lastIndexOf(',', end - 1);
            try {
                caller = parse(chain.substring(comma + 1, end).strip());
            } catch (InvalidArgument e) {
                return Optional.empty();
            }
            end = comma;
        }
        return Optional.of(caller);
    }

    private static InetSocketAddress parse(String entry) {
        int colon = entry.lastIndexOf(':');
        boolean hasPort = colon > 0 && (entry.indexOf(':') == colon || entry.charAt(colon - 1) == ']');
        Host host = hasPort ? HostPort.parse(entry).host() : Host.parse(entry);
        int port = hasPort ? HostPort.parse(entry).port() : 0;
        return host.address()
                .map(address -> new InetSocketAddress(address, port))
                .orElseGet(() -> InetSocketAddress.createUnresolved(host.toString(), port));
    }
}
