// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.model.Availability;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.selection.Providers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The providers of a selector with their hosts, in the query's order. The outer {@code LIMIT} divides those that can take calls
 * into the selected ones and their backups.
 *
 * @param standIns those of the selected providers that are only the first backups of one that may have been lost
 * @param isFilled whether no further provider could change the ranking
 */
public record ProviderRanking(List<Place> selected, List<Place> standIns, List<Place> backups, boolean isFilled) {

    public static final ProviderRanking NONE =
            new ProviderRanking(List.of(), List.of(), List.of(), /* isFilled= */ false);

    static final int BACKUPS_MAX = 10;

    /** How many more are examined at first, because a provider may have several tags, or no host. */
    private static final int SPARE = 4;

    /**
     * One value of {@code ?provider}, with the tags under which it has hosts.
     *
     * @param rank equal for values that tie
     * @param provider the original IRI, which all versions of a provider share
     * @param isLost whether its hosts are kept only because the registry may have lost them
     */
    public record Version(int rank, String provider, List<SemanticMatch> matches, boolean isLost) {}

    /** A provider, with those of its versions that tie. Places with the same rank tie with each other. */
    public record Place(
            int rank,
            String provider,
            int versions,
            List<SemanticMatch> matches,
            Availability availability,
            boolean isLost) {

        Place(int rank, String provider, List<SemanticMatch> matches, boolean isLost) {
            this(rank, provider, 1, matches, availabilityOf(matches), isLost);
        }

        Place merge(Place other) {
            List<SemanticMatch> both =
                    Stream.concat(matches.stream(), other.matches.stream()).toList();
            return new Place(
                    rank, provider, versions + other.versions, both, availabilityOf(both), isLost && other.isLost);
        }
    }

    public static boolean hasLimit(HostQuery query) {
        return query instanceof SparqlSelector selector && selector.limit() < Integer.MAX_VALUE;
    }

    /** Returns how many providers or tags to examine first. */
    public static int examinedFirst(SparqlSelector selector) {
        return (int) Math.min(Integer.MAX_VALUE, 2L * selector.limit() + BACKUPS_MAX + SPARE);
    }

    public static String originalOf(String provider) {
        return OwnedIri.parse(provider).map(OwnedIri::originalProvider).orElse(provider);
    }

    /** Ranks the matches of {@link TagIndex#select}. */
    public static ProviderRanking of(SparqlSelector selector, Providers providers, List<SemanticMatch> matches) {
        List<Version> versions = new ArrayList<>();
        matches.stream()
                .collect(Collectors.groupingBy(match -> match.distance() - 1, TreeMap::new, Collectors.toList()))
                .forEach((position, tags) -> versions.add(new Version(
                        providers.ranks().get(position),
                        originalOf(providers.iris().get(position)),
                        tags,
                        /* isLost= */ false)));
        return of(selector, versions);
    }

