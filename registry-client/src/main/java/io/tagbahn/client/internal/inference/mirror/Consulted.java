// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.model.Match;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.ranking.SelectionReports;
import io.tagbahn.semantics.internal.selection.Providers;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import java.util.List;

/**
 * What an answer has found in one namespace before any limit, for {@code QueryReports}.
 *
 * @param providers the result of a selector's query, or none for a query by concept
 * @param tagsMax how many of the best tags the answer has examined
 * @param judged the descriptions that the reasoner had read
 */
public record Consulted(NamespaceTags source, Providers providers, int tagsMax, PersistentMap<String, String> judged) {

    /** Notes the matches of a query by concept. Call it on the tags' thread. */
    public Consulted(NamespaceTags source, Matches matches) {
        this(source, Providers.NONE, matches.tagsMax(), source.runs().descriptions());
    }

    /** Returns what a report of the answer needs. Thread-safe. */
    public SelectionReports.Searched forReport(HostQuery query) {
        return new SelectionReports.Searched(() -> matches(query), providers, judged, this::hasTerm);
    }

    private boolean hasTerm(String iri) {
        return source.runs().factTerms().contains(iri) || source.entries().contains(iri);
    }

    private static MatchQuery plain(MatchQuery match) {
        return new MatchQuery(match.pattern(), match.mode(), match.subjects(), false, MatchQuery.LIMIT_DEFAULT);
    }

    private List<Match> matches(HostQuery query) {
        int count = (int) Math.min(Integer.MAX_VALUE, (long) tagsMax + SelectionReport.ENTRIES_MAX);
        TagIndex index = source.index().orElseThrow();
        return query instanceof MatchQuery match
                ? Matches.of(index, plain(match), count).result().matches()
                : index.select(providers, count).matches();
    }
}
