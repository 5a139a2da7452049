// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.tagbahn.model.AddressRange;
import io.tagbahn.model.Host;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Restricts the addresses that probes may connect to. The registrant chooses the address, so without this check it
 * could make the registry connect to hosts that the registrant cannot reach itself (server-side request forgery).
 *
 * @param allowed if not empty, only these ranges may be probed
 * @param denied ranges that are never probed, even if they are allowed
 * @param loopback whether loopback addresses may be probed without being listed in {@code allowed}
 */
public record ProbeTargets(List<AddressRange> allowed, List<AddressRange> denied, boolean loopback) {

    /** The NAT64 prefix, which embeds IPv4 addresses in IPv6 (RFC 6052). */
    private static final AddressRange TRANSLATED = AddressRange.parse("64:ff9b::/96");

    private static final AddressRange THIS_NETWORK = AddressRange.parse("0.0.0.0/8");
    private static final AddressRange BROADCAST = AddressRange.parse("255.255.255.255");

    public ProbeTargets {
        allowed = List.copyOf(allowed);
        denied = List.copyOf(denied);
    }

    /**
     * Returns whether a host is a loopback address or {@code localhost}. A node that advertises such a host has only
     * local instances to check.
     */
    public static boolean isLoopback(Host host) {
        return host.address()
                .map(InetAddress::isLoopbackAddress)
                .orElse(host.toString().equals("localhost"));
    }

    /** Returns the reason why the address may not be probed, or empty if it may. */
    public Optional<String> refusal(InetAddress address) {
        InetAddress meant = TRANSLATED.contains(address) ? translated(address) : address;
        String text = meant.getHostAddress();
        if (meant.isAnyLocalAddress()
                || meant.isMulticastAddress()
                || THIS_NETWORK.contains(meant)
                || BROADCAST.contains(meant)) {
            return Optional.of(text + " is not a unicast address");
        }
        if (denied.stream().anyMatch(range -> range.contains(meant) || range.contains(address))) {
            return Optional.of(text + " is blocked by health.deny");
        }
        if (!allowed.isEmpty()) {
            return allowed.stream().anyMatch(range -> range.contains(meant) || range.contains(address))
                    ? Optional.empty()
                    : Optional.of(text + " is not listed in health.allow");
        }
        return meant.isLoopbackAddress() && !loopback
                ? Optional.of(text + " is a loopback address, but this node advertises another "
                        + "address; add it to health.allow to probe it")
                : Optional.empty();
    }

    private static InetAddress translated(InetAddress address) {
        byte[] bytes = address.getAddress();
        try {
            return InetAddress.getByAddress(Arrays.copyOfRange(bytes, bytes.length - 4, bytes.length));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(
                    "invalid address " + address, e); // unreachable: four bytes are always a valid address
        }
    }
}
