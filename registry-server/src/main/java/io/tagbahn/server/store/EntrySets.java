// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.util.ArrayList;
import java.util.List;

/** Set operations on sorted lists of entries. */
final class EntrySets {

    private EntrySets() {}

    /**
     * Returns the union, preferring the strings of {@code left}. If one list is empty, returns the other without
     * copying.
     */
    static List<String> union(List<String> left, List<String> right) {
        if (left.isEmpty() || right.isEmpty()) {
            return left.isEmpty() ? right : left;
        }
        List<String> out = new ArrayList<>(left.size() + right.size());
        int l = 0;
        int r = 0;
        while (l < left.size() || r < right.size()) {
            int order = l == left.size() ? 1 : r == right.size() ? -1 : Utf8.compare(left.get(l), right.get(r));
            if (order <= 0) {
                out.add(left.get(l++));
                if (order == 0) {
                    r++;
                }
            } else {
                out.add(right.get(r++));
            }
        }
        return out;
    }

    /** Copies {@code entries}, reusing the string objects of {@code shared}, which must be a subsequence of them. */
    static String[] sharing(List<String> entries, String[] shared) {
        String[] out = entries.toArray(String[]::new);
        int next = 0;
        for (int i = 0; i < out.length && next < shared.length; i++) {
            // For a subsequence, equals() suffices. Comparing order would be slow, since IRIs share long prefixes.
            if (out[i].equals(shared[next])) {
                out[i] = shared[next++];
            }
        }
        if (next < shared.length) {
            throw new IllegalArgumentException("shared entry " + shared[next] + " is not among the entries");
        }
        return out;
    }

    /**
     * Returns the entries of {@code left} that are not in {@code right}, or {@code left} itself if {@code right} is
     * empty.
     */
    static List<String> minus(List<String> left, List<String> right) {
        if (right.isEmpty()) {
            return left;
        }
        List<String> out = new ArrayList<>();
        int r = 0;
        for (String entry : left) {
            int order = 1;
            while (r < right.size() && (order = Utf8.compare(right.get(r), entry)) < 0) {
                r++;
            }
            if (r == right.size() || order != 0) {
                out.add(entry);
            } else {
                r++;
            }
        }
        return out;
    }
}
