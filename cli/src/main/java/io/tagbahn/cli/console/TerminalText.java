// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import java.util.HexFormat;

/**
 * Escapes control characters, so that text from a file or the registry cannot send commands to a terminal. The escapes are
 * those of JSON, so a JSON document keeps its meaning.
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

    private static String escape(String text, boolean keepLayout) {
        StringBuilder escaped = new StringBuilder();
        int copied = 0;
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            if (Character.isISOControl(c) && !(keepLayout && (c == '\n' || c == '\t'))) {
                escaped.append(text, copied, at)
                        .append("\\u")
                        .append(HexFormat.of().toHexDigits(c));
                copied = at + 1;
            }
        }
        return copied == 0 ? text : escaped.append(text, copied, text.length()).toString();
    }
}
