// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.InvalidArgument;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Parses Consul's filter expressions by recursive descent: {@code ==}, {@code !=}, {@code in}, {@code contains},
 * {@code is empty}, their negations, {@code and}, {@code or}, {@code not} and parentheses. Regular expressions are
 * refused, because the JDK cannot bound their cost.
 */
final class FilterParser {

    static final int CHARS_MAX = 4_096;
    static final int DEPTH_MAX = 32;

    private final String text;
    private final Object sample;
    private int at;

    /** A quoted string, or a selector. A selector in the place of a value stands for its own text. */
    private record Operand(List<String> parts, boolean quoted) {

        String value() {
            return String.join(".", parts);
        }
    }

    private FilterParser(String text, Object sample) {
        this.text = text;
        this.sample = sample;
    }

    /**
     * Parses an expression. An empty one accepts everything.
     *
     * @param sample a document with every field, and an element in every list
     * @throws InvalidArgument with field {@code filter} if the text is malformed or does not fit the sample
     */
    static Predicate<Object> parse(String text, Object sample) {
        if (text.length() > CHARS_MAX) {
            throw new InvalidArgument("filter", "must have at most " + CHARS_MAX + " characters, got " + text.length());
        }
        if (text.isEmpty()) {
            return document -> true;
        }
        FilterParser parser = new FilterParser(text, sample);
        Predicate<Object> filter = parser.disjunction(0);
        parser.skipSpaces();
        if (parser.at < text.length()) {
            throw parser.expected("'and', 'or' or the end");
        }
        return filter;
    }

    private Predicate<Object> disjunction(int depth) {
        List<Predicate<Object>> terms = new ArrayList<>();
        do {
            terms.add(conjunction(depth));
        } while (keyword("or"));
        return terms.size() == 1 ? terms.get(0) : document -> terms.stream().anyMatch(term -> term.test(document));
    }

    private Predicate<Object> conjunction(int depth) {
        List<Predicate<Object>> terms = new ArrayList<>();
        do {
            terms.add(term(depth));
        } while (keyword("and"));
        return terms.size() == 1 ? terms.get(0) : document -> terms.stream().allMatch(term -> term.test(document));
    }

    private Predicate<Object> term(int depth) {
        if (depth > DEPTH_MAX) {
            throw new InvalidArgument("filter", "must be nested at most " + DEPTH_MAX + " deep");
        }
        if (keyword("not")) {
            return term(depth + 1).negate();
        }
        if (symbol("(")) {
            Predicate<Object> inner = disjunction(depth + 1);
            if (!symbol(")")) {
                throw expected("')'");
            }
            return inner;
        }
        Comparison comparison = comparison();
        comparison.mismatch().ifPresent(why -> {
            throw new InvalidArgument("filter", why);
        });
        return comparison;
    }

    private Comparison comparison() {
        Operand left = operand();
        boolean equal = symbol("==");
        if (equal || symbol("!=")) {
            return new Comparison(
                    sample,
                    selector(left),
                    Comparison.Operator.EQUALS,
                    !equal,
                    operand().value());
        }
        if (keyword("is")) {
            boolean negated = keyword("not");
            if (!keyword("empty")) {
                throw expected("'empty'");
            }
            return new Comparison(sample, selector(left), Comparison.Operator.IS_EMPTY, negated, "");
        }
        boolean negated = keyword("not");
        if (keyword("in")) {
            return new Comparison(sample, selector(operand()), Comparison.Operator.CONTAINS, negated, left.value());
        }
        if (keyword("contains")) {
            return new Comparison(
                    sample,
                    selector(left),
                    Comparison.Operator.CONTAINS,
                    negated,
                    operand().value());
        }
        throw expected("==, !=, 'in', 'contains' or 'is empty' ('matches' is not supported)");
    }

    private static List<String> selector(Operand operand) {
        if (operand.quoted()) {
            throw new InvalidArgument("filter", "expected a selector such as Service.Tags, got a quoted string");
        }
        return operand.parts();
    }

    private Operand operand() {
        skipSpaces();
        if (isAt('"') || isAt('`')) {
            return new Operand(List.of(quoted()), true);
        }
        List<String> parts = new ArrayList<>(List.of(word()));
        while (isAt('.') || isAt('[')) {
            if (text.charAt(at++) == '.') {
                parts.add(word());
            } else {
                skipSpaces();
                parts.add(quoted());
                if (!symbol("]")) {
                    throw expected("']'");
                }
            }
        }
        return new Operand(parts, false);
    }

    private String word() {
        int start = at;
        while (isWordAt(at)) {
            at++;
        }
        if (at == start) {
            throw expected("a selector or a value");
        }
        return text.substring(start, at);
    }

    /** Reads a string in backticks as it is, and one in double quotes with the common escapes. */
    private String quoted() {
        if (!isAt('"') && !isAt('`')) {
            throw expected("a quoted string");
        }
        char quote = text.charAt(at++);
        StringBuilder value = new StringBuilder();
        for (; !isAt(quote); at++) {
            boolean escaped = quote == '"' && isAt('\\');
            at += escaped ? 1 : 0;
            if (at == text.length()) {
                throw expected("the closing " + quote);
            }
            int escape = "\"\\nt".indexOf(text.charAt(at));
            if (escaped && escape < 0) {
                throw expected("one of \" \\ n t after the backslash");
            }
            value.append(escaped ? "\"\\\n\t".charAt(escape) : text.charAt(at));
        }
        at++;
        return value.toString();
    }

    private boolean keyword(String word) {
        skipSpaces();
        return !isWordAt(at + word.length()) && symbol(word);
    }

    private boolean symbol(String symbol) {
        skipSpaces();
        boolean found = text.startsWith(symbol, at);
        at += found ? symbol.length() : 0;
        return found;
    }

    private boolean isAt(char c) {
        return at < text.length() && text.charAt(at) == c;
    }

    private boolean isWordAt(int index) {
        return index < text.length()
                && (Character.isLetterOrDigit(text.charAt(index)) || "_-/".indexOf(text.charAt(index)) >= 0);
    }

    private void skipSpaces() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
    }

    private InvalidArgument expected(String what) {
        return new InvalidArgument("filter", "expected " + what + " at offset " + at);
    }
}
