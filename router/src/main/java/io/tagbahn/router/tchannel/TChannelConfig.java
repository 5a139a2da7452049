// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.tagbahn.model.AddressRange;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.net.Addresses;
import io.tagbahn.router.ClientMemory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * The configuration of the TChannel port. TChannel has no credentials, so access depends on addresses alone.
 *
 * @param address where to listen
 * @param allowed the networks, besides the loopback, that may call and advertise; required if the address is not on the
 *     loopback
 * @param anyAddress whether a client may advertise any allowed address, and not only the one that it connects from
 * @param lease how long an advertisement lasts; stock clients repeat theirs after at most two minutes
 */
public record TChannelConfig(
        InetSocketAddress address, List<AddressRange> allowed, boolean anyAddress, Duration lease, Limits limits) {

    public static final Duration LEASE_DEFAULT = Duration.ofMinutes(3);

    /**
     * Limits on what other parties can make the router hold.
     *
     * @param connectionsMax accepted connections, and separately dialled ones
     * @param callsMax calls in flight from one connection
     * @param bufferBytesMax unsent bytes of one connection; all connections together may buffer four times as much
     * @param stallTimeout the time for a handshake, for the rest of a started frame, and for a reader to make progress
     */
    public record Limits(int connectionsMax, int callsMax, int bufferBytesMax, Duration stallTimeout) {

        private static final int BUFFER_BYTES_DEFAULT =
                (int) Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 32);

        public static final Limits DEFAULTS =
                new Limits(ClientMemory.CONNECTIONS_MAX, 4096, BUFFER_BYTES_DEFAULT, Duration.ofSeconds(5));

        /** Above this, senders are paused and requests are no longer kept for retries. */
        int congestedBytes() {
            return bufferBytesMax / 4;
        }

        /** Above this, calls are rejected as busy. */
        int fullBytes() {
            return bufferBytesMax / 2;
        }

        long totalBytesMax() {
            return 4L * bufferBytesMax;
        }
    }

    /** @throws InvalidArgument if the address is not on the loopback and no network is allowed */
    public TChannelConfig {
        allowed = List.copyOf(allowed);
        if (allowed.isEmpty() && !address.getAddress().isLoopbackAddress()) {
            throw new InvalidArgument(
                    "--tchannel-allow",
                    "is required to listen on " + Addresses.format(address) + ", because TChannel has no credentials;"
                            + " list the networks that may call and advertise, such as 10.0.0.0/8");
        }
    }

    /** Returns the defaults for an address on the loopback. */
    public static TChannelConfig on(InetSocketAddress address) {
        return new TChannelConfig(address, List.of(), false, LEASE_DEFAULT, Limits.DEFAULTS);
    }

    /** Returns whether connections from this source may make calls. */
    boolean admits(InetAddress source) {
        return source.isLoopbackAddress() || isListed(source);
    }

    /**
     * Returns the address that a connection may advertise or withdraw.
     *
     * @param hostPort the address that it claimed in its handshake
     * @throws InvalidArgument if the claim is not acceptable
     */
    HostPort advertisable(String hostPort, InetAddress source) {
        HostPort claimed;
        try {
            claimed = HostPort.parse(hostPort);
        } catch (InvalidArgument e) {
            throw badClaim("must be the IP:PORT that the instance listens on, got '" + hostPort + "'");
        }
        InetAddress ip = claimed.host()
                .address()
                .filter(each -> !each.isAnyLocalAddress())
                .orElseThrow(() -> badClaim("must have the instance's own IP address, got " + claimed));
        if (ip.equals(source)) {
            return claimed;
        }
        if (!anyAddress) {
            throw badClaim(claimed + " does not match the connection's source " + source.getHostAddress()
                    + "; listen on that address, or start the router with --tchannel-any-address");
        }
        if (!isListed(ip) && !(ip.isLoopbackAddress() && source.isLoopbackAddress())) {
            throw badClaim(claimed + " is outside the networks of --tchannel-allow");
        }
        return claimed;
    }

    private boolean isListed(InetAddress ip) {
        return allowed.stream().anyMatch(range -> range.contains(ip));
    }

    private static InvalidArgument badClaim(String reason) {
        return new InvalidArgument("host_port", reason);
    }
}
