// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.Comparator;
import java.util.List;

/**
 * A registered tag that matches a semantic query.
 *
 * @param tag the tag in canonical form
 * @param distance number of axioms on the shortest path from the pattern to the tag; equivalences count as 0
 * @param explanation the axioms on that path in N-Triples terms, from the pattern to the tag; empty if the terms are
 *     identical or no explanation was requested
 * @hidden
 */
@Internal
public record Match(String tag, Degree degree, int distance, List<String> explanation) {

    /** Orders by degree, then distance, then tag (by code point, which is also UTF-8 byte order). */
    public static final Comparator<Match> BEST_FIRST = Comparator.comparing(Match::degree)
            .thenComparingInt(Match::distance)
            .thenComparing(Match::tag, Text.CODE_POINT_ORDER);

    /** The N-Triples comment that ends an explanation step if a reasoner derived it and no ontology states it. */
    public static final String DERIVED = " # derived";

    /** The N-Triples comment that ends an explanation step if it is a tag that a reasoner read as a fact. */
    public static final String TAG = " # tag";

    /** Replaces {@link #TAG} for a fact that the matching host did not itself register. */
    public static final String FOREIGN_TAG = " # tag of another host";

    public Match {
        if (distance < 0) {
            throw new IllegalArgumentException("distance must be at least 0, got " + distance);
        }
        explanation = List.copyOf(explanation);
    }

    /** The steps of the explanation that a reasoner derived, without the {@link #DERIVED} comment. */
    public List<String> derivedSteps() {
        return explanation.stream()
                .filter(step -> step.endsWith(DERIVED))
                .map(step -> step.substring(0, step.length() - DERIVED.length()))
                .toList();
    }
}
