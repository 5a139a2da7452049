// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Degree;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.ranking.ProviderRanking;
import io.tagbahn.semantics.internal.ranking.RankedProvider;
import io.tagbahn.semantics.internal.ranking.RankedProvider.Offer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What inference in the client has found for a query. For a selector, it converts the ranking to the client's types.
 *
 * @param examined the answer before a selector's limit
 * @param ranking present for a selector
 */
public record Inferred(SemanticAnswer examined, Optional<ProviderRanking> ranking) {

    /** Creates the result of a query by concept. */
    public Inferred(SemanticAnswer answer) {
        this(answer, Optional.empty());
    }

    /** Creates the result of a selector. */
    public static Inferred of(ProviderRanking ranking, String ontologyVersion, DegradedReason reason) {
        List<SemanticMatch> matches = matchesOf(ranking.examined(), ranking.selector());
        return new Inferred(
                new SemanticAnswer(matches, ontologyVersion, reason, ranking.diagnostics(), Freshness.NOW),
                Optional.of(ranking));
    }

    /** The distance of each match is the position of its provider. */
    private static List<SemanticMatch> matchesOf(List<RankedProvider> providers, SparqlSelector selector) {
        List<SemanticMatch> matches = new ArrayList<>(providers.size());
        for (int position = 0; position < providers.size(); position++) {
            for (Offer offer : providers.get(position).offers()) {
                ProviderRow row = ProviderRow.of(offer.row(), selector, offer.tag(), /* isBackup= */ false);
                matches.add(new SemanticMatch(offer.tag(), Degree.EXACT, position, List.of(), offer.hosts(), row));
            }
        }
        return matches;
    }

    /** Returns the answer that the application gets. */
    public SemanticAnswer answer() {
        return ranking.filter(ranked -> ProviderRanking.hasLimit(ranked.selector()))
                .map(ranked -> SemanticAnswers.withMatches(examined, matchesOf(ranked.selected(), ranked.selector())))
                .orElse(examined);
    }

    /** Returns what a selector's ranking means for calls. Each host belongs only to its best provider. */
    public Ranking forCalls() {
        SparqlSelector selector = ranking.orElseThrow().selector();
        if (!ProviderRanking.hasLimit(selector)) {
            return Ranking.NONE.withRowsOf(examined.matches());
        }
        Map<InstanceId, String> names = HashMap.newHashMap(24);
        Map<InstanceId, Ranking.Offered> rows = HashMap.newHashMap(24);
        List<List<Instance>> backups = new ArrayList<>();
        List<List<RankedProvider>> tiers = ranking.orElseThrow().tiers();
        for (int tier = 0; tier < tiers.size(); tier++) {
            List<Instance> hosts = new ArrayList<>(2);
            for (RankedProvider provider : tiers.get(tier)) {
                for (Offer offer : provider.offers()) {
                    Ranking.Offered row = new Ranking.Offered(
                            offer.tag(), ProviderRow.of(offer.row(), selector, offer.tag(), tier > 0));
                    for (Instance host : offer.hosts()) {
                        if (names.putIfAbsent(host.id(), provider.name()) == null) {
                            hosts.add(host);
                            rows.put(host.id(), row);
                        }
                    }
                }
            }
            if (tier > 0 && !hosts.isEmpty()) {
                backups.add(hosts);
            }
        }
        return new Ranking(selector.limit(), names, backups, rows);
    }

    Inferred withDiagnostic(String text) {
        return withMarksOf(SemanticAnswers.withDiagnostic(examined, text));
    }

    /** @param marked has the same matches */
    public Inferred withMarksOf(SemanticAnswer marked) {
        return new Inferred(marked, ranking);
    }
}
