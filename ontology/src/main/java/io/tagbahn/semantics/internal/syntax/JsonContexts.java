// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the length to which a JSON-LD term can expand, given all contexts of a document. Definitions can refer to each
 * other, and each reference lengthens the result.
 */
final class JsonContexts {

    private static final String VOCABULARY = "@vocab";

    private final Map<String, List<String>> definitions = new HashMap<>();
    private long total;
    private long vocabularyChars;
    private long baseChars;

    /** Records a definition. A term may have several, in different contexts. */
    void define(String term, String value) {
        definitions.computeIfAbsent(term, _ -> new ArrayList<>(1)).add(value);
        total += value.length();
        if (term.equals("@base")) {
            // A relative base is appended to the previous one.
            baseChars = value.indexOf(':') < 0 ? baseChars + value.length() : Math.max(baseChars, value.length());
        }
        if (term.equals(VOCABULARY) && value.indexOf(':') < 0) {
            vocabularyChars += value.length(); // a relative vocabulary is appended to the previous one
        }
    }

    int terms() {
        return definitions.size();
    }

    /** Returns the most characters that the contexts can add to the document's base IRI. */
    long baseChars() {
        return baseChars;
    }

    /**
     * Returns the maximum length of any expanded term. Cyclic definitions are invalid within one context but valid
     * across several; then each definition is counted once.
     */
    long longestExpansion() {
        Map<String, Integer> open = new HashMap<>();
        Map<String, Long> longest = new HashMap<>();
        Map<String, List<Use>> uses = new HashMap<>();
        Deque<String> known = new ArrayDeque<>();
        definitions.forEach((term, values) -> {
            int waiting = 0;
            for (String value : values) {
                String base = base(term, value);
                if (base == null) {
                    longest.merge(term, (long) value.length(), Math::max);
                } else {
                    uses.computeIfAbsent(base, _ -> new ArrayList<>(1)).add(new Use(term, value.length()));
                    waiting++;
                }
            }
            open.put(term, waiting);
            if (waiting == 0) {
                known.add(term);
            }
        });
        int done = 0;
        long most = 0;
        while (!known.isEmpty()) {
            String term = known.remove();
            long chars = longest.getOrDefault(term, 0L) + (term.equals(VOCABULARY) ? vocabularyChars : 0);
            most = Math.max(most, chars);
            done++;
            for (Use use : uses.getOrDefault(term, List.of())) {
                longest.merge(use.term(), chars + use.chars(), Math::max);
                if (open.merge(use.term(), -1, Integer::sum) == 0) {
                    known.add(use.term());
                }
            }
        }
        return done < definitions.size() ? total : most;
    }

    /** A term defined as another term plus this many characters. */
    private record Use(String term, int chars) {}

    /** Returns the term that a value is expanded with, or null if it needs no expansion. */
    private @Nullable String base(String term, String value) {
        if (definitions.containsKey(value) && !value.equals(term)) {
            return value;
        }
        int colon = value.indexOf(':');
        String prefix = colon < 0 ? VOCABULARY : value.substring(0, colon);
        boolean isWhole = colon >= 0 && value.startsWith("//", colon + 1);
        return isWhole || prefix.equals(term) || !definitions.containsKey(prefix) ? null : prefix;
    }
}
