// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import io.tagbahn.client.internal.inference.mirror.ProviderRanking;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.matching.MatchResult;
import io.tagbahn.semantics.internal.matching.TagIndex;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The tags that each provider of one graph selects. Immutable and thread-safe. */
public final class ProviderTags {

    /** A query can make up any number of IRIs. */
    private static final int CACHED_MAX = 10_000;

    /** @param provider the original IRI, which all versions of a provider share */
    record Selected(String provider, MatchResult tags) {}

    private final TagIndex index;
    private final PersistentMap<String, String> descriptions;
    private final Map<String, Selected> cache = new ConcurrentHashMap<>();

    /** @param index has exactly the facts that the graph has */
    public ProviderTags(TagIndex index, PersistentMap<String, String> descriptions) {
        this.index = index;
        this.descriptions = descriptions;
    }

    TagIndex index() {
        return index;
    }

    /** Returns the descriptions that the graph has. */
    PersistentMap<String, String> descriptions() {
        return descriptions;
    }

    Selected of(String provider) {
        Selected selected = cache.get(provider);
        if (selected == null) {
            selected = new Selected(ProviderRanking.originalOf(provider), index.tagsOf(provider));
            if (cache.size() < CACHED_MAX) {
                cache.put(provider, selected);
            }
        }
        return selected;
    }
}
