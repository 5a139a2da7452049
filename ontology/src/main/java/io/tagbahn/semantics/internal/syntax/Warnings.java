// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects the warnings about one document: a few of each kind, and the number of the others. */
public final class Warnings {

    private static final int EACH_MAX = 5;
    private static final int SHOWN_CHARS = 200;

    private final Map<String, Set<String>> byKind = new LinkedHashMap<>();
    private final Map<String, Integer> omitted = new LinkedHashMap<>();

    /** @param kind a plural that completes "and 7 more ..." */
    public void add(String kind, String warning) {
        Set<String> known = byKind.computeIfAbsent(kind, fresh -> new LinkedHashSet<>());
        if (known.size() < EACH_MAX) {
            known.add(warning);
        } else if (!known.contains(warning)) {
            omitted.merge(kind, 1, Integer::sum);
        }
    }

    public List<String> list() {
        List<String> all = new ArrayList<>();
        byKind.forEach((kind, warnings) -> {
            all.addAll(warnings);
            if (omitted.containsKey(kind)) {
                all.add("and " + omitted.get(kind) + " more " + kind);
            }
        });
        return all;
    }

    /** Makes a document's text fit for a message: short, and without control characters. */
    public static String shown(String text) {
        return abbreviated(text, SHOWN_CHARS).replaceAll("[\\p{Cc}\\p{Cs}]", " ");
    }

    /** Cuts a text after a number of code points, and marks the cut with an ellipsis. */
    public static String abbreviated(String text, int max) {
        boolean isLong = text.codePointCount(0, text.length()) > max;
        return isLong ? text.substring(0, text.offsetByCodePoints(0, max)) + "..." : text;
    }

    public static String quoted(String text) {
        return '"' + shown(text) + '"';
    }
}
