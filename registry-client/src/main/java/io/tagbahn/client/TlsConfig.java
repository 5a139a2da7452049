// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.Secrets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * TLS settings for connections to registry nodes. A node's certificate must be valid for the host name or address that
 * the client connects to.
 *
 * <p>The files may be replaced at runtime; new connections pick up the changes.
 *
 * @param authorities PEM file of trusted CA certificates; if empty, the JVM's default trust store is used
 * @param certificate PEM file of the client certificate for mutual TLS; requires {@code key}
 * @param key PEM file of the certificate's unencrypted private key
 */
public record TlsConfig(Optional<Path> authorities, Optional<Path> certificate, Optional<Path> key) {

    public TlsConfig {
        authorities.ifPresent(file -> Secrets.checkFileName("tls.authorities", file));
        certificate.ifPresent(file -> Secrets.checkFileName("tls.certificate", file));
        key.ifPresent(file -> Secrets.checkFileName("tls.key", file));
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException(
                    "certificate and key must be set together, got certificate " + certificate + " and key " + key);
        }
    }

    /** Returns settings that use the JVM's default trust store and no client certificate. */
    public static TlsConfig defaults() {
        return new TlsConfig(Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Returns settings that trust only the CA certificates in this PEM file. */
    public static TlsConfig trusting(Path authorities) {
        return defaults().withAuthorities(authorities);
    }

    public TlsConfig withAuthorities(Path newAuthorities) {
        return new TlsConfig(Optional.of(newAuthorities), certificate, key);
    }

    public TlsConfig withCertificate(Path newCertificate, Path newKey) {
        return new TlsConfig(authorities, Optional.of(newCertificate), Optional.of(newKey));
    }
}
