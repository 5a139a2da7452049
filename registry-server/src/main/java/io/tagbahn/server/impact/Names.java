// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/** A list in the report. It keeps its first names, and counts the others. */
final class Names {

    static final int KEPT_MAX = 100;

    /** The most names that a sentence spells out. */
    private static final int SPELLED_MAX = 5;

    private final List<String> kept = new ArrayList<>(1);
    private int count;

    static Names of(Collection<String> names) {
        Names sorted = new Names();
        new TreeSet<>(names).forEach(sorted::add);
        return sorted;
    }

    /** Names must be distinct, and arrive in order. */
    void add(String name) {
        count++;
        if (kept.size() < KEPT_MAX) {
            kept.add(name);
        }
    }

    /** Counts a name that the caller may not see. */
    void addHidden() {
        count++;
    }

    List<String> kept() {
        return kept;
    }

    int count() {
        return count;
    }

    int omitted() {
        return count - kept.size();
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Returns a phrase such as "the service cards", "the services a, b and 7 more" or "2 tokens". */
    String phrase(String singular, String plural) {
        String noun = count == 1 ? singular : plural;
        if (kept.isEmpty()) {
            return count + " " + noun;
        }
        List<String> spelled = new ArrayList<>(kept.subList(0, Math.min(kept.size(), SPELLED_MAX)));
        if (count > spelled.size()) {
            spelled.add((count - spelled.size()) + " more");
        }
        return "the " + noun + " " + joined(spelled);
    }

    /** Returns "a", "a and b" or "a, b and c". */
    static String joined(List<String> parts) {
        int last = parts.size() - 1;
        return last == 0 ? parts.get(0) : String.join(", ", parts.subList(0, last)) + " and " + parts.get(last);
    }
}
