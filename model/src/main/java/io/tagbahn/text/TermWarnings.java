// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;

/**
 * The diagnostics of a result that ask for a change to the query: a term is deprecated, means nothing, or has lost its
 * concept.
 *
 * @hidden
 */
@Internal
public final class TermWarnings {

    /** The problem of a term that means nothing. */
    public static final String MEANINGLESS =
            "is not a concept, and no available instance has it as its name or as a tag";

    /** The problem of a term that a selector names, but that its facts lack. */
    public static final String UNKNOWN =
            "is unknown: no ontology and no visible tag has it (a limited token may hide tags)";

    private TermWarnings() {}

    /** @param problem continues the sentence of which the term is the subject */
    public static String about(String term, String problem) {
        return "the term '" + term + "' " + problem;
    }
}
