// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import java.util.Arrays;
import java.util.Locale;

/** What the facts of a {@link ConceptHistory} are about. */
record FactKey(Kind kind, String subject) {

    /** The key for the properties that did not yet match with subject and object exchanged. */
    static final FactKey ONE_WAY = new FactKey(Kind.ONE_WAY, "");

    /** The prefixes are part of the history's stored format. */
    enum Kind {
        CONCEPT("concept "),
        NAME("name "),
        TAG("tag "),
        ONE_WAY("one-way"),
        /** A kind of a later release, whose facts are passed on unchanged. */
        UNKNOWN("");

        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }
    }

    /** The key for the terms under a concept. A removed term also has a fact about itself. */
    static FactKey concept(String iri) {
        return new FactKey(Kind.CONCEPT, iri);
    }

    /** The key for the concept to which a short or prefixed name resolved. */
    static FactKey name(String name) {
        return new FactKey(Kind.NAME, name.toLowerCase(Locale.ROOT));
    }

    /** The key for the concepts that a plain tag named through {@code concept-tags}. */
    static FactKey tag(String tag) {
        return new FactKey(Kind.TAG, tag);
    }

    static FactKey decode(String stored) {
        Kind kind = Arrays.stream(Kind.values())
                .filter(each -> stored.startsWith(each.prefix))
                .findFirst()
                .orElseThrow();
        return new FactKey(kind, stored.substring(kind.prefix.length()));
    }

    String encode() {
        return kind.prefix + subject;
    }

    int encodedLength() {
        return kind.prefix.length() + subject.length();
    }
}
