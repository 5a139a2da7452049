// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.Match;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.TagIndex;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Explains the few matches that a result keeps, so that the many that it drops cost no explanation. */
public final class Explainer {

    private final TagIndex index;
    private final Map<MatchQuery, Map<String, List<String>>> explanations = new HashMap<>();

    /** @param tags all tags that will be explained, in canonical spelling */
    public Explainer(TermClosure closure, Set<String> tags) {
        this.index = TagIndex.of(closure, tags.stream().map(Tag::parse).toList());
    }

    /** Returns the axioms that lead from the query's pattern to the tag. */
    public List<String> explain(MatchQuery query, String tag) {
        return explanations.computeIfAbsent(query, this::explainAll).getOrDefault(tag, List.of());
    }

    private Map<String, List<String>> explainAll(MatchQuery query) {
        return index.match(query.explained().limitedTo(MatchQuery.LIMIT_MAX)).matches().stream()
                .collect(Collectors.toMap(Match::tag, Match::explanation, (first, second) -> first));
    }
}
