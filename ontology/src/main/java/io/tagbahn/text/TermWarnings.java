// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;
import java.util.Collection;
import java.util.List;

/**
 * The diagnostics of a result that ask for a change to the query: a term is deprecated, means nothing, or has lost its
 * concept. Earlier releases recognise them by their first words, which therefore must not change.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InlineMeSuggester") // Inlining would keep the dependence on the text.
public final class TermWarnings {

    /** The problem of a term that means nothing. */
    public static final String MEANINGLESS =
            "is not a concept, and no available instance has it as its name or as a tag";

    /** The problem of a term that a selector names, but that its facts lack. */
    public static final String UNKNOWN =
            "is unknown: no ontology and no visible tag has it (a limited token may hide tags)";

    private static final String START = "the term '";

    private TermWarnings() {}

    /** @param problem continues the sentence of which the term is the subject */
    public static String about(String term, String problem) {
        return START + term + "' " + problem;
    }

    /**
     * Returns true for the warning about a term that means nothing.
     *
     * @deprecated Use {@code Diagnostic.kind()}, which does not depend on the text.
     */
    @Deprecated(since = "0.6.0")
    public static boolean isMeaningless(String diagnostic) {
        return diagnostic.startsWith(START) && diagnostic.contains("' " + MEANINGLESS);
    }

    /**
     * Returns true for the warning about an unknown term in a selector.
     *
     * @deprecated Use {@code Diagnostic.kind()}, which does not depend on the text.
     */
    @Deprecated(since = "0.6.0")
    public static boolean isUnknown(String diagnostic) {
        return diagnostic.startsWith(START) && diagnostic.contains("' " + UNKNOWN);
    }

    /**
     * Returns the warnings about terms that are among the diagnostics of a result.
     *
     * @deprecated Use {@code Diagnostic.kind()}, which does not depend on the text.
     */
    @Deprecated(since = "0.6.0")
    public static List<String> among(Collection<String> diagnostics) {
        return diagnostics.isEmpty()
                ? List.of()
                : diagnostics.stream().filter(text -> text.startsWith(START)).toList();
    }
}
