// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.internal.config.Ranges;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of the connections to registry nodes. Calls to a node share one connection, and long polls share as many
 * others as they need. A value outside its range causes an {@link IllegalArgumentException}.
 *
 * @param connectTimeout how long a call waits for a new connection. A TLS handshake that takes longer goes on for up to 10 s, and
 *     serves later calls. A connection is also closed once a call has timed out and no byte has
 *     arrived for this long, because TCP could take a quarter of an hour to give up. A node that watches have found busy
 *     gets up to 7.5 s instead; 1 ms to 1 min, default 1 s
 * @param reconnectDelayMin initial delay before reconnecting; doubles with each failure; 1 ms to 1 min, default 50 ms
 * @param reconnectDelayMax cap on that delay; {@code reconnectDelayMin} to 1 min, default 1 s
 * @param callsPendingMax calls in flight per connection. Further calls wait within their deadline, and further watches use
 *     another connection. It should not exceed the nodes' {@code rpc.calls-per-connection}; 1 to 100,000, default 1,024
 * @param frameBytesMax maximum size of a request or response in bytes; 1,024 to 268,435,456, default 16,384,000
 * @param compact whether to use Thrift's compact protocol instead of the binary protocol; default false
 * @param handshakeTimeout how long a call waits for the TLS handshake once the socket is connected, unless the host has another IP address
 *     to try; 1 ms to 1 min, or by default empty, which means {@code connectTimeout}; since 0.6.0
 */
public record ConnectionConfig(
        Duration connectTimeout,
        Duration reconnectDelayMin,
        Duration reconnectDelayMax,
        int callsPendingMax,
        int frameBytesMax,
        boolean compact,
        Optional<Duration> handshakeTimeout) {

    private static final Duration MIN = Duration.ofMillis(1);
    private static final Duration MAX = Duration.ofMinutes(1);

    public ConnectionConfig {
        Ranges.check("connection.connectTimeout", connectTimeout, MIN, MAX);
        Ranges.check("connection.reconnectDelayMin", reconnectDelayMin, MIN, MAX);
        Ranges.check("connection.reconnectDelayMax", reconnectDelayMax, reconnectDelayMin, MAX);
        Ranges.check("connection.callsPendingMax", callsPendingMax, 1, 100_000);
        Ranges.check("connection.frameBytesMax", frameBytesMax, 1_024, 268_435_456);
        handshakeTimeout.ifPresent(timeout -> Ranges.check("connection.handshakeTimeout", timeout, MIN, MAX));
    }

    /** Returns the defaults, which are listed with the record's components. */
    public static ConnectionConfig defaults() {
        return new ConnectionConfig(
                Duration.ofSeconds(1),
                Duration.ofMillis(50),
                Duration.ofSeconds(1),
                1_024,
                16_384_000,
                false,
                Optional.empty());
    }

    public ConnectionConfig withConnectTimeout(Duration newTimeout) {
        return new ConnectionConfig(
                newTimeout,
                reconnectDelayMin,
                reconnectDelayMax,
                callsPendingMax,
                frameBytesMax,
                compact,
                handshakeTimeout);
    }

    /**
     * Returns a copy that limits the wait for a TLS handshake separately from the TCP connection.
     *
     * @since 0.6.0
     */
    public ConnectionConfig withHandshakeTimeout(Duration newTimeout) {
        return new ConnectionConfig(
                connectTimeout,
                reconnectDelayMin,
                reconnectDelayMax,
                callsPendingMax,
                frameBytesMax,
                compact,
                Optional.of(newTimeout));
    }

    public ConnectionConfig withReconnectDelay(Duration newMin, Duration newMax) {
        return new ConnectionConfig(
                connectTimeout, newMin, newMax, callsPendingMax, frameBytesMax, compact, handshakeTimeout);
    }

    public ConnectionConfig withCallsPendingMax(int newMax) {
        return new ConnectionConfig(
                connectTimeout, reconnectDelayMin, reconnectDelayMax, newMax, frameBytesMax, compact, handshakeTimeout);
    }

    public ConnectionConfig withCompact(boolean newCompact) {
        return new ConnectionConfig(
                connectTimeout,
                reconnectDelayMin,
                reconnectDelayMax,
                callsPendingMax,
                frameBytesMax,
                newCompact,
                handshakeTimeout);
    }
}
