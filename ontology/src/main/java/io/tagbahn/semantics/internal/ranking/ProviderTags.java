// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.ranking;

import io.tagbahn.model.Match;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.matching.MatchResult;
import io.tagbahn.semantics.internal.matching.TagIndex;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The tags that each provider of one graph selects. Immutable and thread-safe. */
public final class ProviderTags {

    /** A query can make up any number of IRIs. */
    private static final int CACHED_MAX = 10_000;

    /** @param provider the original IRI, which all versions of a provider share */
    public record Selected(String provider, MatchResult tags) {}

    private final TagIndex index;
    private final PersistentMap<String, String> descriptions;
    private final @Nullable ProviderTags earlier;
    private final Map<String, Selected> cache = new ConcurrentHashMap<>();

    /** @param index has exactly the facts that the graph has */
    public ProviderTags(TagIndex index, PersistentMap<String, String> descriptions) {
        this(index, descriptions, null);
    }

    private ProviderTags(TagIndex index, PersistentMap<String, String> descriptions, @Nullable ProviderTags earlier) {
        this.index = index;
        this.descriptions = descriptions;
        this.earlier = earlier;
    }

    /** Returns these tags together with those of a later index, for a selection during which hosts change. */
    public ProviderTags plus(TagIndex later) {
        return later.equals(index) ? this : new ProviderTags(later, descriptions, this);
    }

    public TagIndex index() {
        return index;
    }

    /** Returns the descriptions that the graph has. */
    public PersistentMap<String, String> descriptions() {
        return descriptions;
    }

    public Selected of(String provider) {
        Selected selected = cache.get(provider);
        if (selected == null) {
            MatchResult tags = index.tagsOf(provider);
            selected = new Selected(
                    OwnedIri.parse(provider).map(OwnedIri::originalProvider).orElse(provider),
                    earlier == null ? tags : union(tags, earlier.of(provider).tags()));
            if (cache.size() < CACHED_MAX) {
                cache.put(provider, selected);
            }
        }
        return selected;
    }

    private static MatchResult union(MatchResult one, MatchResult other) {
        Set<Match> matches = new TreeSet<>(Match.BEST_FIRST);
        matches.addAll(one.matches());
        matches.addAll(other.matches());
        Set<String> serviceNames = new HashSet<>(one.serviceNames());
        serviceNames.addAll(other.serviceNames());
        return new MatchResult(List.copyOf(matches), List.of(), List.of(), serviceNames);
    }
}
