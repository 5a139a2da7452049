// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NotSent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.rmi.ServerException;
import java.security.cert.CertificateException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The module tests/http-clients checks the exceptions of real HTTP clients. */
final class FailureKindTest {

    static Stream<Exception> beforeSending() {
        return Stream.of(
                new ConnectException("Connection refused"),
                suppressing(new ConnectException("the second address"), new ConnectException("the first address")),
                new NoRouteToHostException(),
                new UnknownHostException("books.example"),
                new UnresolvedAddressException(),
                new HttpConnectTimeoutException("timed out"),
                causedBy(new SSLHandshakeException("the certificate has expired"), new CertificateException()),
                thrownIn("sun.security.ssl.SSLSocketImpl", "startHandshake", new SSLHandshakeException("no cipher")),
                thrownIn("java.net.Socket", "connect", new SocketTimeoutException("Connect timed out")),
                new NotSent("no connection in the pool"));
    }

    @ParameterizedTest
    @MethodSource("beforeSending")
    void failureBeforeSendingIsRecognizedInAnyWrapper(Exception failure) {
        assertThat(Stream.of(
                        failure,
                        new RuntimeException(failure),
                        new IllegalStateException(failure),
                        new UncheckedIOException(new IOException(new ExecutionException(failure)))))
                .extracting(FailureKind::of)
                .containsOnly(FailureKind.NOT_SENT);
    }

    static Stream<Exception> afterSending() {
        ConnectException refused = new ConnectException("Connection refused");
        return Stream.of(
                new IOException("500: " + refused),
                new SocketTimeoutException("Read timed out"),
                causedBy(new HttpTimeoutException("request timed out"), refused),
                causedBy(new TimeoutException(), refused),
                new IOException("fixed content-length: 9, bytes received: 0", refused),
                new SSLHandshakeException("Received fatal alert: bad_certificate"),
                thrownIn(
                        "jdk.internal.net.http.PlainHttpConnection$ConnectTimerEvent",
                        "handle",
                        new ConnectException()),
                thrownIn("jdk.internal.net.http.ResponseTimerEvent", "handle", new HttpConnectTimeoutException("")),
                suppressing(new SocketException("Connection reset"), refused),
                suppressing(new ConnectException("Connection refused"), new SocketException("Connection reset")),
                new CallOutcomeUnknown("the first of two attempts timed out", TestingHosts.hosts(1), refused),
                new ServerException("the host could not reach its database", refused));
    }

    @ParameterizedTest
    @MethodSource("afterSending")
    void failureAfterSendingIsNeverRetriedForMentioningOne(Exception failure) {
        assertThat(Stream.of(failure, new RuntimeException(failure)))
                .extracting(FailureKind::of)
                .noneMatch(kind -> kind.mayGoElsewhere(Idempotency.NOT_IDEMPOTENT));
    }

    @Test
    void cycleOfCausesEnds() {
        IOException one = new IOException();
        one.initCause(new IOException(one));

        assertThat(FailureKind.of(one)).isEqualTo(FailureKind.HOST_FAILED);
    }

    private static Exception causedBy(Exception error, Exception cause) {
        error.initCause(cause);
        return error;
    }

    private static Exception thrownIn(String type, String method, Exception error) {
        error.setStackTrace(new StackTraceElement[] {new StackTraceElement(type, method, null, 1)});
        return error;
    }

    private static Exception suppressing(Exception error, Exception suppressed) {
        error.addSuppressed(suppressed);
        return error;
    }
}
