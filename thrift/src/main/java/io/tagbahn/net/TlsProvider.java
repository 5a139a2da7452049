// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/** Provides TLS engines for one side of a connection, and authenticates the peer. */
public interface TlsProvider {

    /**
     * Creates the engine for a new connection, configured for this side's mode and requirements.
     *
     * <p>Called on an event loop for each connection, so new keys apply from the next connection on.
     */
    SSLEngine newEngine();

    /**
     * Authenticates the peer and returns its name.
     *
     * @param session the session of a successful handshake
     * @throws SSLException if the peer is not accepted; the message is logged
     */
    String admit(SSLSession session) throws SSLException;

    /** Learns, on an event loop, that the handshake of a Thrift connection has failed. */
    default void handshakeFailed(Throwable failure) {}

    /**
     * Returns the Thrift methods that a peer may call although {@link #admit} has refused it. If there are none, the server closes the
     * connection.
     */
    default Set<String> methodsWithoutAdmission(SSLSession session) {
        return Set.of();
    }
}
