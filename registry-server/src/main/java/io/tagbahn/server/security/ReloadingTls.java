// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import io.tagbahn.net.BadPem;
import io.tagbahn.net.Pem;
import io.tagbahn.net.ReloadedFiles;
import io.tagbahn.net.TlsContext;
import io.tagbahn.net.TlsIdentity;
import io.tagbahn.net.TlsProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS 1.3 and 1.2 for the client-facing ports, with a certificate that can be replaced while the node runs.
 *
 * <p>{@link #refresh()} checks the files for changes. A new certificate applies to new connections. See {@link ReloadedFiles} for
 * what happens if the files are unusable.
 */
public final class ReloadingTls implements TlsProvider, AutoCloseable {

    private static final Duration EXPIRY_NOTICE = Duration.ofDays(14);
    private static final String REMEDY = "check the settings tls.cert, tls.key and tls.client-ca";

    private static final Set<String> JOIN_METHODS = Set.of("memberAddress", "isNewNode");
    private static final Logger log = LoggerFactory.getLogger(ReloadingTls.class);

    private final TlsFiles files;
    private final Optional<ClusterKeys> keys;
    private final InstantSource clock;
    private final ReloadedFiles<Loaded> loaded;
    private Instant expiryWarnedAt = Instant.MIN;

    private record Loaded(TlsContext context, SSLContext seeking, TlsIdentity identity, ClientTrust trust) {}

    private ReloadingTls(TlsFiles files, Optional<ClusterKeys> keys, InstantSource clock) throws BadKeys {
        this.files = files;
        this.keys = keys;
        this.clock = clock;
        this.loaded = new ReloadedFiles<>("the TLS certificate", files.all(), this::read, log::warn);
        logLoaded("loaded");
    }

    /**
     * Loads the certificate and key.
     *
     * @param keys identify the nodes that may join through this one without a client certificate
     * @throws BadKeys if a file is missing or corrupt, or the files do not match
     */
    public static ReloadingTls open(TlsFiles files, Optional<ClusterKeys> keys, InstantSource clock) throws BadKeys {
        return new ReloadingTls(files, keys, clock);
    }

    private Loaded read(Optional<Loaded> current) throws BadKeys {
        try {
            return readAll(current, clock.instant());
        } catch (BadPem e) {
            throw new BadKeys(e);
        }
    }

    private Loaded readAll(Optional<Loaded> current, Instant now) throws BadKeys, BadPem {
        Path file = files.certificate();
        TlsIdentity identity =
                TlsIdentity.readValid(file, files.key(), now, REMEDY).replacing(current.map(Loaded::identity));
        try {
            List<X509Certificate> authorities = files.clientAuthorities().isPresent()
                    ? Pem.certificates(files.clientAuthorities().get(), REMEDY)
                    : identity.chain(); // unused: clients are not asked for a certificate
            ClientTrust trust = new ClientTrust((X509TrustManager) Pem.trustManagers(authorities)[0], keys);
            SSLContext seeking = SeedTls.context(identity.keyManagers());
            TlsContext context = files.clientAuthorities().isPresent()
                    ? TlsContext.verifyingClients(identity, trust)
                    : TlsContext.acceptingClients(identity, List.of());
            return new Loaded(context, seeking, identity, trust);
        } catch (GeneralSecurityException | IOException e) {
            throw new BadKeys(file, e);
        }
    }

    /** Reloads the files if they have changed. Call every few seconds, but not on an event loop. */
    public synchronized void refresh() {
        Loaded previous = loaded.current();
        if (loaded.refresh()) {
            previous.context().releaseBoringSsl();
            logLoaded("reloaded");
            identity().rotation().ifPresent(log::warn);
        }
        warnOfExpiry();
    }

    /** Reloads the files even if they seem unchanged. */
    public synchronized void reload() {
        loaded.invalidate();
        refresh();
    }

    private void warnOfExpiry() {
        Instant ends = expiresAt();
        Instant now = clock.instant();
        if (identity().expiresSoon(EXPIRY_NOTICE, now) && now.isAfter(expiryWarnedAt.plus(Duration.ofDays(1)))) {
            expiryWarnedAt = now;
            log.warn(
                    "a certificate in {} expires at {}; replace the file, and the node will reload it",
                    files.certificate(),
                    ends);
        }
    }

    private void logLoaded(String action) {
        X509Certificate certificate = identity().leaf();
        log.info(
                "{} the TLS certificate of {} from {}, valid until {}; TLS uses {}",
                action,
                certificate.getSubjectX500Principal(),
                files.certificate(),
                expiresAt(),
                loaded.current().context().implementation());
    }

    /** Returns when the current certificate or one of its issuers expires. */
    public Instant expiresAt() {
        return identity().expiresAt();
    }

    public TlsIdentity identity() {
        return loaded.current().identity();
    }

    /** Creates the engine for a new client connection with the current certificate. Cheap enough for an event loop. */
    @Override
    public SSLEngine newEngine() {
        return loaded.current().context().newEngine();
    }

    /** Returns the subject of the client's certificate, or an empty string if client certificates are not required. */
    @Override
    public String admit(SSLSession session) throws SSLException {
        if (files.clientAuthorities().isEmpty()) {
            return "";
        }
        X509Certificate[] chain = peerChain(session);
        if (loaded.current().trust().isOnlyMember(chain)) {
            throw new SSLPeerUnverifiedException("the certificate of a node is not a client certificate");
        }
        return chain[0].getSubjectX500Principal().getName();
    }

    /** Lets a node that has only the cluster's keys ask for this node's gossip address. */
    @Override
    public Set<String> methodsWithoutAdmission(SSLSession session) {
        try {
            return loaded.current().trust().isOnlyMember(peerChain(session)) ? JOIN_METHODS : Set.of();
        } catch (SSLPeerUnverifiedException e) {
            return Set.of();
        }
    }

    private static X509Certificate[] peerChain(SSLSession session) throws SSLPeerUnverifiedException {
        Certificate[] chain = session.getPeerCertificates();
        if (chain.length == 0 || !(chain[0] instanceof X509Certificate)) {
            throw new SSLPeerUnverifiedException("the client presented no certificate");
        }
        return Arrays.copyOf(chain, chain.length, X509Certificate[].class);
    }

    /** Returns the client side of TLS for asking a seed's public port for its gossip address. */
    public TlsProvider seeking() {
        return SeedTls.of(() -> loaded.current().seeking());
    }

    @Override
    public void close() {
        loaded.current().context().releaseBoringSsl();
    }
}
