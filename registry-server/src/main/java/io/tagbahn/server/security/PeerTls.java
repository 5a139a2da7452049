// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import io.tagbahn.net.BoringSsl;
import io.tagbahn.net.TlsProvider;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mutual TLS 1.3 between nodes, with certificates issued by the cluster's CA.
 *
 * <p>The certificate must also name this cluster, so clusters can share a CA. When a node connects to a known member,
 * the certificate must name that member or be a wildcard. Addresses are not checked, since they change and prove
 * nothing.
 *
 * <p>Sessions are never resumed, so every connection is checked against the current keys.
 */
final class PeerTls implements TlsProvider {

    private static final Logger log = LoggerFactory.getLogger(PeerTls.class);

    private final Supplier<NodeKeys> keys;
    private final boolean client;
    private final String cluster;
    private final Optional<String> expected;

    /**
     * Creates one side of the connection.
     *
     * @param expected id of the remote node, if known
     */
    PeerTls(Supplier<NodeKeys> keys, boolean client, String cluster, Optional<String> expected) {
        this.keys = keys;
        this.client = client;
        this.cluster = cluster;
        this.expected = expected;
    }

    @Override
    public SSLEngine newEngine() {
        return (client ? keys.get().connecting() : keys.get().accepting()).newEngine();
    }

    /** The other node may have a type of key that only the JDK can verify. Nodes retry their connections, so one failure does no harm. */
    @Override
    public void handshakeFailed(Throwable failure) {
        if (BoringSsl.mayBeIncompatible(failure) && keys.get().releaseBoringSsl()) {
            log.info(
                    "TLS between nodes uses the JDK until the keys are reloaded, because BoringSSL may not support another node's key: {}",
                    failure.getMessage());
        }
    }

    @Override
    public String admit(SSLSession session) throws SSLException {
        Certificate[] chain = session.getPeerCertificates();
        if (chain.length == 0 || !(chain[0] instanceof X509Certificate certificate)) {
            throw new SSLPeerUnverifiedException("the peer presented no certificate");
        }
        CertifiedName name = CertifiedName.in(certificate)
                .orElseThrow(() -> new SSLPeerUnverifiedException(
                        "the certificate of " + certificate.getSubjectX500Principal() + " does not identify a node"));
        if (!name.cluster().equals(cluster)) {
            throw new SSLPeerUnverifiedException("the certificate " + name + " is not for cluster " + cluster);
        }
        if (expected.isPresent() && !name.matches(expected.get())) {
            throw new SSLPeerUnverifiedException(
                    "the certificate " + name + " is not for the expected node " + expected.get());
        }
        return name.node().orElse(CertifiedName.ANY);
    }
}
