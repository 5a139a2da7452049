// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.TlsConfig;
import io.tagbahn.model.HostPort;
import io.tagbahn.net.BadPem;
import io.tagbahn.net.Pem;
import io.tagbahn.net.ReloadedFiles;
import io.tagbahn.net.TlsIdentity;
import io.tagbahn.net.TlsProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates TLS engines for connections to nodes, and reloads the certificate files when they change. */
public final class NodeTls {

    private static final Logger log = LoggerFactory.getLogger(NodeTls.class);
    private static final long RELOAD_CHECK_NANOS = Duration.ofSeconds(2).toNanos();
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};
    private static final String REMEDY = "specify the PEM file of the CA that signed the nodes' certificate";

    private record Loaded(SSLContext context, Optional<TlsIdentity> identity) {}

    private final TlsConfig config;
    private final LongSupplier nanos;
    private final ReloadedFiles<Loaded> loaded;
    private long nextNanos;
    /** The setting whose file is being read, for error messages. */
    private String reading = "tls";

    /** @throws UncheckedIOException if a file is unreadable or invalid */
    public NodeTls(TlsConfig config, LongSupplier nanos) {
        this.config = config;
        this.nanos = nanos;
        List<Path> files = Stream.of(config.authorities(), config.certificate(), config.key())
                .flatMap(Optional::stream)
                .toList();
        try {
            this.loaded = new ReloadedFiles<>("the TLS files", files, this::read, log::warn);
        } catch (BadPem e) {
            String message = String.valueOf(e.getMessage());
            throw new UncheckedIOException(reading + ": " + message, new IOException(message, e));
        }
        this.nextNanos = nanos.getAsLong() + RELOAD_CHECK_NANOS;
    }

    private Loaded read(Optional<Loaded> current) throws BadPem {
        Optional<TlsIdentity> identity = identity(current);
        try {
            SSLContext fresh = SSLContext.getInstance("TLS");
            KeyManager[] own = identity.isPresent() ? identity.get().keyManagers() : null;
            fresh.init(own, trusted().orElse(null), new SecureRandom());
            return new Loaded(fresh, identity);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot create a TLS context in this JVM", e);
        }
    }

    private Optional<TrustManager[]> trusted() throws BadPem, GeneralSecurityException, IOException {
        if (config.authorities().isEmpty()) {
            return Optional.empty(); // the JVM's default trust store
        }
        reading = "tls.authorities";
        return Optional.of(
                Pem.trustManagers(Pem.certificates(config.authorities().get(), REMEDY)));
    }

    private Optional<TlsIdentity> identity(Optional<Loaded> current) throws BadPem {
        if (config.certificate().isEmpty()) {
            return Optional.empty();
        }
        Path file = config.certificate().get();
        Path key = config.key().orElseThrow();
        reading = "tls.certificate";
        List<X509Certificate> chain = Pem.certificates(file, REMEDY);
        reading = "tls.key";
        TlsIdentity identity = TlsIdentity.of(file, chain, key, Pem.bytes(key, REMEDY), Instant.now())
                .replacing(current.flatMap(Loaded::identity));
        return Optional.of(identity);
    }

    private synchronized SSLContext context() {
        long nowNanos = nanos.getAsLong();
        if (nowNanos - nextNanos >= 0) {
            nextNanos = nowNanos + RELOAD_CHECK_NANOS;
            if (loaded.refresh()) {
                loaded.current().identity().flatMap(TlsIdentity::rotation).ifPresent(log::warn);
            }
        }
        return loaded.current().context();
    }

    /** Returns the TLS provider for one node. */
    public TlsProvider to(HostPort node) {
        return new TlsProvider() {
            @Override
            public SSLEngine newEngine() {
                SSLEngine engine = context().createSSLEngine(node.host().toString(), node.port());
                engine.setUseClientMode(true);
                SSLParameters parameters = engine.getSSLParameters();
                parameters.setProtocols(PROTOCOLS);
                // Verify the host name; otherwise any certificate signed by the CA would be accepted.
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                engine.setSSLParameters(parameters);
                return engine;
            }

            @Override
            public String admit(SSLSession session) {
                return node.toString(); // the engine has already verified the certificate
            }
        };
    }
}
