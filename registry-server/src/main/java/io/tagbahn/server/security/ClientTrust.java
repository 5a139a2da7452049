// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;

/**
 * Verifies certificates on a public port that requires them. Besides clients, the nodes of this cluster pass the handshake, so that
 * they can join. {@link #isOnlyMember} tells the two apart afterwards.
 */
final class ClientTrust implements X509TrustManager {

    private final X509TrustManager clients;
    private final Optional<ClusterKeys> keys;

    ClientTrust(X509TrustManager clients, Optional<ClusterKeys> keys) {
        this.clients = clients;
        this.keys = keys;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        if (isOnlyMember(chain)) {
            keys.orElseThrow().current().trust().checkClientTrusted(chain, authType);
        } else {
            clients.checkClientTrusted(chain, authType);
        }
    }

    /** Returns true if the chain names a node of this cluster, and the CAs for clients do not vouch for it. */
    boolean isOnlyMember(X509Certificate[] chain) {
        Optional<String> cluster = keys.map(own -> own.current().name().cluster());
        if (cluster.isEmpty() || !cluster.equals(CertifiedName.in(chain[0]).map(CertifiedName::cluster))) {
            return false;
        }
        try {
            clients.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            return false;
        } catch (CertificateException e) {
            return true;
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("this trust manager does not accept server certificates");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return Stream.concat(
                        Stream.of(clients),
                        keys.stream().map(own -> own.current().trust()))
                .flatMap(trust -> Arrays.stream(trust.getAcceptedIssuers()))
                .toArray(X509Certificate[]::new);
    }
}
