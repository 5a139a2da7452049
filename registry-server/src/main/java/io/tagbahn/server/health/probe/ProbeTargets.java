// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.tagbahn.model.Host;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The addresses to which checks may go. Whoever registers names the address, so that the registry must not be made to
 * ask where its own network lets it in and the caller's doesn't.
 *
 * @param allowed where there are any, only these
 * @param denied never these, be they allowed
 * @param loopback whether the node's own loopback may be asked without being allowed
 */
public record ProbeTargets(List<AddressRange> allowed, List<AddressRange> denied, boolean loopback) {

    /** The prefix under which IPv6 networks carry IPv4 addresses (RFC 6052). */
    private static final AddressRange TRANSLATED = AddressRange.parse("64:ff9b::/96");

    private static final AddressRange THIS_NETWORK = AddressRange.parse("0.0.0.0/8");
    private static final AddressRange BROADCAST = AddressRange.parse("255.255.255.255");

    public ProbeTargets {
        allowed = List.copyOf(allowed);
        denied = List.copyOf(denied);
    }

    /** Whether a node that is reached at this host has nothing but its own loopback to check. */
    public static boolean isLoopback(Host host) {
        return host.address()
                .map(InetAddress::isLoopbackAddress)
                .orElse(host.toString().equals("localhost"));
    }

    /** Why the address may not be asked; absent where it may. */
    public Optional<String> refusal(InetAddress address) {
        InetAddress meant = TRANSLATED.contains(address) ? translated(address) : address;
        String text = meant.getHostAddress();
        if (meant.isAnyLocalAddress()
                || meant.isMulticastAddress()
                || THIS_NETWORK.contains(meant)
                || BROADCAST.contains(meant)) {
            return Optional.of(text + " is no address of one host");
        }
        if (denied.stream().anyMatch(range -> range.contains(meant) || range.contains(address))) {
            return Optional.of(text + " may not be checked (health.deny)");
        }
        if (!allowed.isEmpty()) {
            return allowed.stream().anyMatch(range -> range.contains(meant) || range.contains(address))
                    ? Optional.empty()
                    : Optional.of(text + " may not be checked (health.allow)");
        }
        return meant.isLoopbackAddress() && !loopback
                ? Optional.of(text + " is this node itself, which is reached at another address (health.allow)")
                : Optional.empty();
    }

    private static InetAddress translated(InetAddress address) {
        byte[] bytes = address.getAddress();
        try {
            return InetAddress.getByAddress(Arrays.copyOfRange(bytes, bytes.length - 4, bytes.length));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("address " + address, e); // four bytes are one
        }
    }
}
