// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.internal.hosts.Ranking;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/** Sorts hosts into the groups of a {@link HostSet}. Hosts that cannot take calls are in no group. Not thread-safe. */
final class HostGroups {

    private final List<TrackedHost> all = new ArrayList<>();
    private final List<TrackedHost> ejected = new ArrayList<>();
    private final Map<Integer, List<TrackedHost>> byTier = new TreeMap<>();

    void add(TrackedHost host) {
        if (!host.instance().canTakeCalls()) {
            return;
        }
        if (host.isEjected()) {
            ejected.add(host);
        } else {
            addToTier(host);
        }
    }

    private void addToTier(TrackedHost host) {
        all.add(host);
        byTier.computeIfAbsent(host.tier(), first -> new ArrayList<>()).add(host);
    }

    void remove(TrackedHost host) {
        all.remove(host);
        ejected.remove(host);
        byTier.values().forEach(members -> members.remove(host));
        byTier.values().removeIf(List::isEmpty);
    }

    void clear() {
        all.clear();
        ejected.clear();
        byTier.clear();
    }

    /** @param turnOf returns the turn counter of a tier */
    HostSet snapshot(IntFunction<AtomicLong> turnOf, AtomicLong turnOfAll) {
        if (all.isEmpty() && !ejected.isEmpty()) {
            // If only ejected hosts are left, a bad host is better than none.
            HostGroups lastResort = new HostGroups();
            ejected.forEach(lastResort::addToTier);
            return lastResort.snapshot(turnOf, turnOfAll);
        }
        List<HostSet.Tier> tiers = new ArrayList<>();
        byTier.forEach((tier, members) -> tiers.add(new HostSet.Tier(members, turnOf.apply(tier))));
        HostSet.Tier outliers = new HostSet.Tier(ejected, turnOfAll);
        return new HostSet(true, tiers, new HostSet.Tier(all, turnOfAll), outliers, List.of(), Ranking.NONE);
    }
}
