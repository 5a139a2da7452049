// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.tagbahn.server.health.ProbeResult;
import io.tagbahn.text.SystemError;
import java.net.BindException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/** Turns a probe's failure to connect into its result. The constructor may block, so no event loop calls it. Thread-safe. */
final class ConnectFailures {

    /** Further messages of glibc, musl and the JDK's hosts file for a name that is known to have no address. */
    private static final Pattern NO_ADDRESS =
            Pattern.compile("No address associated|Name does not resolve|in hosts file");

    /** Is initialized on a lookup thread, so that a slow resolver cannot delay the start of a node. */
    private static final class Resolver {
        static final SystemError NO_SUCH_NAME = SystemError.noSuchName();
    }

    private final SystemError refused = SystemError.connectionRefused();
    private final SystemError reset = SystemError.connectionReset();

    /** Only a response of the host fails the probe. The result is unknown if this node could not open a socket. */
    ProbeResult notConnected(ProbeInFlight probe, Throwable error) {
        if (refused.matches(error)) {
            return ProbeResult.failed("connection refused");
        } else if (reset.matches(error)) {
            return ProbeResult.failed("connection reset");
        } else if (error instanceof ConnectException) {
            return probe.timedOut();
        } else if (error instanceof NoRouteToHostException) {
            return ProbeResult.unreachable("no route to host");
        }
        // Netty wraps the JDK's exception in a plain SocketException, to add the address.
        boolean local = !(error instanceof SocketException) || error.getCause() instanceof BindException;
        String reason = "cannot connect: " + error.getMessage();
        return local ? ProbeResult.unknown(reason) : ProbeResult.unreachable(reason);
    }

    /** Tells a name that does not exist from a resolver that does not respond. May block. */
    static ProbeResult unresolved(UnknownHostException error) {
        String reason = "host name does not resolve";
        boolean answered =
                NO_ADDRESS.matcher(String.valueOf(error.getMessage())).find() || Resolver.NO_SUCH_NAME.matches(error);
        return answered ? ProbeResult.failed(reason) : ProbeResult.unreachable(reason);
    }
}
