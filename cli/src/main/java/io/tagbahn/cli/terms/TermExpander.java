// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.terms;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Literal;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.internal.description.PrefixedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Expands prefixed names and relative IRIs.
 *
 * <p>This class only expands. {@link io.tagbahn.model.Tag} and {@link io.tagbahn.model.TagPattern} validate the result.
 */
public final class TermExpander {

    /** The start of a statement whose subject is a prefixed name, such as {@code s:Book a s:Work}. */
    private static final Pattern PREFIXED_STATEMENT = Pattern.compile(
            "\\p{L}[\\p{L}\\p{N}._-]*+:(?!//)\\S++\\s++(a|<\\S++|[^\\s:]*+:\\S++)\\s++([<\"]|[^\\s:]*+:\\S|\\S++(\\s++\\.)?$)");

    private final Map<String, String> prefixes = new TreeMap<>(PrefixedNames.WELL_KNOWN);
    private final Optional<String> base;

    public TermExpander(Map<String, String> declared, Optional<String> base) {
        prefixes.putAll(declared);
        this.base = base;
    }

    TermExpander withPrefix(String prefix, String namespace) {
        TermExpander extended = new TermExpander(prefixes, base);
        extended.prefixes.put(prefix, namespace);
        return extended;
    }

    /** Adds prefixes, unless they are declared already. */
    public TermExpander withDefaults(Map<String, String> further) {
        TermExpander extended = new TermExpander(further, base);
        extended.prefixes.putAll(prefixes);
        return extended;
    }

    int prefixCount() {
        return prefixes.size();
    }

    /**
     * Expands a tag. Text that starts with {@code <} or a declared prefix, or has the shape of a statement, is read as RDF
     * terms. Anything else, such as {@code urn:x} or {@code orders:v1}, is returned unchanged.
     *
     * @throws InvalidArgument with field {@code tag}
     */
    String tag(String text) {
        String trimmed = text.strip();
        boolean bracketed = trimmed.startsWith("<");
        if (!bracketed
                && !trimmed.startsWith(":")
                && !hasDeclaredPrefix(trimmed)
                && !PREFIXED_STATEMENT.matcher(trimmed).lookingAt()) {
            return text;
        }
        List<String> terms = new TermScanner("tag", trimmed).all();
        return String.join(" ", terms);
    }

    /**
     * Expands a concept: a bare or bracketed IRI, or a prefixed name.
     *
     * @throws InvalidArgument with field {@code concept}
     */
    public String concept(String text) {
        String trimmed = text.strip();
        if (!trimmed.startsWith("<") && !trimmed.startsWith(":") && !hasDeclaredPrefix(trimmed)) {
            return trimmed;
        }
        List<String> terms = new TermScanner("concept", trimmed).all();
        if (terms.size() != 1) {
            throw new InvalidArgument("concept", "must be a single IRI; use --statement for three terms");
        }
        return terms.get(0);
    }

    /**
     * Expands a statement of three terms, each of which may be {@code *}. Short names, and names with a prefix that is not
     * declared here, are left for the ontologies to resolve.
     *
     * @throws InvalidArgument with field {@code statement}
     */
    public String statement(String text) {
        List<String> terms = new TermScanner("statement", text.strip()).allOrNames();
        if (terms.size() != 3) {
            throw new InvalidArgument(
                    "statement", "must have 3 terms, got " + terms.size() + "; use --concept for a single concept");
        }
        return String.join(" ", terms);
    }

    /** Expands a term of a query over several terms: a tag, a concept, or a statement with wildcards. */
    public String term(String text) {
        boolean isPattern = text.strip().startsWith("* ")
                || TagPattern.NamedShape.of(text.strip()).isPresent();
        return isPattern ? statement(text) : tag(text);
    }

    /**
     * Abbreviates the N-Triples terms in a text for display, such as {@code <https://shop.example/ns#Order>} to
     * {@code :Order}.
     */
    public String abbreviate(String text) {
        return PrefixedNames.abbreviate(text, prefixes);
    }

    private boolean hasDeclaredPrefix(String text) {
        int colon = text.indexOf(':');
        return colon >= 0 && prefixes.containsKey(text.substring(0, colon)) && !text.startsWith("//", colon + 1);
    }

