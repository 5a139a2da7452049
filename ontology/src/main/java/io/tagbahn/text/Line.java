// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

/**
 * One line of a {@link TextFile}.
 *
 * @param file the file's name
 * @param number counted from 1
 * @param text without the line end
 */
public record Line(String file, int number, String text) {

    /** Returns {@code FILE:LINE}. */
    public String location() {
        return file + ":" + number;
    }

    /** Returns the exception that rejects this line. */
    public BadTextFile error(String reason) {
        return new BadTextFile(location(), reason);
    }

    /** Returns whether the line is blank or its first visible character is {@code #}. */
    public boolean isBlankOrComment() {
        String stripped = strip(text);
        return stripped.isEmpty() || stripped.startsWith("#");
    }

    /** Like {@link String#strip()}, but also removes the no-break and zero-width spaces of text copied from a web page. */
    public static String strip(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isSpace(text.charAt(start))) {
            start++;
        }
        while (end > start && isSpace(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    /** Returns whether {@link #strip} removes the character. */
    public static boolean isSpace(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == '\u200B' || c == '\uFEFF';
    }
}
