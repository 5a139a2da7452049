// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.server.node.config.NodeSettings;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Determines the address at which others reach a node. */
final class AdvertisedAddress {

    private static final Logger log = LoggerFactory.getLogger(AdvertisedAddress.class);

    private AdvertisedAddress() {}

    /**
     * Returns the configured address, or derives one from the listen address.
     *
     * @param boundPort the port that the node actually bound
     * @throws InvalidConfig if the node listens on a wildcard address and the machine has only loopback
     */
    static HostPort of(NodeConfig config, int boundPort) {
        // Other nodes use only the host, so a wrong port would go unnoticed until clients need this node.
        config.advertise()
                .filter(address -> address.port() != boundPort)
                .ifPresent(address -> log.warn(
                        "node.advertise is {}, but this node listens on port {}; unless port {} is forwarded to it, clients cannot fail over to this node",
                        address,
                        boundPort,
                        address.port()));
        return config.advertise()
                .orElseGet(() -> new HostPort(
                        config.listen().isWildcard()
                                ? detected()
                                : config.listen().host(),
                        boundPort));
    }

    private static Host detected() {
        try {
            return Collections.list(NetworkInterface.getNetworkInterfaces()).stream()
                    .filter(AdvertisedAddress::isUsable)
                    .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                    .map(AdvertisedAddress::address)
                    .flatMap(Optional::stream)
                    .findFirst()
                    .map(address -> Host.ofAddress(address.getAddress()))
                    .orElseThrow(
                            () -> NodeSettings.ADVERTISE.invalid(
                                    "",
                                    "this machine has only a loopback address; set the address at which others reach the node"));
        } catch (SocketException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isUsable(NetworkInterface network) {
        try {
            return network.isUp() && !network.isLoopback() && !network.isPointToPoint();
        } catch (SocketException e) {
            return false; // the interface disappeared
        }
    }

    /** Prefers IPv4, because IPv6 is often configured without a route. Skips link-local addresses. */
    private static Optional<InetAddress> address(NetworkInterface network) {
        List<InetAddress> addresses = Collections.list(network.getInetAddresses()).stream()
                .filter(address -> !address.isLinkLocalAddress() && !address.isAnyLocalAddress())
                .toList();
        return addresses.stream()
                .filter(Inet4Address.class::isInstance)
                .findFirst()
                .or(() -> addresses.stream().findFirst());
    }
}
