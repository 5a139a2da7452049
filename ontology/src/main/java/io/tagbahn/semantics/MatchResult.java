// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.Match;
import java.util.List;

/**
 * The result of a query against a {@link TagIndex}.
 *
 * @param matches the matches, best first, up to the query's limit
 * @param diagnostics human-readable hints, such as unknown terms and near misses
 * @param nearMisses the diagnostics that say what would match in another mode
 */
public record MatchResult(List<Match> matches, List<String> diagnostics, List<String> nearMisses) {

    public MatchResult {
        matches = List.copyOf(matches);
        diagnostics = List.copyOf(diagnostics);
        nearMisses = List.copyOf(nearMisses);
    }
}
