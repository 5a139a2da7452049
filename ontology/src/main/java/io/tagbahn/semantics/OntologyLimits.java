// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.semantics.internal.syntax.IriLimits;

/**
 * The limits for parsing one ontology document.
 *
 * @param bytesMax maximum size of the document
 * @param triplesMax maximum number of triples
 * @param nestingMax maximum nesting of brackets (Turtle, JSON-LD) or elements (RDF/XML, capped at 100). The Turtle and
 *     JSON-LD parsers are recursive and overflow a default stack at a few thousand levels
 */
public record OntologyLimits(int bytesMax, int triplesMax, int nestingMax) {

    /** The highest allowed {@code nestingMax}, which is safe for the parsers' stack. */
    public static final int NESTING_CEILING = 500;

    /** Maximum length of an IRI after prefix expansion. A longer one would not fit in a tag. */
    public static final int IRI_CHARS_MAX = IriLimits.CHARS_MAX;

    public static final OntologyLimits DEFAULT = new OntologyLimits(64 << 20, 5_000_000, 250);

    public OntologyLimits {
        if (bytesMax < 1) {
            throw new IllegalArgumentException("bytesMax must be at least 1, got " + bytesMax);
        }
        if (triplesMax < 1) {
            throw new IllegalArgumentException("triplesMax must be at least 1, got " + triplesMax);
        }
        if (nestingMax < 1 || nestingMax > NESTING_CEILING) {
            throw new IllegalArgumentException(
                    "nestingMax must be between 1 and " + NESTING_CEILING + ", got " + nestingMax);
        }
    }
}
