// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import io.tagbahn.model.Iri;
import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.jena.riot.Lang;

/**
 * Checks JSON before the JSON-LD parser reads it. Rejects nesting that would overflow the stack, strings that are not
 * valid Unicode (which that parser accepts), and contexts that would expand a small document into a huge one.
 */
public final class JsonPrecheck {

    private static final int NONE = -1;
    /** Length of {@code "@context"} with every character escaped. */
    private static final int CONTEXT_WRITTEN_MAX = 2 + 6 * 8;
    /** Context strings up to this length are always accepted; prefixes are rarely longer. */
    private static final int CONTEXT_CHARS_USUAL = 200;

    // The processor holds a document three times: as written, expanded, and as a map of nodes.
    private static final long OBJECT_BYTES = 300;
    private static final long VALUE_BYTES = 350;
    private static final long DEFINITION_BYTES = 400;
    private static final long TERM_BYTES = 100;

    private JsonPrecheck() {}

    /** Also charges the memory that the JSON-LD processor takes, because it cannot be stopped once it has started. */
    public static void check(String text, int nestingMax, Lang lang, Iri base, ParseMeter meter) {
        long treeBytes = 0;
        int deepest = 0;
        int nesting = 0;
        int at = 0;
        int contextNesting = NONE; // nesting level of the outermost enclosing @context value
        boolean isContextNext = false;
        JsonContexts contexts = new JsonContexts();
        Deque<String> keys = new ArrayDeque<>(); // keys of the enclosing objects within a context
        long longestOfContexts = 0;
        long strings = 0;
        while (at < text.length()) {
            char c = text.charAt(at);
            if (c == '"') {
                int end = afterString(text, at);
                if (contextNesting != NONE) {
                    meter.charge(DEFINITION_BYTES + 4L * (end - at));
                    note(contexts, keys, text, at, end);
                    longestOfContexts = Math.max(longestOfContexts, end - at - 2);
                    if (longestOfContexts > IriLimits.CHARS_MAX) {
                        throw BadDocument.at(
                                text,
                                at,
                                "a string of " + longestOfContexts + " characters in a context exceeds the limit of "
                                        + IriLimits.CHARS_MAX);
                    }
                } else {
                    isContextNext = isContextKey(text, at, end);
                }
                strings++;
                treeBytes += ParseMeter.BUFFER_BYTES_PER_CHAR * (end - at);
                at = end;
                continue;
            }
            treeBytes += c == '{' ? OBJECT_BYTES : c == '[' || c == ',' ? VALUE_BYTES : 0;
            if (c == '{' || c == '[') {
                deepest = Math.max(deepest, nesting + 1);
                if (isContextNext) {
                    contextNesting = nesting;
                    isContextNext = false;
                }
                if (++nesting > nestingMax) {
                    throw BadDocument.at(text, at, "nested deeper than " + nestingMax + " levels");
                }
                if (contextNesting != NONE) {
                    keys.push("");
                }
            } else if (c == '}' || c == ']') {
                nesting--;
                if (contextNesting != NONE && !keys.isEmpty()) {
                    keys.pop();
                }
                if (nesting == contextNesting) {
                    contextNesting = NONE;
                    keys.clear();
                }
            }
            at++;
        }
        longestOfContexts = Math.max(longestOfContexts, contexts.longestExpansion());
        long charsMax = IriLimits.totalCharsMax(text.length());
        if (longestOfContexts * strings > charsMax && longestOfContexts > CONTEXT_CHARS_USUAL) {
            throw BadDocument.anywhere(
                    "a context term expands to " + longestOfContexts + " characters, and the document has " + strings
                            + " strings that may use it; expanded, they could have more than " + charsMax
                            + " characters, the limit for a document of this size");
        }
        if (lang.equals(Lang.JSONLD11)) {
            long expandedChars =
                    strings * Math.max(longestOfContexts, base.value().length() + contexts.baseChars());
            // Each level may have its own copy of the terms.
            long bytes = treeBytes + expandedChars + TERM_BYTES * contexts.terms() * deepest;
            // The triples are collected while the processor still holds all of this.
            meter.require(bytes + bytes / 16);
            meter.charge(bytes);
            meter.spend(expandedChars, RdfTerms.LONG_IRIS);
        }
    }

    /** Records a string within a context, as a key or as the definition of the current key. */
    private static void note(JsonContexts contexts, Deque<String> keys, String text, int start, int end) {
        String string = unescape(text, start, end);
        int after = end;
        while (after < text.length() && Character.isWhitespace(text.charAt(after))) {
            after++;
        }
        if (after < text.length() && text.charAt(after) == ':') {
            keys.poll();
            keys.push(string);
            return;
        }
        String term = "";
        for (String key : keys) { // an @id defines the term of its enclosing object
            term = key;
            if (!key.isEmpty() && !key.equals("@id")) {
                break;
            }
        }
        contexts.define(term, string);
    }

    private static String unescape(String text, int start, int end) {
        StringBuilder plain = new StringBuilder(end - start);
        for (int at = start + 1; at < end - 1; at++) {
            char c = text.charAt(at);
            if (c == '\\' && text.charAt(at + 1) == 'u') {
                plain.append((char) unit(text, at));
                at += 5;
            } else if (c == '\\') {
                plain.append(unescaped(text.charAt(++at)));
            } else {
                plain.append(c);
            }
        }
        return plain.toString();
    }

    private static char unescaped(char escaped) {
        int place = "bfnrt".indexOf(escaped);
        return place < 0 ? escaped : "\b\f\n\r\t".charAt(place);
    }

    /** Returns whether a string is {@code @context} after unescaping. */
    private static boolean isContextKey(String text, int start, int end) {
        if (end - start > CONTEXT_WRITTEN_MAX) {
            return false;
        }
        return unescape(text, start, end).equals("@context");
    }

    private static int afterString(String text, int start) {
        int at = start + 1;
        int highSurrogateAt = -1;
        while (at < text.length()) {
            char c = text.charAt(at);
            int next = at + 1;
            int unit = c;
            if (c == '\\' && next < text.length()) {
                unit = text.charAt(next) == 'u' ? unit(text, at) : -1;
                next = at + (text.charAt(next) == 'u' ? 6 : 2);
            }
            boolean low = unit >= Character.MIN_LOW_SURROGATE && unit <= Character.MAX_LOW_SURROGATE;
            if (low != highSurrogateAt >= 0) {
                int bad = low ? at : highSurrogateAt;
                throw BadDocument.at(text, bad, "a lone surrogate, which is not valid Unicode");
            }
            boolean high = unit >= Character.MIN_HIGH_SURROGATE && unit <= Character.MAX_HIGH_SURROGATE;
            highSurrogateAt = high ? at : -1;
            at = next;
            if (c == '"') {
                return at;
            }
        }
        throw BadDocument.at(text, start, "unterminated string");
    }

    private static int unit(String text, int backslash) {
        if (backslash + 6 <= text.length()) {
            String digits = text.substring(backslash + 2, backslash + 6);
            if (digits.matches("[0-9A-Fa-f]{4}")) {
                return Integer.parseInt(digits, 16);
            }
        }
        throw BadDocument.at(text, backslash, "\\u without 4 hexadecimal digits");
    }
}
