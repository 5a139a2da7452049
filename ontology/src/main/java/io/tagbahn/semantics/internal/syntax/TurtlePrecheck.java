// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks Turtle or N-Triples before Jena parses it, and rejects what that parser would wrongly accept or crash on.
 *
 * <p>This covers nesting that would overflow the stack, escapes that are not valid Unicode (the tokenizer turns them
 * into replacement characters), {@code <_:b>} as a blank node, IRIs that a browser would execute, and quoted triples.
 * A lenient check also takes TriG and N-Quads, {@linkplain IriMask masks} malformed IRIs, and notices truncation.
 */
public final class TurtlePrecheck {

    /** The warning for a document that has a comment and no line break. */
    public static final String NO_LINE_BREAKS =
            "the document has no line breaks, so everything after the first comment sign is ignored;"
                    + " with curl, use --data-binary instead of -d";

    /** Anything in angle brackets on one line. */
    private static final Pattern BRACKETED = Pattern.compile("<((?!_:)[^<>\\n\\r]*+)>");

    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*");

    private static final Pattern UNICODE_ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|U\\p{XDigit}{8})");
    /** The only statements that need no final dot. */
    private static final Pattern DIRECTIVE = Pattern.compile("(?i)\\s*+(prefix|base)\\b[^<]*+<[^>]*+>");

    private final String text;
    private final int nestingMax;
    private final boolean isLenient;
    private final ParseMeter meter;
    private final StringBuilder repaired = new StringBuilder();
    /** The text before this offset is in {@link #repaired}. */
    private int copied;

    private int nesting;
    private int at;
    private int lastTokenEnd;
    private boolean hasGraphs;
    private boolean hasComment;

    /** A text for Jena, whether it has graphs in braces, and the error if its last statement is unfinished. */
    public record Repaired(String text, boolean hasGraphs, Optional<BadDocument> truncation) {}

    private TurtlePrecheck(String text, int nestingMax, Strictness strictness, ParseMeter meter) {
        this.meter = meter;
        this.text = text;
        this.nestingMax = nestingMax;
        this.isLenient = strictness == Strictness.LENIENT;
    }

    public static void check(String text, int nestingMax, ParseMeter meter) {
        new TurtlePrecheck(text, nestingMax, Strictness.STRICT, meter).run();
    }

    public static Repaired repair(String text, int nestingMax, Warnings warnings, ParseMeter meter) {
        TurtlePrecheck check = new TurtlePrecheck(text, nestingMax, Strictness.LENIENT, meter);
        check.run();
        if (check.hasComment && text.indexOf('\n') < 0 && text.indexOf('\r') < 0) {
            warnings.add("comments", NO_LINE_BREAKS);
        }
        if (check.copied > 0) {
            long chars = (long) check.repaired.length() + text.length() - check.copied;
            meter.requireBuffer(chars);
            meter.charge(2 * chars);
        }
        String repaired = check.copied == 0
                ? text
                : check.repaired.append(text, check.copied, text.length()).toString();
        return new Repaired(repaired, check.hasGraphs, check.truncation());
    }

    /** Jena accepts a last statement without its dot, even if the document stops in the middle of a name. */
    private Optional<BadDocument> truncation() {
        if (lastTokenEnd == 0 || (nesting <= 0 && ".}".indexOf(text.charAt(lastTokenEnd - 1)) >= 0)) {
            return Optional.empty();
        }
        int lineStart =
                Math.max(text.lastIndexOf('\n', lastTokenEnd - 1), text.lastIndexOf('\r', lastTokenEnd - 1)) + 1;
        if (nesting <= 0
                && DIRECTIVE.matcher(text).region(lineStart, lastTokenEnd).matches()) {
            return Optional.empty();
        }
        String cause = nesting > 0 ? "a bracket is not closed" : "the last statement has no final dot";
        return Optional.of(error(lastTokenEnd, cause + "; the document may be truncated"));
    }

    private void replace(int end, String replacement) {
        meter.requireBuffer((long) repaired.length() + at - copied + replacement.length());
        repaired.append(text, copied, at).append(replacement);
        copied = end;
        at = end;
    }

    private void run() {
        while (at < text.length()) {
            char c = text.charAt(at);
            switch (c) {
                case '#' -> skipComment();
                case '<' -> iri();
                case '"', '\'' -> string(c);
                case '[', '(' -> open();
                case ']', ')' -> {
                    nesting--;
                    at++;
                }
                case '{', '}' -> brace(c);
                // An escape in a local name: the next character is neither a bracket nor the start of a comment.
                case '\\' -> at += 2;
                default -> {
                    if (isLenient && isStraySpace(c)) {
                        replace(at + 1, " ");
                        continue;
                    }
                    at++;
                }
            }
            if (c != '#' && c != ' ' && c != '\t' && c != '\n' && c != '\r' && c != '\f') {
                lastTokenEnd = Math.min(at, text.length());
            }
        }
    }

    /** A no-break space from a web page, the byte order mark of a concatenated file, or the end-of-file mark of DOS. */
    private boolean isStraySpace(char c) {
        return c == '\u00A0'
                || (c == '\uFEFF' && at > 0 && text.charAt(at - 1) <= ' ')
                || (c == '\u001A' && at == text.length() - 1);
    }

    private void brace(char c) {
        if (!isLenient || text.startsWith("{|", at)) {
            throw error(at, "'" + c + "' (graphs and annotations are not Turtle 1.1)");
        }
        hasGraphs = true;
        if (c == '{') {
            open();
        } else {
            nesting--;
            at++;
        }
    }

    private void open() {
        if (++nesting > nestingMax) {
            throw error(at, "nested deeper than " + nestingMax + " levels");
        }
        at++;
    }

    private void skipComment() {
        hasComment = true;
        while (at < text.length() && text.charAt(at) != '\n' && text.charAt(at) != '\r') {
            at++;
        }
    }

    private void iri() {
        int start = at;
        if (text.startsWith("<<", at)) {
            throw error(at, "'<<' (triples within triples are not Turtle 1.1)");
        }
        int close = text.indexOf('>', at);
        meter.requireBuffer((close < 0 ? text.length() : close) - at);
        if (isLenient && maskIri()) {
            return;
        }
        StringBuilder value = new StringBuilder();
        at++;
        while (true) {
            if (at >= text.length()) {
                throw error(start, "'<' without '>'");
            }
            char c = text.charAt(at);
            if (c == '>') {
                at++;
                break;
            }
            if (c == '\\') {
                unicodeEscape(value);
            } else if (c <= 0x20) {
                throw error(at, "a space or control character within an IRI");
            } else {
                value.append(c);
                at++;
            }
        }
        checkIri(value.toString(), start);
    }

    /** Skips an IRI, and masks it if needed. Returns false if it is left to the strict check. */
    private boolean maskIri() {
        Matcher bracketed = BRACKETED.matcher(text).region(at, text.length());
        if (!bracketed.lookingAt()) {
            return false;
        }
        String iri = bracketed.group(1);
        if (iri.indexOf('\\') >= 0 && UNICODE_ESCAPE.matcher(iri).find()) {
            return false;
        }
        if (iri.length() > IriLimits.CHARS_MAX) {
            meter.requireBuffer(IriMask.maskedLength(iri));
        }
        String masked = IriMask.mask(iri);
        if (masked.equals(iri) || RdfTerms.problem(iri).isEmpty()) {
            at = bracketed.end();
        } else {
            replace(bracketed.end(), "<" + masked + ">");
        }
        return true;
    }

    private void checkIri(String iri, int start) {
        if (iri.startsWith("_:")) {
            throw error(
                    start, "<" + Warnings.shown(iri) + "> is not an IRI (a blank node is written without brackets)");
        }
        int colon = iri.indexOf(':');
        if (colon > 0 && SCHEME.matcher(iri).region(0, colon).matches()) {
            try {
                new Iri(iri);
            } catch (InvalidArgument e) {
                throw error(start, "<" + Warnings.shown(iri) + "> " + e.reason());
            }
        }
        for (int i = 0; i < iri.length(); i++) {
            char c = iri.charAt(i);
            if (c <= 0x20 || "<>\"{}|\\^`".indexOf(c) >= 0) {
                throw error(start, "<" + Warnings.shown(iri) + "> contains a character that is not allowed in an IRI");
            }
        }
    }

    private void string(char quote) {
        int start = at;
        boolean isLong = at + 2 < text.length() && text.charAt(at + 1) == quote && text.charAt(at + 2) == quote;
        at += isLong ? 3 : 1;
        StringBuilder ignored = new StringBuilder();
        while (at < text.length()) {
            char c = text.charAt(at);
            if (c == '\\') {
                escape(ignored);
                ignored.setLength(0);
            } else if (c != quote) {
                if (!isLong && (c == '\n' || c == '\r')) {
                    throw error(at, "a line break within a string");
                }
                at++;
            } else if (!isLong) {
                at++;
                return;
            } else if (at + 2 < text.length() && text.charAt(at + 1) == quote && text.charAt(at + 2) == quote) {
                at += 3;
                return;
            } else {
                at++;
            }
        }
        throw error(start, "unterminated string");
    }

    private void escape(StringBuilder out) {
        char kind = at + 1 < text.length() ? text.charAt(at + 1) : '\0';
        if (kind != 'u' && kind != 'U' && "tbnrf\"'\\".indexOf(kind) >= 0) {
            at += 2;
        } else {
            unicodeEscape(out);
        }
    }

    private void unicodeEscape(StringBuilder out) {
        char kind = at + 1 < text.length() ? text.charAt(at + 1) : '\0';
        int digits = kind == 'u' ? 4 : kind == 'U' ? 8 : 0;
        if (digits == 0) {
            throw error(at, "invalid escape");
        }
        int end = at + 2 + digits;
        long value = end > text.length() ? -1 : 0;
        for (int i = at + 2; i < end && value >= 0; i++) {
            char c = text.charAt(i);
            int digit = c < 0x80 ? Character.digit(c, 16) : -1;
            value = digit < 0 ? -1 : value * 16 + digit;
        }
        if (value < 0) {
            throw error(at, "\\" + kind + " without " + digits + " hexadecimal digits");
        }
        if (value > Character.MAX_CODE_POINT
                || (value >= Character.MIN_SURROGATE && value <= Character.MAX_SURROGATE)) {
            throw error(at, "the escape " + text.substring(at, end) + " is not valid Unicode");
        }
        out.appendCodePoint((int) value);
        at = end;
    }

    private BadDocument error(int offset, String what) {
        return BadDocument.at(text, offset, what);
    }
}
