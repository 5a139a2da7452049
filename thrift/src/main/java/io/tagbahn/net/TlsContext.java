// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the TLS engines of a node or router for one version of its keys. It uses BoringSSL where that works, and otherwise the JDK.
 * Thread-safe.
 */
public final class TlsContext {

    private static final Logger log = LoggerFactory.getLogger(TlsContext.class);

    private final SslContext jdk;

    @GuardedBy("this")
    private @Nullable SslContext boringSsl;

    private TlsContext(SslContextBuilder builder) throws GeneralSecurityException, SSLException {
        this.jdk = builder.ciphers(TlsPolicy.cipherSuites(), SupportedCipherSuiteFilter.INSTANCE)
                .sessionCacheSize(1)
                .sslProvider(SslProvider.JDK)
                .build();
    }

    /**
     * Creates the context of a port that asks its clients for no certificate.
     *
     * @param applicationProtocols the protocols that ALPN offers, if any
     */
    public static TlsContext acceptingClients(TlsIdentity identity, List<String> applicationProtocols)
            throws GeneralSecurityException, IOException {
        SslContextBuilder builder = SslContextBuilder.forServer(keys(identity))
                .protocols(TlsPolicy.serverProtocols())
                .trustManager(Pem.trustManagers(List.of())[0]);
        if (!applicationProtocols.isEmpty()) {
            builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    applicationProtocols));
        }
        return preferBoringSsl(builder, identity);
    }

    /**
     * Creates the context of a port that requires client certificates. It always uses the JDK. BoringSSL would refuse clients with
     * P-521, EdDSA or RSA-PSS keys, netty-tcnative cannot configure that, and a client's key is unknown before its handshake.
     */
    public static TlsContext verifyingClients(TlsIdentity identity, TrustManager trust)
            throws GeneralSecurityException, IOException {
        return new TlsContext(verifyingServer(identity, trust).protocols(TlsPolicy.serverProtocols()));
    }

    /** Creates the server side of mutual TLS 1.3 between nodes. */
    public static TlsContext acceptingMembers(TlsIdentity identity, TrustManager trust)
            throws GeneralSecurityException, IOException {
        return preferBoringSsl(verifyingServer(identity, trust).protocols(TlsPolicy.TLS_1_3), identity);
    }

    /** Creates the client side of mutual TLS 1.3 between nodes, which does not check host names. */
    public static TlsContext connectingToMembers(TlsIdentity identity, TrustManager trust)
            throws GeneralSecurityException, IOException {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .keyManager(keys(identity))
                .trustManager(trust)
                .endpointIdentificationAlgorithm(null)
                .protocols(TlsPolicy.TLS_1_3);
        return preferBoringSsl(builder, identity);
    }

    private static SslContextBuilder verifyingServer(TlsIdentity identity, TrustManager trust)
            throws GeneralSecurityException, IOException {
        return SslContextBuilder.forServer(keys(identity)).trustManager(trust).clientAuth(ClientAuth.REQUIRE);
    }

    /** Without the cache, BoringSSL would parse the key and the chain in every handshake. */
    private static KeyManagerFactory keys(TlsIdentity identity) throws GeneralSecurityException, IOException {
        return new OpenSslCachingX509KeyManagerFactory(identity.keyManagerFactory());
    }

    private static TlsContext preferBoringSsl(SslContextBuilder builder, TlsIdentity identity)
            throws GeneralSecurityException, IOException {
        TlsContext context = new TlsContext(builder);
        if (BoringSsl.isAllowed() && BoringSsl.isAvailable()) {
            try {
                BoringSsl.checkSupports(keys(identity));
                synchronized (context) {
                    context.boringSsl = BoringSsl.build(builder);
                }
            } catch (SSLException e) {
                log.debug("BoringSSL cannot use the keys of {}", identity.leaf().getSubjectX500Principal(), e);
            }
        }
        return context;
    }

    /** Creates an engine, which its {@code SslHandler} frees. Cheap enough for an event loop. */
    public synchronized SSLEngine newEngine() {
        return (boringSsl == null ? jdk : boringSsl).newEngine(ByteBufAllocator.DEFAULT);
    }

    /** Names the implementation of new engines, for the log. */
    public synchronized String implementation() {
        return boringSsl == null ? "the JDK" : "BoringSSL";
    }

    /**
     * Frees BoringSSL's native memory once the open connections have closed. Later engines come from the JDK, so a connection that
     * races with a reload still works.
     *
     * @return whether BoringSSL was in use
     */
    public synchronized boolean releaseBoringSsl() {
        boolean wasInUse = boringSsl != null;
        ReferenceCountUtil.release(boringSsl);
        boringSsl = null;
        return wasInUse;
    }
}
