// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.Availability;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.Standing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Applies the outer {@code LIMIT} of a selector, which divides the providers that can take calls into the selected ones and their
 * backups. Until then, the distance of a match is the position of its provider, and its explanation is a {@link Standing}.
 */
record ProviderLimit(List<Place> selected, List<Place> backups) {

    static final int BACKUPS_MAX = 10;

    /** How many more tags are examined at first, because a provider may have several, or no host. */
    private static final int SPARE_TAGS = 4;

    /** A provider, with those of its versions that tie. Places with the same rank tie with each other. */
    record Place(int rank, String provider, List<SemanticMatch> matches) {
        Availability availability() {
            return Availability.ofBest(matches.stream().flatMap(match -> match.instances().stream()));
        }
    }

    static boolean appliesTo(HostQuery query) {
        return query instanceof SparqlSelector selector && selector.limit() < Integer.MAX_VALUE;
    }

    /** Returns how many tags to examine first. */
    static int firstTagsMax(SparqlSelector selector) {
        return (int) Math.min(Integer.MAX_VALUE, 2L * selector.limit() + BACKUPS_MAX + SPARE_TAGS);
    }

    /** Returns whether no further provider needs to be examined. One beyond the last backup shows that all versions of that backup are known. */
    static boolean isFilled(SparqlSelector selector, Collection<SemanticMatch> matches) {
        List<Place> confirmed = placesOf(matches);
        confirmed.removeIf(place -> place.availability() != Availability.CONFIRMED);
        return confirmed.size() - choose(selector, confirmed).size() > BACKUPS_MAX;
    }

    static ProviderLimit of(SparqlSelector selector, SemanticAnswer candidates) {
        List<Place> places = placesOf(candidates.matches());
        List<Place> selected = choose(selector, places);
        Set<Place> taken = Collections.newSetFromMap(new IdentityHashMap<>());
        taken.addAll(selected);
        return new ProviderLimit(
                selected,
                places.stream()
                        .filter(place -> !taken.contains(place))
                        .limit(selected.isEmpty() ? 0 : BACKUPS_MAX)
                        .toList());
    }

    private static List<Place> choose(SparqlSelector selector, List<Place> places) {
        List<Place> chosen = new ArrayList<>(Availability.limit(places, selector.limit(), Place::availability));
        if (selector.hasTies() && !chosen.isEmpty()) {
            Place last = chosen.get(chosen.size() - 1);
            places.stream()
                    .skip(places.indexOf(last) + 1L)
                    .filter(place -> place.rank() == last.rank())
                    .forEachOrdered(chosen::add);
        }
        return chosen;
    }

    private static List<Place> placesOf(Collection<SemanticMatch> matches) {
        Map<Standing, Place> places = new LinkedHashMap<>();
        for (List<SemanticMatch> version : versionsOf(matches)) {
            if (version.stream().anyMatch(SemanticAnswers::canTakeCalls)) {
                for (SemanticMatch match : version) {
                    Standing standing = Standing.fromExplanation(match.explanation())
                            .inService(match.instances().get(0).serviceName());
                    places.computeIfAbsent(
                                    standing, first -> new Place(first.rank(), first.provider(), new ArrayList<>()))
                            .matches()
                            .add(match);
                }
            }
        }
        return new ArrayList<>(places.values());
    }

    private static Collection<List<SemanticMatch>> versionsOf(Collection<SemanticMatch> matches) {
        return matches.stream()
                .collect(Collectors.groupingBy(SemanticMatch::distance, TreeMap::new, Collectors.toList()))
                .values();
    }

    /** Returns the answer that the application gets, in which a selector's providers are numbered from 0. */
    static SemanticAnswer apply(HostQuery query, SemanticAnswer candidates) {
        if (!(query instanceof SparqlSelector selector)) {
            return candidates;
        }
        List<List<SemanticMatch>> chosen = appliesTo(selector)
                ? choose(selector, placesOf(candidates.matches())).stream()
                        .map(Place::matches)
                        .toList()
                : List.copyOf(versionsOf(candidates.matches()));
        List<SemanticMatch> matches = new ArrayList<>();
        for (int position = 0; position < chosen.size(); position++) {
            for (SemanticMatch match : chosen.get(position)) {
                matches.add(new SemanticMatch(match.tag(), match.degree(), position, List.of(), match.instances()));
            }
        }
        return SemanticAnswers.withMatches(candidates, matches);
    }
}
