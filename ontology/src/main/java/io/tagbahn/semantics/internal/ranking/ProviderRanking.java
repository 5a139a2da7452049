// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.ranking;

import io.tagbahn.model.Availability;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The result of a selection: the providers with their rows and hosts, in the query's order. The outer {@code LIMIT}
 * divides those that can take calls into the selected ones and their backups. Immutable once a selection returns it.
 */
public final class ProviderRanking {

    static final int BACKUPS_MAX = 10;

    private final HostJoin join;
    private final List<RankedProvider> examined;
    private final List<RankedProvider> selected = new ArrayList<>();
    private final List<RankedProvider> backups = new ArrayList<>();

    /** The selected providers that are really the first backups of one that may have been lost. */
    private final List<RankedProvider> standIns = new ArrayList<>();

    /** How many providers that are not selected have a confirmed host. */
    private int confirmedOthers;

    ProviderRanking(HostJoin join, List<RankedProvider> examined) {
        this.join = join;
        this.examined = examined;
        if (hasLimit(join.selector())) {
            divide(mergeVersions(examined));
        } else {
            selected.addAll(examined);
        }
    }

    public static boolean hasLimit(HostQuery query) {
        return query instanceof SparqlSelector selector && selector.limit() < Integer.MAX_VALUE;
    }

    /** Merges the versions of a provider that tie, and drops those that add no host that can take calls. */
    private static List<RankedProvider> mergeVersions(List<RankedProvider> versions) {
        List<RankedProvider> merged = new ArrayList<>(versions.size());
        Map<String, Integer> lastPositions = HashMap.newHashMap(versions.size());
        Map<String, Set<InstanceId>> rankedHosts = new HashMap<>();
        for (RankedProvider version : versions) {
            for (RankedProvider next : version.splitIfUnnamed()) {
                if (!next.availability().isBetterThan(Availability.NO_CALLS)) {
                    continue;
                }
                Integer last = lastPositions.get(next.name());
                if (last != null) {
                    // A host that is between two versions is found under both, but takes only the better rank.
                    RankedProvider better = merged.get(last);
                    if (!rankedHosts
                            .computeIfAbsent(next.name(), _ -> callable(better))
                            .addAll(callable(next))) {
                        continue;
                    } else if (better.rank() == next.rank()) {
                        merged.set(last, better.merge(next));
                        continue;
                    }
                }
                lastPositions.put(next.name(), merged.size());
                merged.add(next);
            }
        }
        return merged;
    }

    private static Set<InstanceId> callable(RankedProvider provider) {
        return provider.hosts().stream()
                .filter(Instance::canTakeCalls)
                .map(Instance::id)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private void divide(List<RankedProvider> providers) {
        Deque<RankedProvider> best = withinLimit(providers);
        // A lost provider may be dead, so it keeps no other out of the answer.
        Deque<RankedProvider> bestOfRest = best.stream().anyMatch(RankedProvider::isLost)
                ? withinLimit(providers.stream()
                        .filter(provider -> !provider.isLost())
                        .toList())
                : new ArrayDeque<>(0);
        boolean hasSelected = !best.isEmpty();
        for (RankedProvider provider : providers) {
            boolean isBestOfRest = takeIfFirst(bestOfRest, provider);
            if (takeIfFirst(best, provider)) {
                selected.add(provider);
            } else if (isBestOfRest) {
                selected.add(provider);
                standIns.add(provider);
            } else {
                if (hasSelected && backups.size() < BACKUPS_MAX) {
                    backups.add(provider);
                }
                confirmedOthers += !provider.isLost() && provider.availability() == Availability.CONFIRMED ? 1 : 0;
            }
        }
    }

    private static boolean takeIfFirst(Deque<RankedProvider> rest, RankedProvider provider) {
        return provider.equals(rest.peek()) && rest.remove(provider);
    }

    private Deque<RankedProvider> withinLimit(List<RankedProvider> providers) {
        Deque<RankedProvider> chosen =
                new ArrayDeque<>(Availability.limit(providers, selector().limit(), RankedProvider::availability));
        if (selector().hasTies() && !chosen.isEmpty()) {
            RankedProvider last = chosen.getLast();
            for (RankedProvider other : providers.subList(providers.indexOf(last) + 1, providers.size())) {
                if (other.rank() == last.rank()) {
                    chosen.add(other);
                }
            }
        }
        return chosen;
    }

    /** Returns whether no further provider could change the ranking. */
    boolean isFilled() {
        // One beyond the last backup shows that all versions of that backup are known.
        return confirmedOthers > BACKUPS_MAX;
    }

    public SparqlSelector selector() {
        return join.selector();
    }

    /** Returns the best providers before the limit, with an entry for each version, even if it cannot take calls. */
    public List<RankedProvider> examined() {
        return examined;
    }

    public List<RankedProvider> selected() {
        return selected;
    }

    public List<RankedProvider> backups() {
        return backups;
    }

    /** Returns the warnings and hints about the query and its result. */
    public List<String> diagnostics() {
        return join.diagnostics();
    }

    /** Returns the names of the selected providers. */
    public List<String> selectedProviders() {
        return selected.size() == 1
                ? List.of(selected.getFirst().name())
                : selected.stream().map(RankedProvider::name).distinct().toList();
    }

    /** Returns the providers that get calls, and then each group of backups that would share their calls. */
    public List<List<RankedProvider>> tiers() {
        List<List<RankedProvider>> tiers = new ArrayList<>();
        tiers.add(new ArrayList<>(selected));
        tiers.getFirst().removeAll(standIns);
        for (List<RankedProvider> others : List.of(standIns, backups)) {
            for (RankedProvider provider : others) {
                if (tiers.size() == 1
                        || !selector().hasTies()
                        || provider.rank() != tiers.getLast().getLast().rank()) {
                    tiers.add(new ArrayList<>(1));
                }
                tiers.getLast().add(provider);
            }
        }
        return tiers;
    }
}
