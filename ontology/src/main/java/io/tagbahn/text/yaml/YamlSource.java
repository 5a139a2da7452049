// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text.yaml;

import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.Constant;

/**
 * Feeds text to SnakeYAML's scanner. Its own reader copies a buffer for every 1,024 characters of a word, which takes
 * quadratic time. Positions here count UTF-16 units, which the scanner passes through unchanged.
 *
 * <p>The scanner implements YAML 1.1. A lenient source also gets two forms of YAML 1.2 past it: tabs that separate
 * tokens, and the escape {@code \/}.
 */
final class YamlSource extends StreamReader {

    /** Stands for the backslash of {@code \/}. It is not printable, so no file contains it. */
    private static final char HIDDEN_BACKSLASH = '\uFFFF';

    private static final int[] NO_SNIPPET = {};

    private final String text;
    private final boolean lenient;
    private int index;
    private int line;
    private int column;
    private int flowDepth;

    /** The result for the last run of spaces and tabs that was examined, so that a long run is scanned once. */
    private Blanks blanks = new Blanks(0, 0, false, false);

    private record Blanks(int start, int end, boolean startsLine, boolean endsLine) {}

    /** @param text printable characters, with LF for every line end */
    YamlSource(String text, boolean lenient) {
        super("");
        this.text = lenient ? withHiddenBackslashes(text) : text;
        this.lenient = lenient;
        this.flowDepth = text.stripLeading().startsWith("{") ? 1 : 0;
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

    /** Between brackets or braces, indentation has no meaning. */
    void enterFlow() {
        flowDepth++;
    }

    void leaveFlow() {
        flowDepth--;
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
        return c == '\t' && lenient && isSeparator(at) ? ' ' : c;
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
        boolean isEscaped = text.startsWith("\\", tab - 1);
        return !isEscaped && (!blanks.startsLine() || blanks.endsLine() || flowDepth > 0);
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
