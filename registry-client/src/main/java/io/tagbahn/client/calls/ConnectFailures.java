// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;

/**
 * Recognizes a failure that happened before anything was sent. HTTP clients wrap it in exceptions of their own, so the
 * whole chain of causes is read. A wrong "yes" would execute a call twice, so any sign that a request went out decides
 * against it, and messages are never read.
 */
final class ConnectFailures {

    /** Bounds the walk, because causes can form a cycle. */
    private static final int CAUSES_MAX = 32;

    /**
     * Matches the types, in libraries that we do not depend on, of exceptions that carry a response or come from reading
     * one. Their cause may be the host's own failure to connect, or a host name in the response.
     */
    private static final Pattern ABOUT_A_RESPONSE = Pattern.compile("Response|Remote|Decod|NotReadable|Json|Jackson");

    /** The methods in which {@code HttpURLConnection} connects again after it has sent the request. */
    private static final Set<String> RECONNECTING = Set.of(
            "sun.net.www.http.HttpClient.parseHTTP",
            "sun.net.www.http.HttpClient.parseHTTPHeader",
            "sun.net.www.protocol.http.HttpURLConnection.followRedirect");

    private ConnectFailures() {}

    static boolean nothingWasSent(Throwable error) {
        return nothingWasSent(error, true);
    }

    private static boolean nothingWasSent(Throwable error, boolean readSuppressed) {
        boolean failedToConnect = false;
        Throwable link = error;
        for (int i = 0; link != null && i < CAUSES_MAX; i++, link = link.getCause()) {
            if (link instanceof CallFailure || link instanceof RegistryException) {
                // These state the outcome of all their attempts, whereas their cause is only the last failure.
                return link instanceof NotSent || link instanceof Unreachable;
            }
            if ((!failedToConnect && hasType(link, ABOUT_A_RESPONSE.asPredicate()))
                    || wasThrownIn(link, RECONNECTING::contains)
                    || (readSuppressed && hidesASentAttempt(link))) {
                return false;
            }
            failedToConnect |= isConnectFailure(link);
        }
        return failedToConnect;
    }

    private static boolean isConnectFailure(Throwable error) {
        return error instanceof ConnectException
                || error instanceof NoRouteToHostException
                || error instanceof UnknownHostException
                || error instanceof UnresolvedAddressException
                || error instanceof SSLHandshakeException
                || hasType(error, name -> name.endsWith("ConnectTimeoutException"))
                // A blocking socket throws the same types for a timeout or a network error whether it connects or
                // reads.
                || wasThrownIn(error, "java.net.Socket.connect"::equals);
    }

    /** Clients that retry by themselves, such as OkHttp, attach the failures of their other attempts. */
    private static boolean hidesASentAttempt(Throwable error) {
        return Arrays.stream(error.getSuppressed())
                .anyMatch(other -> other instanceof IOException && !nothingWasSent(other, false));
    }

    private static boolean hasType(Throwable error, Predicate<String> simpleName) {
        return Stream.<Class<?>>iterate(error.getClass(), type -> type != Throwable.class, Class::getSuperclass)
                .map(Class::getSimpleName)
                .anyMatch(simpleName);
    }

    private static boolean wasThrownIn(Throwable error, Predicate<String> method) {
        return error instanceof IOException
                && Arrays.stream(error.getStackTrace())
                        .anyMatch(frame -> method.test(frame.getClassName() + '.' + frame.getMethodName()));
    }
}
