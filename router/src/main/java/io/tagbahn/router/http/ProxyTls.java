// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.net.BadPem;
import io.tagbahn.net.Pem;
import io.tagbahn.net.TlsContext;
import io.tagbahn.net.TlsIdentity;
import io.tagbahn.text.Causes;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.X509KeyManager;

/**
 * The PEM files for TLS on both sides of the proxy.
 *
 * @param listener the proxy's certificate towards clients; without it, the listener is unencrypted
 * @param upstreamAuthorities the CAs that verify instances; without them, the JDK's public CAs
 * @param upstream the proxy's certificate towards instances that ask for one
 */
public record ProxyTls(Optional<Identity> listener, Optional<Path> upstreamAuthorities, Optional<Identity> upstream) {

    public static final ProxyTls NONE = new ProxyTls(Optional.empty(), Optional.empty(), Optional.empty());

    static final List<String> APPLICATION_PROTOCOLS = List.of("h2", "http/1.1");

    /** A certificate chain and its unencrypted private key. */
    public record Identity(Path certificate, Path key) {

        private LoadedIdentity load(Optional<LoadedIdentity> current) {
            try {
                TlsIdentity identity = TlsIdentity.readValid(certificate, key, Instant.now(), "pass a PEM file")
                        .replacing(current.map(LoadedIdentity::identity));
                return new LoadedIdentity(KeyCertOptions.wrap((X509KeyManager) identity.keyManagers()[0]), identity);
            } catch (BadPem | GeneralSecurityException | IOException e) {
                throw new InvalidArgument("TLS", Causes.describe(e));
            }
        }
    }

    record LoadedIdentity(KeyCertOptions options, TlsIdentity identity) {}

    /** The contents of the files. */
    record Loaded(
            Optional<TrustOptions> upstreamTrust,
            Optional<LoadedIdentity> listener,
            Optional<LoadedIdentity> upstream,
            Optional<TlsContext> listenerContext) {}

    /** @throws InvalidArgument if a file is unusable */
    Loaded load(Optional<Loaded> current) {
        Optional<LoadedIdentity> own = listener.map(identity -> identity.load(current.flatMap(Loaded::listener)));
        return new Loaded(
                upstreamAuthorities.map(ProxyTls::trust),
                own,
                upstream.map(identity -> identity.load(current.flatMap(Loaded::upstream))),
                // This comes last, so that an unusable file leaks no native memory.
                own.map(ProxyTls::listenerContext));
    }

    private static TlsContext listenerContext(LoadedIdentity own) {
        try {
            return TlsContext.acceptingClients(own.identity(), APPLICATION_PROTOCOLS);
        } catch (GeneralSecurityException | IOException e) {
            throw new InvalidArgument("TLS", Causes.describe(e));
        }
    }

    List<Path> files() {
        return Stream.concat(
                        Stream.concat(listener.stream(), upstream.stream())
                                .flatMap(identity -> Stream.of(identity.certificate(), identity.key())),
                        upstreamAuthorities.stream())
                .toList();
    }

    private static TrustOptions trust(Path authorities) {
        try {
            return TrustOptions.wrap(Pem.trustManagers(Pem.certificates(authorities, "pass PEM certificates"))[0]);
        } catch (BadPem | GeneralSecurityException | IOException e) {
            throw new InvalidArgument("TLS", Causes.describe(e));
        }
    }
}
