// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.Degree;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Match;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A tag that meets a term, and its instances.
 *
 * @param query the query that the tag matched; empty if it was looked up without inference
 * @param ancestor for a substitute, the concept under which the tag was found
 */
public record Hit(
        Match match, List<InstanceView> peers, Optional<MatchQuery> query, Optional<ResolvedTerm.Ancestor> ancestor) {

    static final Comparator<Hit> BEST_FIRST =
            Comparator.comparingInt(Hit::stepsUp).thenComparing(Hit::match, Match.BEST_FIRST);

    /** For relevance, a near broader tag is better than a distant narrower one. */
    static final Comparator<Hit> NEAREST_FIRST = Comparator.comparingInt(Hit::stepsUp)
            .thenComparingInt(Hit::distance)
            .thenComparing(BEST_FIRST);

    /** Returns the hit of a tag or service name that was looked up without inference. */
    static Hit exact(String entry, List<InstanceView> peers) {
        return new Hit(new Match(entry, Degree.EXACT, 0, List.of()), peers, Optional.empty(), Optional.empty());
    }

    /** Returns a modifiable list of hits for each entry of a lookup. */
    static List<List<Hit>> ofEach(List<String> entries, LookupResult found) {
        List<List<Hit>> hits = new ArrayList<>();
        for (String entry : entries) {
            List<InstanceView> peers = found.peers().get(hits.size()).stream()
                    .map(InstanceView::plain)
                    .toList();
            hits.add(new ArrayList<>(List.of(exact(entry, peers))));
        }
        return hits;
    }

    Hit filtered(Predicate<InstanceView> isKept) {
        return new Hit(match, peers.stream().filter(isKept).toList(), query, ancestor);
    }

    /** Returns how far the term had to be generalized: 0 unless this is a substitute. */
    int stepsUp() {
        return ancestor.isPresent() ? ancestor.get().steps() : 0;
    }

    /** Returns how the tag relates to the term. */
    Degree degree() {
        if (ancestor.isEmpty()) {
            return match.degree();
        }
        return match.degree() == Degree.EXACT ? Degree.GENERALISES : Degree.OVERLAP;
    }

    /** Returns the steps from the term to the tag. */
    int distance() {
        return stepsUp() + match.distance();
    }

    static Stream<InstanceView> peers(List<Hit> hits) {
        return hits.stream().flatMap(hit -> hit.peers.stream());
    }

    static Set<InstanceId> ids(List<Hit> hits) {
        return peers(hits).map(peer -> peer.instance().id()).collect(Collectors.toSet());
    }

    public static long count(List<Hit> hits) {
        long instances = 0;
        for (Hit hit : hits) {
            instances += hit.peers.size();
        }
        return instances;
    }
}
