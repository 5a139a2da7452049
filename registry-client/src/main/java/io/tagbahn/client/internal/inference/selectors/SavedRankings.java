// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.Degree;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.ranking.ProviderRanking;
import io.tagbahn.semantics.internal.ranking.RankedProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps the rankings of selectors in the cache file, which can hold only answers. There, the distance of a match is its
 * tier, which is 0 for the selected hosts, and its explanation is its provider.
 */
public final class SavedRankings {

    private SavedRankings() {}

    /** Releases without backups never ask for this key, and so cannot mistake the backups for selected hosts. */
    private static LookupQuery.Semantic keyBeside(LookupQuery.Semantic selection) {
        return new LookupQuery.Semantic(selection.query().explained(), selection.near(), selection.inference());
    }

    public static void save(ClientContext client, LookupQuery.Semantic key, SparqlSelector selector, Inferred found) {
        if (!ProviderRanking.hasLimit(selector) || client.config().kept().file().isEmpty()) {
            return;
        }
        List<List<RankedProvider>> tiers = found.ranking().orElseThrow().tiers();
        List<SemanticMatch> matches = new ArrayList<>();
        for (int tier = 0; tier < tiers.size(); tier++) {
            for (RankedProvider provider : tiers.get(tier)) {
                for (RankedProvider.Offer offer : provider.offers()) {
                    ProviderRow row = ProviderRow.of(offer.row(), selector, offer.tag(), tier > 0);
                    matches.add(new SemanticMatch(
                            offer.tag(), Degree.EXACT, tier, List.of(provider.name()), offer.hosts(), row));
                }
            }
        }
        client.save(keyBeside(key), SemanticAnswers.withMatches(found.examined(), matches), Duration.ZERO);
    }

    /** @param selected the saved answer, which an index may have replaced since the ranking was saved */
    public static Ranking load(
            ClientContext client, LookupQuery.Semantic key, SparqlSelector selector, SemanticAnswer selected) {
        Set<InstanceId> placed = SemanticAnswers.ids(selected);
        Map<InstanceId, String> providers = new HashMap<>();
        Map<Integer, List<Instance>> backups = new TreeMap<>();
        List<SemanticMatch> matches = client.cached(keyBeside(key))
                .map(saved -> withValues(saved.result(), selector, /* hasTiers= */ true)
                        .matches())
                .orElse(List.of());
        for (SemanticMatch match : matches) {
            for (Instance host : match.instances()) {
                providers.putIfAbsent(host.id(), match.explanation().get(0));
                if (match.distance() > 0 && placed.add(host.id())) {
                    backups.computeIfAbsent(match.distance(), first -> new ArrayList<>())
                            .add(host);
                }
            }
        }
        return new Ranking(selector.limit(), providers, List.copyOf(backups.values()))
                .withRowsOf(withValues(selected, selector).matches())
                .withRowsOf(matches);
    }

    /** Puts a selector's own values, which the file never has, into the rows of an answer that may come from there. */
    public static SemanticAnswer withValues(SemanticAnswer answer, HostQuery query) {
        return query instanceof SparqlSelector selector ? withValues(answer, selector, /* hasTiers= */ false) : answer;
    }

    private static SemanticAnswer withValues(SemanticAnswer answer, SparqlSelector selector, boolean hasTiers) {
        return SemanticAnswers.withMatches(
                answer,
                answer.matches().stream()
                        .map(match -> new SemanticMatch(
                                match.tag(),
                                match.degree(),
                                match.distance(),
                                match.explanation(),
                                match.instances(),
                                ProviderRow.of(
                                        match.row()::terms, selector, match.tag(), hasTiers && match.distance() > 0)))
                        .toList());
    }
}
