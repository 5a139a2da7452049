// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.net.BadPem;
import io.tagbahn.net.Pem;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** The TLS settings for the API server, which are rebuilt when a certificate or key has changed. Thread-safe. */
final class ApiServerTls {

    private record Material(Optional<PemSource> authority, Optional<Credentials.KeyPair> keyPair) {}

    private record Built(Material material, SSLSocketFactory sockets) {}

    private final ApiServerConfig config;
    private Optional<Built> built = Optional.empty();

    ApiServerTls(ApiServerConfig config) {
        this.config = config;
    }

    synchronized SSLSocketFactory sockets(Credentials credentials) {
        Material material = new Material(
                config.authority().map(PemSource::loaded), credentials.keyPair().map(Credentials.KeyPair::loaded));
        if (built.isEmpty() || !built.get().material().equals(material)) {
            try {
                SSLContext context = SSLContext.getInstance("TLS");
                context.init(
                        material.keyPair().isEmpty()
                                ? null
                                : keys(material.keyPair().get()),
                        trust(material.authority()),
                        null);
                built = Optional.of(new Built(material, context.getSocketFactory()));
            } catch (BadPem | GeneralSecurityException | IOException e) {
                throw new InvalidArgument(
                        "--kubeconfig", "cannot use the certificates or the key: " + Causes.describe(e));
            }
        }
        return built.get().sockets();
    }

    private static KeyManager[] keys(Credentials.KeyPair pair) throws BadPem, GeneralSecurityException, IOException {
        PemSource certificate = pair.certificate();
        List<X509Certificate> chain = Pem.certificates(certificate.name(), certificate.bytes());
        return Pem.keyManagers(
                Pem.privateKey(
                        pair.key().name(), pair.key().bytes(), chain.get(0).getPublicKey(), certificate.name()),
                chain);
    }

    /** Returns null for the public CAs. */
    private TrustManager @Nullable [] trust(Optional<PemSource> authority)
            throws BadPem, GeneralSecurityException, IOException {
        if (config.insecure()) {
            return InsecureTrustManagerFactory.INSTANCE.getTrustManagers();
        }
        return authority.isEmpty()
                ? null
                : Pem.trustManagers(
                        Pem.certificates(authority.get().name(), authority.get().bytes()));
    }
}
