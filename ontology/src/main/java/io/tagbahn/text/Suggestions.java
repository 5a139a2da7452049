// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Suggests a correction for a mistyped word, by edit distance (optimal string alignment), ignoring letter case.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the tag @hidden
public final class Suggestions {

    /** Bounds the quadratic comparison. */
    private static final int WORD_CHARS_MAX = 256;

    private static final int EDITS_MAX = 3;

    private Suggestions() {}

    /** Returns the first of the closest candidates, if it differs by at most one edit in three characters, up to three. */
    public static Optional<String> nearest(String typed, Collection<String> candidates) {
        if (typed.length() > WORD_CHARS_MAX) {
            return Optional.empty();
        }
        String word = typed.toLowerCase(Locale.ROOT);
        Optional<String> nearest = Optional.empty();
        int least = Math.min(word.length() / 3, EDITS_MAX) + 1;
        for (String candidate : candidates) {
            if (Math.abs(candidate.length() - word.length()) < least) {
                int distance = distance(word, candidate.toLowerCase(Locale.ROOT));
                if (distance < least) {
                    least = distance;
                    nearest = Optional.of(candidate);
                }
            }
        }
        return nearest;
    }

    /** Returns up to {@code limit} distinct candidates that are as close as {@link #nearest} requires, closest first. */
    public static List<String> closest(String typed, Collection<String> candidates, int limit) {
        Set<String> remaining = new LinkedHashSet<>(candidates);
        List<String> closest = new ArrayList<>();
        while (closest.size() < limit) {
            Optional<String> next = nearest(typed, remaining);
            if (next.isEmpty()) {
                break;
            }
            closest.add(next.get());
            remaining.remove(next.get());
        }
        return closest;
    }

    private static int distance(String a, String b) {
        int[][] edits = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                int replace = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                edits[i][j] = Math.min(replace, 1 + Math.min(edits[i - 1][j], edits[i][j - 1]));
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[a.length()][b.length()];
    }
}
