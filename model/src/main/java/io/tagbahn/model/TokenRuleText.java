// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The text form of a {@link TokenRule}. Nodes store rules in this form, so it can only be extended. */
final class TokenRuleText {

    private static final String FIELD = "rule";
    private static final String EXAMPLE = "'read,register namespace=prod name=orders'";

    private TokenRuleText() {}

    static TokenRule parse(String text) {
        List<String> words = words(text);
        if (words.isEmpty() || words.get(0).contains("=")) {
            throw new InvalidArgument(FIELD, "must start with its scopes, as in " + EXAMPLE);
        }
        Set<Scope> scopes = scopes(words.get(0));
        List<String> namespaces = new ArrayList<>();
        List<String> names = new ArrayList<>();
        List<String> namePrefixes = new ArrayList<>();
        List<String> tags = new ArrayList<>();
        List<String> tagPrefixes = new ArrayList<>();
        List<String> concepts = new ArrayList<>();
        Map<String, List<String>> byKey = byKey(namespaces, names, namePrefixes, tags, tagPrefixes, concepts);
        for (String word : words.subList(1, words.size())) {
            int equals = word.indexOf('=');
            List<String> values = equals < 0 ? null : byKey.get(word.substring(0, equals));
            if (values == null) {
                throw new InvalidArgument(
                        FIELD,
                        "expected KEY=VALUE with one of the keys " + String.join(", ", byKey.keySet()) + ", got '"
                                + word + "'");
            }
            values.add(word.substring(equals + 1));
        }
        return new TokenRule(scopes, namespaces, TokenLimits.of(names, namePrefixes, tags, tagPrefixes, concepts));
    }

    static String format(TokenRule rule) {
        TokenLimits limits = rule.limits();
        StringBuilder text =
                new StringBuilder(rule.scopes().stream().map(Scope::toString).collect(Collectors.joining(",")));
        byKey(
                        rule.namespaces(),
                        limits.names(),
                        limits.namePrefixes(),
                        limits.tags(),
                        limits.tagPrefixes(),
                        limits.conceptTexts())
                .forEach((key, values) -> values.forEach(
                        value -> text.append(' ').append(key).append('=').append(quoted(value))));
        return text.toString();
    }

    private static Map<String, List<String>> byKey(
            List<String> namespaces,
            List<String> names,
            List<String> namePrefixes,
            List<String> tags,
            List<String> tagPrefixes,
            List<String> concepts) {
        Map<String, List<String>> byKey = new LinkedHashMap<>();
        byKey.put("namespace", namespaces);
        byKey.put("name", names);
        byKey.put("name-prefix", namePrefixes);
        byKey.put("tag", tags);
        byKey.put("tag-prefix", tagPrefixes);
        byKey.put("concept", concepts);
        return byKey;
    }

    private static Set<Scope> scopes(String word) {
        Set<Scope> scopes = EnumSet.noneOf(Scope.class);
        for (String name : word.split(",", -1)) {
            scopes.add(Arrays.stream(Scope.values())
                    .filter(scope -> scope.toString().equalsIgnoreCase(name))
                    .findFirst()
                    .orElseThrow(() -> new InvalidArgument(
                            "scopes",
                            "must be read, register, operate or ontology, separated by commas without spaces, got '"
                                    + word + "'")));
        }
        return scopes;
    }

    /** Splits the text at whitespace outside double quotes, and removes the quotes. */
    private static List<String> words(String text) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        int next = 0;
        while (next < text.length()) {
            char c = text.charAt(next++);
            if (c == '"') {
                next = unquote(text, next, word);
            } else if (!Character.isWhitespace(c)) {
                word.append(c);
            } else if (!word.isEmpty()) {
                words.add(word.toString());
                word.setLength(0);
            }
        }
        if (!word.isEmpty()) {
            words.add(word.toString());
        }
        return words;
    }

    /** Appends the text up to the closing quote, and returns the offset after that quote. */
    private static int unquote(String text, int start, StringBuilder word) {
        int next = start;
        while (next < text.length()) {
            char c = text.charAt(next++);
            if (c == '"') {
                return next;
            }
            word.append(c == '\\' && next < text.length() ? text.charAt(next++) : c);
        }
        throw new InvalidArgument(FIELD, "the double quote at offset " + (start - 1) + " is not closed");
    }

    private static String quoted(String value) {
        return value.chars().anyMatch(c -> c == '"' || Character.isWhitespace(c))
                ? '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"'
                : value;
    }
}