    /** Splits a text into terms and expands each to N-Triples syntax. */
    private final class TermScanner {

        private final String field;
        private final String text;
        private int at;

        TermScanner(String field, String text) {
            this.field = field;
            this.text = text;
        }

        List<String> all() {
            return all(word -> false);
        }

        List<String> allOrNames() {
            return all(word -> !word.startsWith(":") && !word.contains("://") && !hasDeclaredPrefix(word));
        }

        /** @param isKept selects the words that are not expanded */
        private List<String> all(Predicate<String> isKept) {
            List<String> terms = new ArrayList<>(3);
            while (skipBlanks() && !atFinalDot(terms)) {
                terms.add(next(terms.size(), isKept));
            }
            return terms;
        }

        private boolean skipBlanks() {
            while (at < text.length() && isBlank(text.charAt(at))) {
                at++;
            }
            return at < text.length();
        }

        /** Returns true at the dot that ends a statement, which only a comment may follow. */
        private boolean atFinalDot(List<String> terms) {
            if (terms.size() != 3 || text.charAt(at) != '.') {
                return false;
            }
            String rest = text.substring(at + 1).strip();
            return rest.isEmpty() || rest.startsWith("#");
        }

        private String next(int position, Predicate<String> isKept) {
            int start = at;
            char c = text.charAt(at);
            if (c == '<') {
                return bracketed();
            }
            if (c == '"') {
                return literal();
            }
            String word = word();
            if (word.equals("*") || (word.equals("a") && position == 1) || word.startsWith("_:") || isKept.test(word)) {
                return word;
            }
            Optional<Literal> unquoted = position == 2 ? Literal.parseUnquoted(word) : Optional.empty();
            return unquoted.map(Literal::ntriples).orElseGet(() -> prefixed(word, start));
        }

        private String bracketed() {
            int close = text.indexOf('>', at);
            if (close < 0) {
                throw new InvalidArgument(field, "'<' at offset " + at + " has no closing '>'");
            }
            String iri = text.substring(at + 1, close);
            at = close + 1;
            if (IriReference.isAbsolute(iri) || iri.startsWith("_:")) {
                return "<" + iri + ">";
            }
            String against = base.orElseThrow(() ->
                    new InvalidArgument(field, "<" + iri + "> is relative; pass --base IRI or write the full IRI"));
            return "<" + IriReference.resolve(against, iri) + ">";
        }

        private String literal() {
            int end = PrefixedNames.literalEnd(text, at);
            String quoted = text.substring(at, end);
            at = end;
            if (!text.startsWith("^^", at)) {
                return text.startsWith("@", at) ? quoted + word() : quoted;
            }
            at += 2;
            int start = at;
            if (at < text.length() && text.charAt(at) == '<') {
                return quoted + "^^" + bracketed();
            }
            return quoted + "^^" + prefixed(word(), start);
        }

        private String word() {
            int start = at;
            while (at < text.length() && !isBlank(text.charAt(at)) && "<\"".indexOf(text.charAt(at)) < 0) {
                at++;
            }
            // An unbracketed term cannot end in a dot, so this dot ends the statement.
            if (at - start > 1 && text.charAt(at - 1) == '.') {
                at--;
            }
            return text.substring(start, at);
        }

        private String prefixed(String word, int offset) {
            int colon = word.indexOf(':');
            if (colon < 0) {
                throw new InvalidArgument(
                        field,
                        "'" + word + "' at offset " + offset
                                + " is not an RDF term; use <IRI>, PREFIX:NAME or \"literal\"");
            }
            String prefix = word.substring(0, colon);
            String namespace = prefixes.get(prefix);
            if (namespace == null) {
                throw new InvalidArgument(
                        field,
                        "prefix '" + prefix + ":' is not declared; pass --prefix " + prefix
                                + "=IRI or write the full IRI in <>");
            }
            return "<" + namespace + word.substring(colon + 1) + ">";
        }

        private static boolean isBlank(char c) {
            return c == ' ' || c == '\t';
        }
    }
}
