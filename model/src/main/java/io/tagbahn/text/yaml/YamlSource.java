// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text.yaml;

import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.Constant;

/**
 * Feeds text to SnakeYAML's scanner. Its own reader copies a buffer for every 1,024 characters of a word, which takes
 * quadratic time. Positions here count UTF-16 units, which the scanner passes through unchanged.
 *
 * <p>The scanner implements YAML 1.1. A lenient source also gets these forms of YAML 1.2 past it: tabs that separate
 * tokens, the escape {@code \/}, {@code [a?b, :c]} and {@code &a.b}. It shows the scanner harmless characters in their
 * place, while the text of a token stays as it was written.
 */
final class YamlSource extends StreamReader {

    /** Stands for the backslash of {@code \/}. It is not printable, so no file contains it. */
    private static final char HIDDEN_BACKSLASH = '\uFFFF';

    private static final char LETTER = 'x';
    private static final int[] NO_SNIPPET = {};

    private final String text;
    private final boolean lenient;
    private int index;
    private int line;
    private int column;

    /** Between brackets or braces, indentation has no meaning. */
    private int flowDepth;

    /** The result for the last run of spaces and tabs that was examined, so that a long run is scanned once. */
    private Blanks blanks = new Blanks(0, 0, false, false);

    private record Blanks(int start, int end, boolean startsLine, boolean endsLine) {}

    /** @param text printable characters, with LF for every line end */
    YamlSource(String text, boolean lenient) {
        super("");
        this.text = lenient ? withHiddenBackslashes(text) : text;
        this.lenient = lenient;
    }

    private static String withHiddenBackslashes(String text) {
        StringBuilder hidden = new StringBuilder(text);
        for (int at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', at + 2)) {
            if (text.startsWith("/", at + 1)) {
                hidden.setCharAt(at, HIDDEN_BACKSLASH);
            }
        }
        return hidden.toString();
    }

    /** Returns the value of a scalar that was scanned from this source. */
    String restore(String scanned, boolean isDoubleQuoted) {
        return lenient ? scanned.replace(HIDDEN_BACKSLASH + "/", isDoubleQuoted ? "/" : "\\/") : scanned;
    }

    @Override
    public int peek() {
        return peek(0);
    }

    @Override
    public int peek(int offset) {
        int at = index + offset;
        if (at >= text.length()) {
            return 0;
        }
        char c = text.charAt(at);
        if (!lenient || text.startsWith("\\", at - 1)) {
            return c;
        }
        return switch (c) {
            case '\t' -> isSeparator(at) ? ' ' : c;
            case '?' -> at > 0 && " \t\n[{,".indexOf(text.charAt(at - 1)) < 0 ? LETTER : c;
            case ':' ->
                (text.startsWith("[", at - 1) || text.startsWith(", ", at - 2)) && isLetter(at + 1) ? LETTER : c;
            case '.' -> isLetter(at + 1) ? LETTER : c;
            default -> c;
        };
    }

    private boolean isLetter(int at) {
        return at < text.length() && Character.isLetter(text.charAt(at));
    }

    private boolean isSeparator(int tab) {
        if (tab < blanks.start() || tab >= blanks.end()) {
            int start = tab;
            int end = tab;
            while (start > 0 && isBlank(text.charAt(start - 1))) {
                start--;
            }
            while (end < text.length() && isBlank(text.charAt(end))) {
                end++;
            }
            blanks = new Blanks(
                    start,
                    end,
                    start == 0 || text.charAt(start - 1) == '\n',
                    end == text.length() || text.charAt(end) == '\n' || text.charAt(end) == '#');
        }
        return !blanks.startsLine() || blanks.endsLine() || flowDepth > 0;
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c == '\t';
    }

    @Override
    public void forward() {
        forward(1);
    }

    @Override
    public void forward(int length) {
        for (int end = Math.min(index + length, text.length()); index < end; index++) {
            char c = text.charAt(index);
            // The scanner takes scalars and comments with prefixForward, so these brackets are syntax.
            flowDepth += c == '[' || c == '{' ? 1 : c == ']' || c == '}' ? -1 : 0;
            if (Constant.LINEBR.has(c)) {
                line++;
                column = 0;
            } else if (c != '\uFEFF') {
                column++;
            }
        }
    }

    @Override
    public String prefix(int length) {
        return text.substring(index, Math.min(index + length, text.length()));
    }

    @Override
    public String prefixForward(int length) {
        String prefix = prefix(length);
        index += prefix.length();
        column += prefix.length();
        return prefix;
    }

    @Override
    public Mark getMark() {
        return new Mark("", index, line, column, NO_SNIPPET, 0);
    }

    @Override
    public int getIndex() {
        return index;
    }

    @Override
    public int getLine() {
        return line;
    }

    @Override
    public int getColumn() {
        return column;
    }
}
