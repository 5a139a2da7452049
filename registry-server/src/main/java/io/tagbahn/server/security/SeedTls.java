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
 * TLS towards a seed's public port, which believes whatever certificate it shows.
 *
 * <p>All that is asked there is the address of its port for members. Nothing secret is sent, and whoever answers falsely
 * gains nothing: members prove by the cluster's keys who they are, and where there are none, anybody may join.
 */
public final class SeedTls implements TlsProvider {

    private final Supplier<SSLContext> context;

    private SeedTls(Supplier<SSLContext> context) {
        this.context = context;
    }

    /** For a node that has no certificate of its own. */
    public static TlsProvider plain() {
        return new SeedTls(() -> Plain.CONTEXT);
    }

    /** Made where it is needed: most clusters have no seed that speaks TLS, and the first use of TLS takes a while. */
    private static final class Plain {

        static final SSLContext CONTEXT = made();

        private static SSLContext made() {
            try {
                return context(null);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("every Java has TLS", e);
            }
        }
    }

    /** @param context of {@link #context}, asked for each connection */
    static TlsProvider of(Supplier<SSLContext> context) {
        return new SeedTls(context);
    }

    /** @param own shown to seeds that ask for a certificate; null where there is none */
    static SSLContext context(KeyManager @Nullable [] own) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own, new TrustManager[] {new Believing()}, new SecureRandom());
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

    /** An extended one: for any other, Java would check the certificate itself as well. */
    private static final class Believing extends X509ExtendedTrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("clients are not believed");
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
