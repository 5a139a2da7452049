// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.tagbahn.net.BoringSsl;
import io.tagbahn.net.TlsProvider;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** Creates TLS handlers for clients and servers, and classifies their failures. */
final class Handshakes {

    private static final String ALERT = "Received fatal alert";

    private Handshakes() {}

    /**
     * Creates the TLS handler of a new connection.
     *
     * <p>The handshake runs on the event loop. On another thread it could fail after the connection has
     * closed, and Netty would log a warning for each such connection, which any unauthenticated sender could trigger.
     */
    static SslHandler handler(TlsProvider tls, Duration longest) {
        SslHandler handler = new SslHandler(tls.newEngine());
        handler.setHandshakeTimeoutMillis(longest.toMillis());
        var _ = handler.handshakeFuture().addListener(handshake -> {
            if (!handshake.isSuccess()) {
                tls.handshakeFailed(handshake.cause());
            }
        });
        return handler;
    }

    /** Returns the TLS failure that caused a channel exception, or null if there is none. */
    static @Nullable SSLException failure(Throwable cause) {
        Throwable failure = cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
        return failure instanceof SSLException broken ? broken : null;
    }

    static CloseReason reason(SSLException failure) {
        if (failure instanceof SslHandshakeTimeoutException) {
            return CloseReason.FIRST_FRAME_TIMEOUT;
        }
        return failure instanceof NotSslRecordException ? CloseReason.NOT_TLS : CloseReason.TLS_FAILED;
    }

    /** Returns true if one side has refused the other, as opposed to a connection that was merely closed or silent. */
    static boolean isRejection(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).anyMatch(Handshakes::reportsRejection);
    }

    private static boolean reportsRejection(Throwable failure) {
        return (failure instanceof SSLHandshakeException && !(failure instanceof SslHandshakeTimeoutException))
                || failure instanceof SSLPeerUnverifiedException
                // In TLS 1.3, the server's verdict arrives after the handshake, and ends a call that is in flight.
                || message(failure).contains(ALERT);
    }

    /** Describes a failure for the log, without the sender's bytes, which Netty includes without limit. */
    static String describe(SSLException failure) {
        if (message(failure).contains("PKIX path building failed")) {
            return "the peer's certificate is not signed by a trusted CA";
        }
        return failure instanceof NotSslRecordException
                ? "received plaintext on a connection that requires TLS"
                : message(failure);
    }

    /** Returns a failure's message in the words of the JDK, even if it comes from BoringSSL. */
    private static String message(Throwable failure) {
        Throwable source = failure.getCause() instanceof CertificateException refused ? refused : failure;
        return BoringSsl.receivedAlert(failure)
                .map(alert -> ALERT + ": " + alert)
                .orElse(String.valueOf(source.getMessage()));
    }
}
