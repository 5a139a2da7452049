// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.OpenSslSessionTicketKey;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import io.tagbahn.text.Causes;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Access to BoringSSL through netty-tcnative, which only the distribution includes. */
public final class BoringSsl {

    private static final Pattern REASON = Pattern.compile("OPENSSL_internal:([A-Z][A-Z0-9_]+)");
    private static final Pattern ALERT = Pattern.compile("(?:SSLV3|TLSV1)_(?:ALERT_)?(\\w+)");

    /** The alerts of a peer that has given up, or does not trust this side. */
    private static final Pattern UNRELATED_ALERT =
            Pattern.compile("close_notify|user_cancelled|unknown_ca|.*certificate.*");

    private static final AtomicBoolean absenceLogged = new AtomicBoolean();
    private static final Logger log = LoggerFactory.getLogger(BoringSsl.class);

    private BoringSsl() {}

    /** Returns false if only the JDK can enforce the JVM's security policy. The first such call logs why. */
    static boolean isAllowed() {
        Optional<String> restriction = TlsPolicy.restrictionThatNeedsJdk();
        if (restriction.isPresent() && !absenceLogged.getAndSet(true)) {
            log.info(
                    "TLS uses the JDK, whose handshakes take more CPU, because BoringSSL might ignore {}",
                    restriction.get());
        }
        return restriction.isEmpty();
    }

    /** Loads the library. If that fails, the first call logs why. */
    static boolean isAvailable() {
        if (!OpenSsl.isAvailable() && !absenceLogged.getAndSet(true)) {
            log.warn(
                    "cannot load BoringSSL, so TLS uses the JDK, whose handshakes take more CPU: {}",
                    Causes.describe(OpenSsl.unavailabilityCause()));
        }
        return OpenSsl.isAvailable();
    }

    /** Builds a context, which the caller must release. Only that context can read its session tickets. */
    static SslContext build(SslContextBuilder builder) throws SSLException {
        SslContext context = builder.sslProvider(SslProvider.OPENSSL_REFCNT).build();
        OpenSslSessionContext sessions = (OpenSslSessionContext) context.sessionContext();
        sessions.setSessionCacheEnabled(false);
        sessions.setTicketKeys(new OpenSslSessionTicketKey[0]); // BoringSSL creates and rotates the keys.
        return context;
    }

    /** Checks that BoringSSL can present and verify an identity. It has fewer key types than the JDK, and a stricter parser. */
    static void checkSupports(KeyManagerFactory identity) throws SSLException {
        SslContext server =
                build(SslContextBuilder.forServer(identity).trustManager(InsecureTrustManagerFactory.INSTANCE));
        SslContext client = null;
        try {
            client = build(SslContextBuilder.forClient()
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .endpointIdentificationAlgorithm(null));
            MemoryHandshake.complete(
                    client.newEngine(ByteBufAllocator.DEFAULT), server.newEngine(ByteBufAllocator.DEFAULT));
        } finally {
            ReferenceCountUtil.release(client);
            ReferenceCountUtil.release(server);
        }
    }

    /** Returns true if BoringSSL has failed a handshake that the JDK might complete. */
    public static boolean mayBeIncompatible(Throwable failure) {
        return reason(failure).isPresent()
                && receivedAlert(failure)
                        .filter(UNRELATED_ALERT.asMatchPredicate())
                        .isEmpty();
    }

    /** Returns the name of the peer's alert, such as {@code unknown_ca}, if the failure is BoringSSL's report of one. */
    public static Optional<String> receivedAlert(Throwable failure) {
        return reason(failure)
                .map(ALERT::matcher)
                .filter(Matcher::matches)
                .map(alert -> alert.group(1).toLowerCase(Locale.ROOT));
    }

    private static Optional<String> reason(Throwable failure) {
        return REASON.matcher(String.valueOf(failure.getMessage()))
                .results()
                .findFirst()
                .map(match -> match.group(1));
    }
}
