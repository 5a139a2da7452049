// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import java.util.List;
import java.util.stream.Stream;

/** The kinds of caller in {@link AccessTableTest}, and what each may do in the shop of {@link AccessShop}. */
enum TokenKind {
    NONE(""),
    INVALID(""),
    REVOKED(""),
    /** Has no token, and calls a node that allows anonymous reads. */
    ANONYMOUS("read"),
    FULL("read register operate ontology"),
    READ("read"),
    REGISTER("register"),
    OPERATE("operate"),
    ONTOLOGY("ontology"),
    // The limits, the services that the token sees, the terms that it may look up, and the services that it may change.
    NAME("'names':['web']", "web", "web", "web"),
    NAME_PREFIX("'namePrefixes':['ad','inv']", "adyen invoices", "adyen invoices", "invoices"),
    TAG_PREFIX("'tagPrefixes':['" + AccessShop.NS + "invoice']", "invoices", "", "invoices"),
    CONCEPT(
            "'concepts':['" + AccessShop.NS + "payment']",
            "cards adyen purse invoices",
            "cards adyen payment",
            "invoices"),
    NAME_AND_CONCEPT(
            "'names':['web','cards'],'concepts':['" + AccessShop.NS + "payment']",
            "web cards adyen purse invoices",
            "web cards adyen payment",
            "web cards");

    final String scopes;
    final String limits;
    private final String visible;
    private final String lookups;
    private final String writable;

    TokenKind(String scopes) {
        this(scopes, "", "", "", "");
    }

    TokenKind(String limits, String visible, String lookups, String writable) {
        this("read register operate", limits, visible, lookups, writable);
    }

    TokenKind(String scopes, String limits, String visible, String lookups, String writable) {
        this.scopes = scopes;
        this.limits = limits;
        this.visible = visible;
        this.lookups = lookups;
        this.writable = writable;
    }

    boolean isLimited() {
        return !limits.isEmpty();
    }

    /** @param alternatives separated by spaces */
    boolean hasScope(String alternatives) {
        return Stream.of(alternatives.split(" ")).anyMatch(scope -> contains(scopes, scope));
    }

    boolean sees(String service) {
        return !isLimited() || contains(visible, service);
    }

    /** A visible instance is not found under a concept that it offers only through a hidden tag. */
    boolean finds(String service, String term) {
        boolean needsHiddenTag = (isLimited() && term.equals("audited"))
                || (this == NAME_PREFIX && service.equals("invoices") && term.equals("payment"));
        return sees(service) && !needsHiddenTag;
    }

    boolean looksUp(String term) {
        return !isLimited() || contains(lookups, term);
    }

    boolean changes(String service) {
        return !isLimited() || contains(writable, service);
    }

    private static boolean contains(String words, String word) {
        return List.of(words.split(" ")).contains(word);
    }
}
