// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import static io.tagbahn.net.CertificationPaths.firstToExpire;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/**
 * A private key, its certificate (the leaf) and its issuers. Their file may be in any order, and may hold other certificates. Immutable.
 *
 * <p>Peers get the certificates of all {@link CertificationPaths}, and choose a path to a root that they trust. The identity's validity
 * is that of the best path at the time of reading.
 */
public final class TlsIdentity {

    /** The JDK refuses a longer list from a peer. */
    private static final int PRESENTED_MAX = 10;

    private record Source(Path file, PrivateKey key, boolean hasAuthorities, Instant readAt) {}

    private final Source source;
    private final CertificationPaths paths;
    private final List<X509Certificate> chain;
    private final List<X509Certificate> bestPath;
    private final Optional<String> rotation;

    /** @param preferred valid paths that go first, because OpenSSL follows only the first issuer that fits */
    private TlsIdentity(
            Source source, CertificationPaths paths, List<List<X509Certificate>> preferred, Optional<String> rotation) {
        this.source = source;
        this.paths = paths;
        this.rotation = rotation;
        List<X509Certificate> best = paths.best();
        this.bestPath =
                paths.isValid(best) ? best : paths.bestOf(preferred.stream()).orElse(best);
        this.chain = Stream.of(preferred, paths.longestValid(), List.of(paths.certificates()))
                .flatMap(List::stream)
                .flatMap(List::stream)
                .distinct()
                .limit(Math.max(PRESENTED_MAX, bestPath.size()))
                .toList();
    }

    /**
     * Reads the identity of a server, whose leaf must be valid at {@code now}.
     *
     * @param remedy advice for the error message if a file does not exist
     */
    public static TlsIdentity readValid(Path file, Path keyFile, Instant now, String remedy) throws BadPem {
        TlsIdentity identity = of(file, Pem.certificates(file, remedy), keyFile, Pem.bytes(keyFile, remedy), now);
        identity.refuse(identity.paths.problem(List.of(identity.leaf())));
        return identity;
    }

    /** Finds the certificate that belongs to a key. The files only name the content in errors. */
    public static TlsIdentity of(
            Path file, List<X509Certificate> certificates, Path keyFile, byte[] keyContent, Instant now) throws BadPem {
        List<X509Certificate> all = certificates.stream()
                .distinct()
                .sorted(Comparator.comparing((X509Certificate each) -> each.getBasicConstraints() >= 0)
                        .thenComparing(each -> !CertificationPaths.isCurrent(each, now)))
                .toList();
        List<BadPem> mismatches = new ArrayList<>();
        for (X509Certificate leaf : all) {
            PrivateKey key;
            try {
                key = Pem.privateKey(keyFile, keyContent, leaf.getPublicKey(), file);
            } catch (BadPem e) {
                mismatches.add(e);
                continue;
            }
            boolean hasAuthorities =
                    all.stream().anyMatch(each -> !each.equals(leaf) && each.getBasicConstraints() >= 0);
            return new TlsIdentity(
                    new Source(file, key, hasAuthorities, now),
                    new CertificationPaths(file, leaf, all, now),
                    List.of(),
                    Optional.empty());
        }
        throw mismatches.get(0);
    }

    /**
     * Returns this identity as the successor of the current one, with the paths to the current roots first.
     *
     * @throws BadPem if the peers that accept the current chain would refuse this one, unless it is a valid chain to another root
     */
    public TlsIdentity replacing(Optional<TlsIdentity> current) throws BadPem {
        if (current.isEmpty()) {
            return this;
        }
        ChainRenewal renewal = new ChainRenewal(
                new CertificationPaths(source.file(), current.get().leaf(), current.get().chain, source.readAt()),
                paths);
        refuse(renewal.problem(source.hasAuthorities()));
        return new TlsIdentity(source, paths, renewal.preferredPaths(), renewal.rotation());
    }

    private void refuse(Optional<String> problem) throws BadPem {
        if (problem.isPresent()) {
            throw new BadPem(source.file(), problem.get());
        }
    }

    /** Returns a message for the log if this identity does not lead to a root of the one that it has replaced. */
    public Optional<String> rotation() {
        return rotation.map(change -> source.file() + ": " + change);
    }

    public X509Certificate leaf() {
        return paths.leaf();
    }

    /** Returns the certificates that peers get, leaf first. */
    public List<X509Certificate> chain() {
        return chain;
    }

    public KeyManager[] keyManagers() throws GeneralSecurityException, IOException {
        return Pem.keyManagers(source.key(), chain);
    }

    KeyManagerFactory keyManagerFactory() throws GeneralSecurityException, IOException {
        return Pem.keyManagerFactory(source.key(), chain);
    }

    public Instant expiresAt() {
        return firstToExpire(bestPath).getNotAfter().toInstant();
    }

    /** Returns the whole validity period of the certificate that sets {@link #expiresAt}. */
    public Duration lifetime() {
        return Duration.between(firstToExpire(bestPath).getNotBefore().toInstant(), expiresAt());
    }

    /** Returns true if less than the notice and less than a quarter of the lifetime remain. Automatic renewals come earlier. */
    public boolean expiresSoon(Duration notice, Instant now) {
        return now.plus(Collections.min(List.of(notice, lifetime().dividedBy(4))))
                .isAfter(expiresAt());
    }
}