    public static ProviderRanking of(SparqlSelector selector, List<Version> versions) {
        if (!hasLimit(selector)) {
            List<Place> all = versions.stream()
                    .map(each -> new Place(each.rank(), each.provider(), each.matches(), each.isLost()))
                    .toList();
            return new ProviderRanking(all, List.of(), List.of(), /* isFilled= */ false);
        }
        List<Place> places = placesOf(versions);
        List<Place> chosen = choose(selector, places);
        Set<Place> taken = Collections.newSetFromMap(new IdentityHashMap<>(chosen.size()));
        boolean hasLost = false;
        for (Place place : chosen) {
            taken.add(place);
            hasLost |= place.isLost();
        }
        List<Place> standIns = new ArrayList<>();
        if (hasLost) {
            // Such a provider may be dead, so it keeps no other out of the answer.
            for (Place confirmed : choose(
                    selector, places.stream().filter(place -> !place.isLost()).toList())) {
                if (taken.add(confirmed)) {
                    standIns.add(confirmed);
                }
            }
        }
        List<Place> selected = new ArrayList<>(taken.size());
        List<Place> backups = new ArrayList<>(BACKUPS_MAX);
        int confirmedOthers = 0;
        for (Place place : places) {
            if (taken.contains(place)) {
                selected.add(place);
                continue;
            }
            if (!taken.isEmpty() && backups.size() < BACKUPS_MAX) {
                backups.add(place);
            }
            confirmedOthers += place.availability() == Availability.CONFIRMED && !place.isLost() ? 1 : 0;
        }
        // One beyond the last backup shows that all versions of that backup are known.
        return new ProviderRanking(selected, standIns, backups, /* isFilled= */ confirmedOthers > BACKUPS_MAX);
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

    /** A host that is between two versions of its provider is found under both, but takes only the better place. */
    private static List<Place> placesOf(List<Version> versions) {
        Map<Map.Entry<Integer, String>, Place> places = new LinkedHashMap<>();
        Map<InstanceId, String> placed = new HashMap<>();
        for (Version version : versions) {
            byProvider(version).forEach((provider, matches) -> {
                boolean addsHost = false;
                for (SemanticMatch match : matches) {
                    for (Instance host : match.instances()) {
                        addsHost |= host.canTakeCalls() && !provider.equals(placed.put(host.id(), provider));
                    }
                }
                if (addsHost) {
                    places.merge(
                            Map.entry(version.rank(), provider),
                            new Place(version.rank(), provider, matches, version.isLost()),
                            Place::merge);
                }
            });
        }
        return new ArrayList<>(places.values());
    }

    /** Unrelated services may all call their provider {@code <>}, even in equal descriptions, so each service is a provider. */
    private static Map<String, List<SemanticMatch>> byProvider(Version version) {
        if (!OwnedIri.isUnnamed(version.provider())) {
            return Map.of(version.provider(), version.matches());
        }
        Map<String, List<SemanticMatch>> matches = new TreeMap<>();
        for (SemanticMatch match : version.matches()) {
            match.instances().stream()
                    .collect(Collectors.groupingBy(host -> host.serviceName().value() + " " + version.provider()))
                    .forEach((provider, hosts) -> matches.computeIfAbsent(provider, first -> new ArrayList<>())
                            .add(new SemanticMatch(
                                    match.tag(), match.degree(), match.distance(), List.of(), hosts, match.row())));
        }
        return Collections.unmodifiableMap(matches);
    }

    private static Availability availabilityOf(List<SemanticMatch> matches) {
        return Availability.best(matches, match -> Availability.best(match.instances(), Availability::of));
    }

    public List<String> selectedProviders() {
        return selected.stream().map(Place::provider).distinct().toList();
    }

    /** Returns the matches that the application gets, in which the providers are numbered from 0. */
    List<SemanticMatch> selectedMatches() {
        List<SemanticMatch> matches = new ArrayList<>();
        for (int position = 0; position < selected.size(); position++) {
            for (SemanticMatch match : selected.get(position).matches()) {
                matches.add(new SemanticMatch(
                        match.tag(), match.degree(), position, List.of(), match.instances(), match.row()));
            }
        }
        return matches;
    }

    /** Returns the selected places, and then each group of backups that share their calls. */
    public List<List<Place>> tiers(SparqlSelector selector) {
        List<List<Place>> tiers = new ArrayList<>();
        tiers.add(new ArrayList<>(selected));
        tiers.getFirst().removeAll(standIns);
        List<Place> others = new ArrayList<>(standIns);
        others.addAll(backups);
        Place previous = null;
        for (Place place : others) {
            if (previous == null || !selector.hasTies() || place.rank() != previous.rank()) {
                tiers.add(new ArrayList<>());
            }
            tiers.get(tiers.size() - 1).add(place);
            previous = place;
        }
        return tiers;
    }

    /** Returns what the ranking means for calls. Each host keeps only its best place. */
    public Ranking forCalls(SparqlSelector selector) {
        if (!hasLimit(selector)) {
            return Ranking.NONE.withRowsOf(selectedMatches());
        }
        Map<InstanceId, String> providers = new HashMap<>();
        Map<InstanceId, ProviderRow> rows = new HashMap<>();
        List<List<Instance>> hostsByTier = new ArrayList<>();
        for (List<Place> tier : tiers(selector)) {
            List<Instance> hosts = new ArrayList<>();
            tier.forEach(place -> place.matches()
                    .forEach(match -> match.instances().forEach(host -> {
                        if (providers.putIfAbsent(host.id(), place.provider()) == null) {
                            hosts.add(host);
                            rows.put(host.id(), match.row());
                        }
                    })));
            hostsByTier.add(hosts);
        }
        hostsByTier.remove(0);
        hostsByTier.removeIf(List::isEmpty);
        return new Ranking(selector.limit(), providers, hostsByTier, rows);
    }
}
