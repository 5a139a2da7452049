// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import io.tagbahn.net.TlsProvider;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * TLS to a seed's public port, which accepts any server certificate.
 *
 * <p>The only requests are for a node's gossip address and its status, and nothing secret is sent. An impostor gains nothing: members
 * authenticate each other with the cluster's keys, and without keys anyone may join anyway.
 */
public final class SeedTls implements TlsProvider {

    private final Supplier<SSLContext> context;

    private SeedTls(Supplier<SSLContext> context) {
        this.context = context;
    }

    /** Returns a provider for a node that has no certificate of its own. */
    public static TlsProvider plain() {
        return new SeedTls(() -> Plain.CONTEXT);
    }

    /** Initialized lazily: most clusters have no seed with TLS, and the first use of TLS is slow. */
    private static final class Plain {

        static final SSLContext CONTEXT = made();

        private static SSLContext made() {
            try {
                return context(null);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this JVM does not provide TLS", e);
            }
        }
    }

    /** Returns a provider that gets a {@linkplain #context context} from the supplier for each connection. */
    static TlsProvider of(Supplier<SSLContext> context) {
        return new SeedTls(context);
    }

    /**
     * Creates a context.
     *
     * @param own the certificate for seeds that request one; null if there is none
     */
    static SSLContext context(KeyManager @Nullable [] own) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own, new TrustManager[] {new TrustAnyServer()}, new SecureRandom());
        return context;
    }

    @Override
    public SSLEngine newEngine() {
        SSLEngine engine = context.get().createSSLEngine();
        engine.setUseClientMode(true);
        return engine;
    }

    @Override
    public String admit(SSLSession session) {
        return "";
    }

    /** Must be an extended trust manager: the JDK wraps any other kind and adds checks of its own. */
    private static final class TrustAnyServer extends X509ExtendedTrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("this trust manager does not accept client certificates");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
