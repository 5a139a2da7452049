// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import java.net.SocketAddress;
import java.util.Optional;

/**
 * Transport-level information about a call.
 *
 * @param peer the remote address
 * @param arrivedNanos when its bytes were read, on the event loops' ticker
 * @param peerName the caller's {@linkplain io.tagbahn.net.TlsProvider#admit authenticated} name; empty without TLS
 * @param serverConnections the number of connections that the server has open
 */
public record RpcCall(SocketAddress peer, long arrivedNanos, Optional<String> peerName, int serverConnections) {}
