// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.matching;

import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Match;
import java.util.List;
import java.util.Set;

/**
 * The result of a query against a {@link TagIndex}.
 *
 * @param matches the matches, best first, up to the query's limit
 * @param diagnostics human-readable hints, such as unknown terms and near misses
 * @param nearMisses the diagnostics that say what would match in another mode
 * @param serviceNames the matched plain names that stand for a service only, and not for a tag of the same spelling
 */
public record MatchResult(
        List<Match> matches, List<String> diagnostics, List<String> nearMisses, Set<String> serviceNames) {

    public MatchResult {
        matches = List.copyOf(matches);
        diagnostics = Diagnostics.from(diagnostics);
        nearMisses = List.copyOf(nearMisses);
        serviceNames = Set.copyOf(serviceNames);
    }

    /** Returns whether an instance that a lookup of the match's tag found belongs to the result. */
    public boolean admits(Match match, Instance instance) {
        return !serviceNames.contains(match.tag())
                || instance.serviceName().value().equals(match.tag());
    }
}
