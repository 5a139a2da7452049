// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;

/**
 * Decides whether an exception of the application's own client proves that nothing was sent. A wrong "yes" would execute a call twice.
 *
 * <p>Clients wrap their I/O errors, so the outermost I/O error decides. It must be a failure to connect, and no exception in the chain
 * may show a sign that a request went out.
 */
public final class ConnectFailures {

    /** Bounds the walk, because causes can form a cycle. */
    private static final int CAUSES_MAX = 32;

    /**
     * Matches the types, in libraries that we do not depend on, of exceptions that carry a response or come from reading
     * one. Their cause may be the host's own failure to connect, or a host name in the response.
     */
    private static final Pattern ABOUT_A_RESPONSE = Pattern.compile("Response|Remote|Decod|NotReadable|Json|Jackson");

    private static final Pattern CONNECT_TIMEOUT = Pattern.compile("(Connect|Handshake)TimeoutException$");

    /** The methods in which {@code HttpURLConnection} connects again after it has sent the request. */
    private static final Set<String> RECONNECTING = Set.of(
            "sun.net.www.http.HttpClient.parseHTTP",
            "sun.net.www.http.HttpClient.parseHTTPHeader",
            "sun.net.www.protocol.http.HttpURLConnection.followRedirect");

    /** The timers of the JDK's {@code HttpClient}. They create a failure to connect while another thread may be sending the request. */
    private static final Set<String> RACING_TIMERS = Set.of(
            "jdk.internal.net.http.PlainHttpConnection$ConnectTimerEvent", "jdk.internal.net.http.ResponseTimerEvent");

    /** A blocking socket throws the same types whether it connects or reads, so only the method tells them apart. */
    private static final Set<String> CONNECTING =
            Set.of("java.net.Socket.connect", "sun.security.ssl.SSLSocketImpl.startHandshake");

    private ConnectFailures() {}

    public static boolean nothingWasSent(Throwable error) {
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
            failedToConnect |= isConnectFailure(link);
            if ((!failedToConnect && !isWrapper(link))
                    || wasThrownIn(link, RECONNECTING::contains)
                    || comesFromARacingTimer(link)
                    || (readSuppressed && hidesASentAttempt(link))) {
                return false;
            }
        }
        return failedToConnect;
    }

    private static boolean isConnectFailure(Throwable error) {
        return error instanceof ConnectException
                || error instanceof NoRouteToHostException
                || error instanceof UnknownHostException
                || error instanceof UnresolvedAddressException
                // Only the client's own refusal is early enough. Under TLS 1.3, the host's follows the request.
                || (error instanceof SSLHandshakeException && Causes.include(error, CertificateException.class))
                || hasType(error, CONNECT_TIMEOUT.asPredicate())
                || wasThrownIn(error, CONNECTING::contains);
    }

    /** Returns whether an exception only passes its cause on, and reports no event of its own. */
    private static boolean isWrapper(Throwable error) {
        if (error instanceof IOException) {
            return error.getClass() == IOException.class
                    && String.valueOf(error.getCause()).endsWith(Objects.toString(error.getMessage(), ""));
        }
        return !hasType(error, ABOUT_A_RESPONSE.asPredicate()) && !isTimeout(error);
    }

    static boolean isTimeout(Throwable error) {
        return hasType(error, name -> name.contains("Timeout"));
    }

    private static boolean comesFromARacingTimer(Throwable error) {
        return Arrays.stream(error.getStackTrace())
                .limit(1)
                .anyMatch(frame -> RACING_TIMERS.contains(frame.getClassName()));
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
