// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Tag;
import java.util.Comparator;

/** Computes the UTF-8 order and length of strings without encoding them. */
public final class Utf8 {

    /**
     * UTF-8 byte order, which equals code point order. {@link String#compareTo} differs from it when a supplementary
     * character is compared with one in U+E000..U+FFFF.
     */
    public static final Comparator<String> ORDER = Tag.SPELLING_ORDER;

    private Utf8() {}

    static int compare(String a, String b) {
        // Most comparisons are between identical strings, for which equals() is faster.
        return a.equals(b) ? 0 : ORDER.compare(a, b);
    }

    /** Returns the UTF-8 length in bytes of a string without unpaired surrogates. */
    public static int length(String text) {
        int bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                // Each half of a surrogate pair counts for two of the pair's four bytes.
                bytes += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
            }
        }
        return bytes;
    }
}
