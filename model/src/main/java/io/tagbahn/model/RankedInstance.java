// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.OptionalDouble;

/**
 * An instance in the result of an {@link InstanceQuery}.
 *
 * @param matches one for each term of all, any and prefer that the instance meets, in that order
 * @param preferred the number of prefer terms that it meets
 * @param score with {@link Rank#RELEVANCE}, the sum of the matches' shares: from 0 to 1, rounded to four decimals
 */
public record RankedInstance(Instance instance, List<TermMatch> matches, int preferred, OptionalDouble score) {

    public RankedInstance {
        matches = List.copyOf(matches);
    }

    /** Returns true if the instance does not match the query, but offers a concept that is related to a missing one. */
    public boolean substitute() {
        return matches.stream().anyMatch(match -> match.ancestor().isPresent());
    }
}
