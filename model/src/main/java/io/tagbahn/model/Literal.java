// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An RDF literal in canonical form. Literals with the same datatype and value are equal.
 *
 * <p>The numeric types, boolean and dateTime are converted to their canonical form in XML Schema 1.0. Text that is
 * invalid for its datatype is kept as is, and equals only itself.
 *
 * @param language the language tag in lower case; present only if one was given, and then the datatype is
 *     rdf:langString
 */
public record Literal(String lexical, Iri datatype, Optional<String> language) implements Term {

    static final Iri XSD_STRING = new Iri(XsdForm.XSD + "string");
    static final Iri LANG_STRING = new Iri("http://www.w3.org/1999/02/22-rdf-syntax-ns#langString");
    private static final Pattern LANGUAGE = Pattern.compile("[a-zA-Z]+(-[a-zA-Z0-9]+)*");
    private static final Map<String, Pattern> UNQUOTED = Map.of(
            "integer", Pattern.compile("[+-]?\\d+"),
            "decimal", Pattern.compile("[+-]?\\d*\\.\\d+"),
            "boolean", Pattern.compile("true|false"));

    /**
     * @throws InvalidArgument with field {@code literal} if the text is not valid Unicode or the language tag is
     *     invalid
     */
    public Literal {
        if (Text.utf8Bytes(lexical) < 0) {
            throw new InvalidArgument("literal", "contains a lone surrogate, which is not valid Unicode");
        }
        if (language.isPresent()) {
            if (!datatype.equals(LANG_STRING)) {
                throw new InvalidArgument("literal", "has both a language and the datatype " + datatype);
            }
            if (!LANGUAGE.matcher(language.get()).matches()) {
                throw new InvalidArgument("literal", "has the invalid language tag '" + language.get() + "'");
            }
            language = Optional.of(language.get().toLowerCase(Locale.ROOT));
        }
        lexical = XsdForm.canonical(lexical, datatype.value());
    }

    /** Returns an xsd:string literal. */
    public static Literal of(String text) {
        return new Literal(text, XSD_STRING, Optional.empty());
    }

    /** Returns a typed literal. */
    public static Literal of(String lexical, Iri datatype) {
        return new Literal(lexical, datatype, Optional.empty());
    }

    /** Returns a language-tagged literal. */
    public static Literal inLanguage(String text, String language) {
        return new Literal(text, LANG_STRING, Optional.of(language));
    }

    /**
     * Reads an integer, a decimal or a boolean without quotes, as Turtle does. Returns empty for any other word.
     *
     * @hidden
     */
    @Internal
    public static Optional<Literal> parseUnquoted(String word) {
        return UNQUOTED.entrySet().stream()
                .filter(type -> type.getValue().matcher(word).matches())
                .findFirst()
                .map(type -> of(word, new Iri(XsdForm.XSD + type.getKey())));
    }

    @Override
    public String ntriples() {
        StringBuilder out =
                new StringBuilder(lexical.length() + datatype.value().length() + 8).append('"');
        if (isPlain(lexical)) {
            out.append(lexical);
        } else {
            for (int i = 0; i < lexical.length(); i++) {
                append(out, lexical.charAt(i));
            }
        }
        out.append('"');
        if (language.isPresent()) {
            out.append('@').append(language.get());
        } else if (!datatype.equals(XSD_STRING)) {
            out.append("^^<").append(datatype.value()).append('>');
        }
        return out.toString();
    }

    /** Returns an upper bound on the length of {@link #ntriples}. An escaped character takes up to six. */
    int ntriplesCharsMax() {
        return 6 * lexical.length()
                + datatype.value().length()
                + language.map(String::length).orElse(0)
                + 6;
    }

    @Override
    public String toString() {
        return ntriples();
    }

    /** Fast path: returns true if the text is printable ASCII that needs no escaping. */
    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < 0x20 || c >= 0x7F || c == '"' || c == '\\') {
                return false;
            }
        }
        return true;
    }

    private static void append(StringBuilder out, char c) {
        switch (c) {
            case '\t' -> out.append("\\t");
            case '\b' -> out.append("\\b");
            case '\n' -> out.append("\\n");
            case '\r' -> out.append("\\r");
            case '\f' -> out.append("\\f");
            case '"' -> out.append("\\\"");
            case '\\' -> out.append("\\\\");
            default -> {
                if (c < 0x20 || (c >= 0x7F && c <= 0x9F) || c >= 0xFFFE) {
                    out.append(String.format("\\u%04X", (int) c));
                } else {
                    out.append(c);
                }
            }
        }
    }
}
