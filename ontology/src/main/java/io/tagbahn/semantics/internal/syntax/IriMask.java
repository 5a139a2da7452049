// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Carries a malformed IRI through a parser, so that its triple can be judged afterwards. Otherwise Jena rejects the
 * whole document, and the JSON-LD processor drops the IRI or replaces it with the base IRI.
 */
public final class IriMask {

    /** An unassigned code point that is valid in IRIs. Four hexadecimal digits follow it. */
    private static final char ESCAPE = '\u2FE0';

    private static final int ESCAPE_LENGTH = 5;
    private static final String SEPARATORS = "/#:?";
    private static final String MASKED = "<>\"{}|\\^`[]" + ESCAPE;

    /** Hides an absolute IRI from the checks of its own scheme. */
    static final String SCHEME = "x-tagbahn-masked:";

    private IriMask() {}

    /** Escapes every character that is not allowed at its place in an IRI. */
    static String mask(String text) {
        StringBuilder masked = new StringBuilder(text.length());
        int fragment = text.indexOf('#');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (needsMask(text, i, fragment)) {
                masked.append(ESCAPE).append(HexFormat.of().toHexDigits(c));
            } else {
                masked.append(c);
            }
        }
        return masked.toString();
    }

    private static boolean needsMask(String text, int at, int fragment) {
        char c = text.charAt(at);
        return Character.isSpaceChar(c)
                || Character.isISOControl(c)
                || MASKED.indexOf(c) >= 0
                || (c == '#' && at > fragment)
                || (c == '%' && !isHex(text, at + 1, 2));
    }

    /** Returns the length of {@link #mask}'s result. */
    static long maskedLength(String text) {
        int fragment = text.indexOf('#');
        long length = 0;
        for (int i = 0; i < text.length(); i++) {
            length += needsMask(text, i, fragment) ? ESCAPE_LENGTH : 1;
        }
        return length;
    }

    /**
     * Returns where a document has a malformed IRI, or -1. The IRI may be relative or prefixed there, so the search
     * falls back to the path segment that has the defect.
     */
    public static int find(String iri, String document, boolean isXmlOrJson) {
        int whole = document.indexOf(iri);
        int fragment = iri.indexOf('#');
        int defect = 0;
        while (defect < iri.length() && !needsMask(iri, defect, fragment)) {
            defect++;
        }
        if (whole >= 0 || defect == iri.length()) {
            return whole;
        }
        int start = defect;
        while (start > 0 && SEPARATORS.indexOf(iri.charAt(start - 1)) < 0) {
            start--;
        }
        int end = defect + 1;
        while (end < iri.length() && SEPARATORS.indexOf(iri.charAt(end)) < 0) {
            end++;
        }
        String edge = "[" + SEPARATORS + (isXmlOrJson ? "<>;\"']" : "<>]");
        Matcher segment = Pattern.compile(edge + "(" + Pattern.quote(iri.substring(start, end)) + ")" + edge)
                .matcher(document);
        return segment.find() ? segment.start(1) : -1;
    }

    public static String unmask(String masked) {
        String text = masked.startsWith(SCHEME) ? masked.substring(SCHEME.length()) : masked;
        if (text.indexOf(ESCAPE) < 0) {
            return text;
        }
        StringBuilder plain = new StringBuilder(text.length());
        int at = 0;
        while (at < text.length()) {
            if (text.charAt(at) == ESCAPE && isHex(text, at + 1, ESCAPE_LENGTH - 1)) {
                plain.append((char) HexFormat.fromHexDigits(text, at + 1, at + ESCAPE_LENGTH));
                at += ESCAPE_LENGTH;
            } else {
                plain.append(text.charAt(at++));
            }
        }
        return plain.toString();
    }

    private static boolean isHex(String text, int from, int digits) {
        return from + digits <= text.length()
                && text.substring(from, from + digits).chars().allMatch(HexFormat::isHexDigit);
    }
}
