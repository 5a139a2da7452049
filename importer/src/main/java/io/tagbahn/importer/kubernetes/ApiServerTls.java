// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.net.BadPem;
import io.tagbahn.net.Pem;
import io.tagbahn.net.ReloadedFiles;
import io.tagbahn.net.TlsIdentity;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** The TLS settings for the API server, which are rebuilt when a certificate or key has changed. Thread-safe. */
final class ApiServerTls {

    private record Loaded(SSLSocketFactory sockets, Optional<TlsIdentity> identity) {}

    /** @param keyPair changes only if a credential plugin supplies it */
    private record Built(Optional<Credentials.KeyPair> keyPair, ReloadedFiles<Loaded> files) {}

    private final ApiServerConfig config;
    private Optional<Built> built = Optional.empty();

    ApiServerTls(ApiServerConfig config) {
        this.config = config;
    }

    synchronized SSLSocketFactory sockets(Credentials credentials) {
        Optional<Credentials.KeyPair> keyPair = credentials.keyPair();
        if (built.isPresent() && built.get().keyPair().equals(keyPair)) {
            ReloadedFiles<Loaded> files = built.get().files();
            if (files.refresh()) {
                files.current().identity().flatMap(TlsIdentity::rotation).ifPresent(config.warnings());
            }
        } else {
            ReloadedFiles<Loaded> files = new ReloadedFiles<>(
                    "the certificates for Kubernetes",
                    files(keyPair),
                    current -> load(keyPair, current),
                    config.warnings());
            built = Optional.of(new Built(keyPair, files));
        }
        return built.orElseThrow().files().current().sockets();
    }

    private List<Path> files(Optional<Credentials.KeyPair> keyPair) {
        return Stream.concat(
                        config.authority().stream(),
                        keyPair.stream().flatMap(pair -> Stream.of(pair.certificate(), pair.key())))
                .filter(PemSource::isFile)
                .map(PemSource::name)
                .toList();
    }

    private Loaded load(Optional<Credentials.KeyPair> keyPair, Optional<Loaded> current) {
        try {
            TlsIdentity identity = null;
            KeyManager[] keys = null;
            if (keyPair.isPresent()) {
                PemSource certificate = keyPair.get().certificate();
                PemSource key = keyPair.get().key();
                List<X509Certificate> chain = Pem.certificates(certificate.name(), certificate.bytes());
                identity = TlsIdentity.of(certificate.name(), chain, key.name(), key.bytes(), Instant.now())
                        .replacing(current.flatMap(Loaded::identity));
                keys = identity.keyManagers();
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust(config.authority()), null);
            return new Loaded(context.getSocketFactory(), Optional.ofNullable(identity));
        } catch (BadPem | GeneralSecurityException | IOException e) {
            throw new InvalidArgument("--kubeconfig", "cannot use the certificates or the key: " + Causes.describe(e));
        }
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
