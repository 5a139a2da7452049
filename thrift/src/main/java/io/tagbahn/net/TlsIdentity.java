// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/**
 * A private key, its certificate (the leaf) and the other certificates of its file, which may be in any order. Immutable.
 *
 * <p>With cross-signed issuers, several certification paths lead up from the leaf (RFC 4158). Peers get all certificates, and
 * choose a path to a root that they trust. The identity's validity is that of the best path at the time of reading.
 */
public final class TlsIdentity {

    private static final int CERTIFICATES_MAX = 32;

    /** The leaf and its own issuer. */
    private static final int ESSENTIAL_CERTIFICATES = 2;

    private final Path file;
    private final PrivateKey key;
    private final Instant readAt;

    /** The issuers of each certificate, in the order in which peers get the certificates. */
    private final Map<X509Certificate, List<X509Certificate>> issuers = new LinkedHashMap<>();

    private final List<X509Certificate> bestPath;

    private TlsIdentity(Path file, PrivateKey key, X509Certificate leaf, List<X509Certificate> all, Instant now) {
        this.file = file;
        this.key = key;
        this.readAt = now;
        addWithIssuers(leaf, all);
        all.forEach(certificate -> addWithIssuers(certificate, all));
        this.bestPath = bestPathFrom(List.of(leaf));
    }

    /**
     * Reads the identity of a server, whose leaf must be valid at {@code now}.
     *
     * @param remedy advice for the error message if a file does not exist
     */
    public static TlsIdentity readValid(Path file, Path keyFile, Instant now, String remedy) throws BadPem {
        TlsIdentity identity = of(file, Pem.certificates(file, remedy), keyFile, Pem.bytes(keyFile, remedy), now);
        identity.checkValid(identity.leaf());
        return identity;
    }

    /** Finds the certificate that belongs to a key. The files only name the content in errors. */
    public static TlsIdentity of(
            Path file, List<X509Certificate> certificates, Path keyFile, byte[] keyContent, Instant now) throws BadPem {
        // Among valid certificates the file's order stays, because OpenSSL follows only the first issuer that fits.
        List<X509Certificate> all = certificates.stream()
                .distinct()
                .sorted(Comparator.comparing((X509Certificate each) -> each.getBasicConstraints() >= 0)
                        .thenComparing(each -> !isValid(each, now)))
                .toList();
        if (all.size() > CERTIFICATES_MAX) {
            throw new BadPem(file, "a chain has at most " + CERTIFICATES_MAX + " certificates, got " + all.size());
        }
        List<BadPem> mismatches = new ArrayList<>();
        for (X509Certificate leaf : all) {
            try {
                return new TlsIdentity(
                        file, Pem.privateKey(keyFile, keyContent, leaf.getPublicKey(), file), leaf, all, now);
            } catch (BadPem e) {
                mismatches.add(e);
            }
        }
        throw mismatches.get(0);
    }

    private void addWithIssuers(X509Certificate certificate, List<X509Certificate> all) {
        if (!issuers.containsKey(certificate)) {
            List<X509Certificate> found =
                    all.stream().filter(each -> hasIssued(each, certificate)).toList();
            issuers.put(certificate, found);
            found.forEach(issuer -> addWithIssuers(issuer, all));
        }
    }

    private static boolean hasIssued(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /**
     * Extends a path so that it is valid, and stays so for as long as possible. Expired certificates at its top do not count. A CA
     * appends such a cross-certificate of its root for old peers, and all other peers trust that root itself.
     */
    private List<X509Certificate> bestPathFrom(List<X509Certificate> start) {
        return issuers.getOrDefault(start.get(start.size() - 1), List.of()).stream()
                .filter(issuer ->
                        start.stream().noneMatch(each -> each.getPublicKey().equals(issuer.getPublicKey())))
                .map(issuer -> bestPathFrom(
                        Stream.concat(start.stream(), Stream.of(issuer)).toList()))
                .filter(path -> path.size() <= ESSENTIAL_CERTIFICATES || !hasExpired(path.get(path.size() - 1), readAt))
                .max(Comparator.comparing(this::isValidPath)
                        .thenComparing(path -> firstToExpire(path).getNotAfter()))
                .orElse(start);
    }

    private boolean isValidPath(List<X509Certificate> path) {
        return path.stream().allMatch(certificate -> isValid(certificate, readAt));
    }

    private static boolean isValid(X509Certificate certificate, Instant now) {
        return !hasExpired(certificate, now)
                && !now.isBefore(certificate.getNotBefore().toInstant());
    }

    private static boolean hasExpired(X509Certificate certificate, Instant now) {
        return now.isAfter(certificate.getNotAfter().toInstant());
    }

    private static X509Certificate firstToExpire(List<X509Certificate> path) {
        return Collections.min(path, Comparator.comparing(X509Certificate::getNotAfter));
    }

    /** Refuses to replace an identity that is still valid, unless this one is valid too. */
    public void checkMayReplace(Optional<TlsIdentity> current) throws BadPem {
        if (current.isPresent() && isValidPath(current.get().bestPath)) {
            for (X509Certificate certificate : bestPath) {
                checkValid(certificate);
            }
        }
    }

    private void checkValid(X509Certificate certificate) throws BadPem {
        String name = certificate.equals(leaf())
                ? "the certificate"
                : "the certificate of the issuer " + certificate.getSubjectX500Principal();
        if (hasExpired(certificate, readAt)) {
            throw new BadPem(
                    file, name + " expired at " + certificate.getNotAfter().toInstant() + "; replace it");
        }
        if (!isValid(certificate, readAt)) {
            Instant from = certificate.getNotBefore().toInstant();
            throw new BadPem(file, name + " is not valid before " + from + "; check this machine's clock");
        }
    }

    public X509Certificate leaf() {
        return bestPath.get(0);
    }

    /** Returns all certificates, leaf first. */
    public List<X509Certificate> chain() {
        return List.copyOf(issuers.keySet());
    }

    public KeyManager[] keyManagers() throws GeneralSecurityException, IOException {
        return Pem.keyManagers(key, chain());
    }

    KeyManagerFactory keyManagerFactory() throws GeneralSecurityException, IOException {
        return Pem.keyManagerFactory(key, chain());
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
