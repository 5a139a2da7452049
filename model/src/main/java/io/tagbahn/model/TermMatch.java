// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Why an instance meets one term of an {@link InstanceQuery}.
 *
 * @param term the term, spelled as in the query
 * @param tag the instance's best tag for the term, in canonical form
 * @param degree for a substitute, {@code GENERALISES} if the tag is the ancestor itself, and otherwise {@code OVERLAP}
 * @param distance number of axioms on the path from the term to the tag; equivalences count as 0
 * @param explanation the axioms on that path in N-Triples terms; empty unless requested or the tag is a substitute
 * @param ancestor for a substitute, the IRI of the closest concept above both the term and the tag
 * @param share with {@link Rank#RELEVANCE}, what the term adds to the instance's score, rounded to four decimals
 */
public record TermMatch(
        String term,
        String tag,
        Degree degree,
        int distance,
        List<String> explanation,
        Optional<String> ancestor,
        OptionalDouble share) {

    public TermMatch {
        explanation = List.copyOf(explanation);
    }
}
