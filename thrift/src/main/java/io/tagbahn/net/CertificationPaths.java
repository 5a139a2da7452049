// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The certification paths that lead up from a leaf through the certificates of a file (RFC 4158), judged at one time. With
 * cross-signed issuers, there are several. A path is a list that starts with the leaf. Immutable.
 */
final class CertificationPaths {

    private static final int CERTIFICATES_MAX = 32;

    /** The leaf and its own issuer. */
    private static final int ESSENTIAL_CERTIFICATES = 2;

    /** The position of {@code keyCertSign} in the key usage extension. */
    private static final int KEY_CERT_SIGN = 5;

    private final X509Certificate leaf;
    private final Instant now;

    /** The issuers of each certificate that is on a path, in the order of the candidates. */
    private final Map<X509Certificate, List<X509Certificate>> issuers = new LinkedHashMap<>();

    /** @param file names the candidates in errors */
    CertificationPaths(Path file, X509Certificate leaf, List<X509Certificate> candidates, Instant now) throws BadPem {
        this.leaf = leaf;
        this.now = now;
        addWithIssuers(leaf, candidates);
        if (issuers.size() > CERTIFICATES_MAX) {
            throw new BadPem(
                    file,
                    "a chain has at most " + CERTIFICATES_MAX
                            + " certificates; remove the issuers that no client needs");
        }
    }

    private void addWithIssuers(X509Certificate certificate, List<X509Certificate> candidates) {
        if (!issuers.containsKey(certificate) && issuers.size() <= CERTIFICATES_MAX) {
            List<X509Certificate> found = candidates.stream()
                    .filter(each -> hasIssued(each, certificate))
                    .toList();
            issuers.put(certificate, found);
            found.forEach(issuer -> addWithIssuers(issuer, candidates));
        }
    }

    static boolean hasIssued(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            // Peers may have an algorithm or a curve that this JVM lacks, so the name has to suffice.
            return e instanceof NoSuchAlgorithmException
                    || String.valueOf(e.getMessage()).contains("Curve not supported");
        }
    }

    X509Certificate leaf() {
        return leaf;
    }

    /** Returns the certificates that are on any path, leaf first. */
    List<X509Certificate> certificates() {
        return List.copyOf(issuers.keySet());
    }

    List<X509Certificate> issuersOf(X509Certificate certificate) {
        return issuers.getOrDefault(certificate, List.of());
    }

    boolean isSelfSigned(X509Certificate certificate) {
        return issuersOf(certificate).contains(certificate);
    }

    /** Returns every path, each before those that extend it. */
    Stream<List<X509Certificate>> all() {
        return allFrom(List.of(leaf));
    }

    private Stream<List<X509Certificate>> allFrom(List<X509Certificate> path) {
        return Stream.concat(Stream.of(path), extensions(path).flatMap(this::allFrom));
    }

    /** Returns the valid paths that no valid issuer extends. */
    List<List<X509Certificate>> longestValid() {
        return all().filter(path -> isValid(path) && extensions(path).noneMatch(this::isValid))
                .toList();
    }

    private Stream<List<X509Certificate>> extensions(List<X509Certificate> path) {
        return issuersOf(top(path)).stream()
                .filter(issuer ->
                        path.stream().noneMatch(each -> each.getPublicKey().equals(issuer.getPublicKey())))
                .map(issuer -> Stream.concat(path.stream(), Stream.of(issuer)).toList());
    }

    /**
     * Returns a path that is valid, and stays so for as long as possible. Expired certificates at its top do not count. A CA
     * appends such a cross-certificate of its root for old peers, and all other peers trust that root itself.
     */
    List<X509Certificate> best() {
        return bestFrom(List.of(leaf));
    }

    private List<X509Certificate> bestFrom(List<X509Certificate> start) {
        return bestOf(extensions(start)
                        .map(this::bestFrom)
                        .filter(path -> path.size() <= ESSENTIAL_CERTIFICATES || !hasExpired(top(path), now)))
                .orElse(start);
    }

    /** Prefers a valid path, and then the one that expires last. */
    Optional<List<X509Certificate>> bestOf(Stream<List<X509Certificate>> paths) {
        return paths.max(Comparator.comparing(this::isValid)
                .thenComparing(path -> firstToExpire(path).getNotAfter()));
    }

    boolean isValid(List<X509Certificate> path) {
        return problem(path).isEmpty();
    }

    /** Says why peers would refuse a path. */
    Optional<String> problem(List<X509Certificate> path) {
        return IntStream.range(0, path.size())
                .boxed()
                .flatMap(index -> problem(path, index).stream())
                .findFirst();
    }

    private Optional<String> problem(List<X509Certificate> path, int index) {
        X509Certificate certificate = path.get(index);
        String problem;
        if (hasExpired(certificate, now)) {
            problem = " expired at " + certificate.getNotAfter().toInstant() + "; replace it";
        } else if (!isCurrent(certificate, now)) {
            problem = " is not valid before " + certificate.getNotBefore().toInstant() + "; check this machine's clock";
        } else if (index > 0 && !isSelfSigned(certificate) && !mayIssue(certificate, path.subList(1, index))) {
            problem = " may not issue this chain; check its basic constraints and its key usage";
        } else {
            return Optional.empty();
        }
        return Optional.of("the certificate"
                + (index == 0 ? "" : " of the issuer " + certificate.getSubjectX500Principal()) + problem);
    }

    /** Applies steps (k) to (n) of RFC 5280, section 6.1.4. */
    private static boolean mayIssue(X509Certificate issuer, List<X509Certificate> intermediatesBelow) {
        long length = intermediatesBelow.stream()
                .filter(each -> !each.getSubjectX500Principal().equals(each.getIssuerX500Principal()))
                .count();
        boolean[] usage = issuer.getKeyUsage();
        return issuer.getBasicConstraints() >= length && (usage == null || usage[KEY_CERT_SIGN]);
    }

    static boolean isCurrent(X509Certificate certificate, Instant now) {
        return !hasExpired(certificate, now)
                && !now.isBefore(certificate.getNotBefore().toInstant());
    }

    private static boolean hasExpired(X509Certificate certificate, Instant now) {
        return now.isAfter(certificate.getNotAfter().toInstant());
    }

    static X509Certificate top(List<X509Certificate> path) {
        return path.get(path.size() - 1);
    }

    static X509Certificate firstToExpire(List<X509Certificate> path) {
        return Collections.min(path, Comparator.comparing(X509Certificate::getNotAfter));
    }
}
