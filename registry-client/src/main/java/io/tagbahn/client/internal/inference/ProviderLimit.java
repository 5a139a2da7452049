// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.Availability;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Applies the outer {@code LIMIT} of a selector. Until then, an answer also has the next few providers, so that a copy can fail
 * over without a call. The matches of one provider have the same distance.
 */
final class ProviderLimit {

    /** How many providers with confirmed hosts are followed beyond the limit. */
    private static final int SPARE = 3;

    private ProviderLimit() {}

    static boolean appliesTo(HostQuery query) {
        return query instanceof SparqlSelector selector && selector.limit() < Integer.MAX_VALUE;
    }

    /** Returns how many tags to examine first. A provider may have several, or no host. */
    static int firstTagsMax(SparqlSelector selector) {
        return (int) Math.min(Integer.MAX_VALUE, 2L * selector.limit() + 2 * SPARE);
    }

    /** Returns whether no further provider needs to be examined. */
    static boolean isFilled(SparqlSelector selector, Collection<SemanticMatch> matches) {
        long confirmed = matches.stream()
                .filter(SemanticAnswers::isConfirmed)
                .map(SemanticMatch::distance)
                .distinct()
                .count();
        return confirmed - SPARE >= selector.limit();
    }

    /** Returns the answer that the application gets, in which a selector's providers are numbered from 0. */
    static SemanticAnswer apply(HostQuery query, SemanticAnswer candidates) {
        if (!(query instanceof SparqlSelector selector)) {
            return candidates;
        }
        Collection<List<SemanticMatch>> providers = candidates.matches().stream()
                .collect(Collectors.groupingBy(SemanticMatch::distance, TreeMap::new, Collectors.toList()))
                .values();
        if (appliesTo(selector)) {
            providers.removeIf(provider -> provider.stream().noneMatch(SemanticAnswers::canTakeCalls));
        }
        List<List<SemanticMatch>> chosen = Availability.limit(
                providers,
                selector.limit(),
                provider -> Availability.ofBest(provider.stream().flatMap(match -> match.instances().stream())));
        List<SemanticMatch> matches = new ArrayList<>();
        for (int rank = 0; rank < chosen.size(); rank++) {
            for (SemanticMatch match : chosen.get(rank)) {
                matches.add(new SemanticMatch(match.tag(), match.degree(), rank, List.of(), match.instances()));
            }
        }
        return SemanticAnswers.withMatches(candidates, matches);
    }
}
