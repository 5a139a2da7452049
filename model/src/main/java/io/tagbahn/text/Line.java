// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;
import java.util.Optional;

/**
 * One line of a {@link TextFile}.
 *
 * @param file the file's name
 * @param number counted from 1
 * @param text without the line end
 * @hidden
 */
@Internal
public record Line(String file, int number, String text) {

    private static final String OPENING_QUOTES = "\"'“‘";
    private static final String CLOSING_QUOTES = "\"'”’";

    /** Returns {@code FILE:LINE}. */
    public String location() {
        return file + ":" + number;
    }

    /** Returns the exception that rejects this line. */
    public BadTextFile error(String reason) {
        return new BadTextFile(location(), reason);
    }

    /** Returns a part or a rewriting of this line, with the same location. */
    public Line withText(String newText) {
        return new Line(file, number, newText);
    }

    /**
     * Returns the text without outer spaces and without a trailing comment. A comment starts at a {@code #} after a space,
     * unless it is between double quotes or a digit follows, as in {@code rack #4}.
     */
    public String content() {
        int lastQuote = text.lastIndexOf('"');
        boolean quoted = false;
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c == '\\') {
                at++;
            } else if (c == '"') {
                quoted = !quoted && at < lastQuote;
            } else if (c == '#' && !quoted && at > 0 && isSpace(text.charAt(at - 1)) && !isDigitAt(at + 1)) {
                return strip(text.substring(0, at));
            }
        }
        return strip(text);
    }

    private boolean isDigitAt(int at) {
        return at < text.length() && Character.isDigit(text.charAt(at));
    }

    /**
     * Returns what is between the quotes, with any backslashes, if the line starts with a straight or typographic quote.
     *
     * @throws BadTextFile if the quote is not closed, or anything but a comment follows it
     */
    public Optional<String> quoted() throws BadTextFile {
        String stripped = strip(text);
        int kind = stripped.isEmpty() ? -1 : OPENING_QUOTES.indexOf(stripped.charAt(0));
        if (kind < 0) {
            return Optional.empty();
        }
        int at = 1;
        while (at < stripped.length() && stripped.charAt(at) != CLOSING_QUOTES.charAt(kind)) {
            at += stripped.charAt(at) == '\\' ? 2 : 1;
        }
        if (at >= stripped.length()) {
            throw error("the quote " + stripped.charAt(0) + " is not closed");
        }
        if (!withText(stripped.substring(at + 1)).isBlankOrComment()) {
            throw error("unexpected text after the closing quote; quote the whole value, or none of it");
        }
        return Optional.of(stripped.substring(1, at));
    }

    /**
     * Returns the line as one value: without its comment and its quotes.
     *
     * @throws BadTextFile if the quotes do not enclose the whole value
     */
    public String value() throws BadTextFile {
        return quoted().orElseGet(this::content);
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
