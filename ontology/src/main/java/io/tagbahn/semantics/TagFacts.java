// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.Match;
import java.util.Arrays;
import java.util.List;

/** The tags that a reasoner has read as facts, for the explanations of a {@link Closure}. Immutable. */
final class TagFacts {

    /** The most tags about one subject that an explanation shows. */
    static final int SHOWN_MAX = 20;

    private final String[] spellings;

    /** @param sorted canonical spellings in their natural order, so that those with the same subject are adjacent */
    TagFacts(List<String> sorted) {
        this.spellings = sorted.toArray(String[]::new);
    }

    boolean contains(String spelling) {
        return Arrays.binarySearch(spellings, spelling) >= 0;
    }

    /** Returns the tags about a subject, as steps of an explanation. */
    List<String> stepsAbout(String subject) {
        String prefix = "<" + subject + "> ";
        int first = -Arrays.binarySearch(spellings, prefix) - 1;
        return Arrays.stream(spellings, first, Math.min(spellings.length, first + SHOWN_MAX))
                .filter(spelling -> spelling.startsWith(prefix))
                .map(spelling -> spelling + Match.TAG)
                .toList();
    }
}
