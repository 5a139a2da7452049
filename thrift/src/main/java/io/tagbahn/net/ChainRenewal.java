// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import static io.tagbahn.net.CertificationPaths.hasIssued;
import static io.tagbahn.net.CertificationPaths.top;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges a renewed certificate chain as the peers that accept the current chain would.
 *
 * <p>Their trust stores are unknown, and a file often omits its root. The root of a path is therefore whichever CA has issued its top
 * certificate.
 */
final class ChainRenewal {

    private static final String AUTHORITY_KEY_IDENTIFIER = "2.5.29.35";

    private final CertificationPaths current;
    private final CertificationPaths renewed;

    /** For each valid current path, the best renewed path to its root, or else to the highest CA that both chains share. */
    private final List<List<X509Certificate>> successors = new ArrayList<>();

    private final List<String> abandonedRoots = new ArrayList<>();

    ChainRenewal(CertificationPaths current, CertificationPaths renewed) {
        this.current = current;
        this.renewed = renewed;
        for (List<X509Certificate> path : current.longestValid()) {
            Optional<List<X509Certificate>> successor = renewedPathToIssuerOf(top(path));
            if (successor.isEmpty()) {
                abandonedRoots.add(top(path).getIssuerX500Principal().toString());
            }
            for (int i = path.size() - 2; i >= 0 && successor.isEmpty(); i--) {
                successor = renewedPathToIssuerOf(path.get(i));
            }
            successor.ifPresent(successors::add);
        }
    }

    private Optional<List<X509Certificate>> renewedPathToIssuerOf(X509Certificate certificate) {
        List<X509Certificate> siblings = renewed.certificates().stream()
                .filter(each -> haveSameIssuer(certificate, each))
                .toList();
        return renewed.bestOf(renewed.all().filter(path -> siblings.contains(top(path))));
    }

    /** A new CA may have the name of the old one, so this also compares their keys as far as the files reveal them. */
    private boolean haveSameIssuer(X509Certificate old, X509Certificate fresh) {
        Optional<X509Certificate> issuer = Stream.concat(
                        current.issuersOf(old).stream(), renewed.issuersOf(fresh).stream())
                .findFirst();
        if (issuer.isPresent()) {
            return hasIssued(issuer.get(), old) && hasIssued(issuer.get(), fresh);
        }
        byte[] oldKey = old.getExtensionValue(AUTHORITY_KEY_IDENTIFIER);
        byte[] freshKey = fresh.getExtensionValue(AUTHORITY_KEY_IDENTIFIER);
        boolean areComparable = oldKey != null && freshKey != null && oldKey.length == freshKey.length;
        return old.getIssuerX500Principal().equals(fresh.getIssuerX500Principal())
                && (!areComparable || Arrays.equals(oldKey, freshKey));
    }

    /**
     * Says why the current chain must stay. Anything may replace a chain that no longer works.
     *
     * @param fileHasAuthorities whether the renewed file has any CA certificate besides the leaf
     */
    Optional<String> problem(boolean fileHasAuthorities) {
        if (!currentWorks()) {
            return Optional.empty();
        }
        Optional<String> invalid = successors.stream()
                .flatMap(path -> renewed.problem(path).stream())
                .findFirst();
        if (invalid.isPresent()
                || abandonedRoots.size() < current.longestValid().size()) {
            return invalid;
        }
        // A leaf alone has a successor here only if its issuer is an intermediate of the current chain.
        if (renewed.issuersOf(renewed.leaf()).isEmpty() && (fileHasAuthorities || !successors.isEmpty())) {
            return Optional.of("lacks the certificate of the issuer "
                    + renewed.leaf().getIssuerX500Principal() + "; add it to the file");
        }
        return renewed.problem(renewed.best());
    }

    private boolean currentWorks() {
        boolean needsNoIntermediate = current.issuersOf(current.leaf()).stream().allMatch(current::isSelfSigned);
        return current.longestValid().stream().anyMatch(path -> needsNoIntermediate || path.size() > 1);
    }

    /** Returns the valid paths of the renewed chain that the current peers need, in the order of the current chain. */
    List<List<X509Certificate>> preferredPaths() {
        return currentWorks() ? List.copyOf(successors) : List.of();
    }

    /** Describes the change if the renewed chain no longer leads to a root of the working current chain. */
    Optional<String> rotation() {
        if (abandonedRoots.isEmpty() || !currentWorks()) {
            return Optional.empty();
        }
        return Optional.of("the root CA has changed from "
                + abandonedRoots.stream().distinct().collect(Collectors.joining(" and ")) + " to "
                + top(renewed.best()).getIssuerX500Principal()
                + "; peers that trust only the former will refuse new connections."
                + " If the new issuer is an intermediate CA, add its certificate to the file");
    }
}
