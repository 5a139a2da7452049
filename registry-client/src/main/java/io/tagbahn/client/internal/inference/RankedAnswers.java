// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.Ranking;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.semantics.SparqlSelector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Writes a {@link Ranking} as an answer, so that it is retained in an outage and saved in the cache file like any other. The
 * distance of a match is its tier, which is 0 for the selected hosts, and its explanation is its provider.
 */
final class RankedAnswers {

    private RankedAnswers() {}

    /** Returns the cache key of a ranking. Earlier releases never ask for it, and so cannot mistake the backups for selected hosts. */
    static LookupQuery.Semantic keyBeside(LookupQuery.Semantic selection) {
        return new LookupQuery.Semantic(selection.query().explained(), selection.near(), selection.inference());
    }

    static SemanticAnswer of(SparqlSelector selector, SemanticAnswer candidates) {
        ProviderLimit limit = ProviderLimit.of(selector, candidates);
        List<SemanticMatch> matches = new ArrayList<>();
        limit.selected().forEach(place -> add(place, 0, matches));
        int tier = 0;
        int lastRank = -1;
        for (ProviderLimit.Place place : limit.backups()) {
            tier += selector.hasTies() && place.rank() == lastRank ? 0 : 1;
            lastRank = place.rank();
            add(place, tier, matches);
        }
        return SemanticAnswers.withMatches(candidates, matches);
    }

    private static void add(ProviderLimit.Place place, int tier, List<SemanticMatch> matches) {
        for (SemanticMatch match : place.matches()) {
            matches.add(
                    new SemanticMatch(match.tag(), match.degree(), tier, List.of(place.provider()), match.instances()));
        }
    }

    /** Reads a ranking, in which each host keeps only its best place. */
    static Ranking toRanking(int limit, List<SemanticMatch> ranked, SemanticAnswer selected) {
        Set<InstanceId> placed = HostRecords.idsOf(selected);
        Map<InstanceId, String> providers = new HashMap<>();
        Map<Integer, List<Instance>> backups = new TreeMap<>();
        for (SemanticMatch match : ranked) {
            for (Instance host : match.instances()) {
                providers.putIfAbsent(host.id(), match.explanation().get(0));
                if (match.distance() > 0 && placed.add(host.id())) {
                    backups.computeIfAbsent(match.distance(), first -> new ArrayList<>())
                            .add(host);
                }
            }
        }
        return new Ranking(limit, providers, List.copyOf(backups.values()));
    }
}
