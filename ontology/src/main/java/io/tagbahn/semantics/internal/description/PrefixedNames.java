// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import java.util.Map;

/** Shortens the N-Triples terms in a text for display. */
public final class PrefixedNames {

    /** Predeclared prefixes. An explicit declaration overrides them. */
    public static final Map<String, String> WELL_KNOWN = Map.of(
            "rdf", "http://www.w3.org/1999/02/22-rdf-syntax-ns#",
            "rdfs", "http://www.w3.org/2000/01/rdf-schema#",
            "owl", "http://www.w3.org/2002/07/owl#",
            "xsd", "http://www.w3.org/2001/XMLSchema#",
            "skos", "http://www.w3.org/2004/02/skos/core#");

    private PrefixedNames() {}

    /** Abbreviates the IRIs in angle brackets with the first prefix that fits, and leaves literals alone. */
    public static String abbreviate(String text, Map<String, String> prefixes) {
        StringBuilder out = new StringBuilder(text.length());
        int at = 0;
        while (at < text.length()) {
            char c = text.charAt(at);
            int end = at + 1;
            if (c == '<') {
                int close = text.indexOf('>', at);
                end = close < 0 ? text.length() : close + 1;
                out.append(shortIri(text.substring(at, end), prefixes));
            } else if (c == '"') {
                end = literalEnd(text, at);
                out.append(text, at, end);
            } else {
                out.append(c);
            }
            at = end;
        }
        return out.toString();
    }

    private static String shortIri(String bracketed, Map<String, String> prefixes) {
        if (bracketed.equals("<" + WELL_KNOWN.get("rdf") + "type>")) {
            return "a";
        }
        for (Map.Entry<String, String> entry : prefixes.entrySet()) {
            String start = "<" + entry.getValue();
            if (bracketed.startsWith(start)) {
                String local = bracketed.substring(start.length(), bracketed.length() - 1);
                if (!local.isEmpty()
                        && local.chars().allMatch(c -> Character.isLetterOrDigit(c) || c == '_' || c == '-')) {
                    return entry.getKey() + ":" + local;
                }
            }
        }
        return bracketed;
    }

    /** Returns the offset after the closing quote of the literal at {@code start}. */
    public static int literalEnd(String text, int start) {
        int at = start + 1;
        while (at < text.length() && text.charAt(at) != '"') {
            at += text.charAt(at) == '\\' ? 2 : 1;
        }
        return Math.min(at + 1, text.length());
    }
}
