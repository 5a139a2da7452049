// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;

/**
 * One diagnostic of a result. People read its text, and code acts on its kind.
 *
 * @param term the term of the query that it is about; empty for a hint
 * @hidden
 */
@Internal
public record Diagnostic(Kind kind, String term, String text) {

    /** Every kind but {@link #HINT} is a term warning, which asks for a change to the query. */
    public enum Kind {
        /** Any other remark. It may name tags that a limited token must not see. */
        HINT,
        /** The term is no concept, and no available instance has it as its name or as a tag. */
        MEANINGLESS_TERM,
        /** A selector names a term that its facts lack. */
        UNKNOWN_TERM,
        /** The term has another problem. For example, it is deprecated or has lost its concept. */
        DOUBTFUL_TERM
    }

    public static Diagnostic hint(String text) {
        return new Diagnostic(Kind.HINT, "", text);
    }

    public static Diagnostic meaningless(String term, String text) {
        return new Diagnostic(Kind.MEANINGLESS_TERM, term, text);
    }

    public static Diagnostic unknown(String term, String text) {
        return new Diagnostic(Kind.UNKNOWN_TERM, term, text);
    }

    public static Diagnostic doubtful(String term, String text) {
        return new Diagnostic(Kind.DOUBTFUL_TERM, term, text);
    }

    /**
     * Writes the warning about a doubtful term.
     *
     * @param problem continues the sentence of which the term is the subject
     */
    public static Diagnostic about(String term, String problem) {
        return doubtful(term, "the term '" + term + "' " + problem);
    }

    public boolean isTermWarning() {
        return kind != Kind.HINT;
    }
}
