// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import java.util.HexFormat;

/**
 * Escapes control characters, so that text from a file or the registry cannot send commands to a terminal, reorder a line
 * or hide in it. The escapes are those of JSON, so a JSON document keeps its meaning.
 */
public final class TerminalText {

    private TerminalText() {}

    /** Escapes all control characters, so the result is one line. */
    public static String line(String text) {
        return escape(text, false);
    }

    /** Escapes all control characters except line feeds and tabs. */
    public static String lines(String text) {
        return escape(text.replace("\r\n", "\n"), true);
    }

    /**
     * Includes Unicode's bidirectional controls, line separators and zero-width spaces. The joiners U+200C and U+200D are
     * not included, because Persian, Indic scripts and emoji need them.
     */
    private static boolean isControl(char c) {
        return Character.isISOControl(c)
                || c == 0x061C
                || c == 0x200B
                || c == 0x200E
                || c == 0x200F
                || (c >= 0x2028 && c <= 0x202E)
                || (c >= 0x2060 && c <= 0x206F)
                || c == 0xFEFF;
    }

    private static String escape(String text, boolean keepLayout) {
        StringBuilder escaped = new StringBuilder();
        int copied = 0;
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            if (isControl(c) && !(keepLayout && (c == '\n' || c == '\t'))) {
                escaped.append(text, copied, at)
                        .append("\\u")
                        .append(HexFormat.of().toHexDigits(c));
                copied = at + 1;
            }
        }
        return copied == 0 ? text : escaped.append(text, copied, text.length()).toString();
    }
}
