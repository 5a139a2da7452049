// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.model.Match;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.selection.HostGroup;
import io.tagbahn.semantics.internal.selection.Providers;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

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

    /**
     * Returns the matching tags. Those that the answer has passed over come last, because they have no host to call.
     * Thread-safe.
     */
    public List<String> tags(HostQuery query, Set<String> called) {
        List<String> tags = new ArrayList<>();
        matches(query).forEach(match -> tags.add(match.tag()));
        int passed = IntStream.range(0, tags.size())
                .filter(i -> called.contains(tags.get(i)))
                .max()
                .orElse(0);
        Collections.rotate(tags, -passed);
        return tags;
    }

    /** Returns whether an IRI is a tag of the namespace, or a term of one. Thread-safe. */
    public boolean hasTerm(String iri) {
        return source.runs().factTerms().contains(iri) || source.entries().contains(iri);
    }

    private List<Match> matches(HostQuery query) {
        int count = (int) Math.min(Integer.MAX_VALUE, (long) tagsMax + SelectionReport.ENTRIES_MAX);
        TagIndex index = source.index().orElseThrow();
        return query instanceof MatchQuery match
                ? Matches.of(index, match, count).result().matches()
                : index.select(providers, count).matches();
    }

    /** Adds the entries of a report that stand for each tag, if only some hosts of a tag qualify. Thread-safe. */
    public void addEntries(HostQuery query, Map<String, List<String>> entriesByTag) {
        if (!providers.groups().isEmpty()) {
            for (Match match : matches(query)) {
                HostGroup group = providers.groups().get(match.distance() - 1);
                entriesByTag
                        .computeIfAbsent(match.tag(), first -> new ArrayList<>())
                        .add(group == null ? match.tag() : group.condition().entryFor(match.tag()));
            }
        }
    }
}
