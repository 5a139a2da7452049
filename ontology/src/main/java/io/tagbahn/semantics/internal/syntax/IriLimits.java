// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

/** The limits on the IRIs of a document after prefix expansion. */
public final class IriLimits {

    /** The maximum length of one IRI. */
    public static final int CHARS_MAX = 8_192;

    /** The expanded IRIs of a document may total this many times its length. */
    private static final long TOTAL_CHARS_PER_CHAR = 8;

    /** The minimum allowance, because a short document may consist mostly of prefixed names. */
    private static final long TOTAL_CHARS_LEAST = 1 << 20;

    private IriLimits() {}

    /** Returns the maximum total length of a document's expanded IRIs. A few letters can stand for a long prefix. */
    public static long totalCharsMax(int documentChars) {
        return Math.max(TOTAL_CHARS_LEAST, TOTAL_CHARS_PER_CHAR * documentChars);
    }
}
