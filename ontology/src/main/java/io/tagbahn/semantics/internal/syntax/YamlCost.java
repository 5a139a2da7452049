// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

/** Estimates the memory of a YAML or JSON document's tree from its punctuation, without parsing it. */
public final class YamlCost {

    /** The copies of the text that the parser makes, and the strings in the tree. */
    private static final long BYTES_PER_CHAR = 6;

    private static final long VALUE_BYTES = 110;
    private static final long ENTRY_BYTES = 170;
    private static final long MERGED_ENTRY_BYTES = 50;

    /** The parser's limit on the values that aliases add. */
    private static final long MERGED_ENTRIES_MAX = 1_000_000;

    private YamlCost() {}

    public static long treeBytes(String text) {
        long values = 0;
        long entries = 0;
        long aliases = 0;
        for (int i = 0; i < text.length(); i++) {
            boolean endsWord = i + 1 == text.length() || Character.isWhitespace(text.charAt(i + 1));
            switch (text.charAt(i)) {
                case ',', '[', '&' -> values++;
                case '{' -> entries++;
                case '*' -> aliases++;
                case '-' -> values += endsWord ? 1 : 0;
                case ':', '?' -> entries += text.startsWith("//", i + 1) ? 0 : 1;
                default -> {
                    // Other characters begin no value.
                }
            }
        }
        // An alias shares its value, but a merge copies the entries.
        long merged = text.contains("<<") ? Math.min(MERGED_ENTRIES_MAX, aliases * (entries + values)) : 0;
        return BYTES_PER_CHAR * text.length()
                + VALUE_BYTES * values
                + (VALUE_BYTES + ENTRY_BYTES) * entries
                + MERGED_ENTRY_BYTES * merged;
    }
}
