// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.calls.CallListener;
import io.tagbahn.client.internal.runtime.CopyEngine;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Keeps the hosts of values that are not followed in the {@link HostPool}, so that breakers work although no value comes twice. It keeps a
 * host while the copy lists it, and keeps no answer. Thread-safe.
 */
final class HealthMemory {

    /** The most groups in which one sweep looks for outliers. */
    private static final int GROUPS_MAX = 1_000;

    /** The hosts of all lists that are kept for reuse. */
    private static final int REUSED_HOSTS_MAX = 4_096;

    private final CallerContext context;
    private final HostFeed feed;

    /** The roster of a single call is no change of the caller's hosts. */
    private final CallerCounters unreported = new CallerCounters(CallListener.NONE, Runnable::run);

    /** When each host was last selected, and not only a backup. */
    @GuardedBy("this")
    private final Map<TrackedHost, OptionalLong> selectedNanos = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Set<List<TrackedHost>> peerGroups = new HashSet<>();

    /** Many values select the same hosts. A sweep or an ejection outdates these. */
    @GuardedBy("this")
    private final Map<Key, Grouped> recent = new HashMap<>();

    @GuardedBy("this")
    private int recentHosts;

    /** A list without its rows. Its hash reads only the ids, in their order. */
    private record Key(List<Instance> hosts, List<List<Instance>> backups, Map<InstanceId, String> providers) {

        @Override
        public int hashCode() {
            int hash = hashOf(0, hosts);
            for (List<Instance> tier : backups) {
                hash = hashOf(hash, tier);
            }
            return hash;
        }

        /** Similar ids have similar hashes, which a multiplier of 31 alone would not keep apart. */
        private static int hashOf(int earlier, List<Instance> instances) {
            int hash = earlier;
            for (Instance instance : instances) {
                hash = Integer.reverse(hash) * 31 + instance.id().hashCode();
            }
            return hash;
        }
    }

    private record Grouped(HostSet hosts, List<TrackedHost> members) {}

    HealthMemory(CallerContext context, HostFeed feed) {
        this.context = context;
        this.feed = feed;
    }

    /** Returns the roster of one call, which never changes. */
    synchronized HostRoster rosterOf(CopyEngine.Selection selection) {
        long nowNanos = context.nanos().getAsLong();
        HostRoster roster = new HostRoster(context.config(), context.nanos(), unreported, context.pool());
        roster.catchUpWhile(selection.lacksChangeFrom());
        HostList list = feed.usable(HostList.of(selection.answer().instances(), selection.ranking()));
        Key key = new Key(list.hosts(), list.ranking().backups(), list.ranking().providers());
        Grouped known = recent.get(key);
        if (known != null) {
            roster.reuse(known.hosts(), list.ranking());
            known.members().forEach(host -> selectedNanos.put(host, OptionalLong.of(nowNanos)));
            return roster;
        }
        roster.listed(list);
        int size = Math.max(list.hosts().size(), list.ranking().rows().size());
        if (recentHosts + size <= REUSED_HOSTS_MAX) {
            recent.put(key, new Grouped(roster.hosts(), roster.members()));
            recentHosts += size;
        }
        for (List<TrackedHost> peers : roster.peerGroups()) {
            for (TrackedHost host : peers) {
                if (selectedNanos.putIfAbsent(host, OptionalLong.empty()) == null) {
                    context.pool().acquire(host.instance(), /* isLate= */ false, nowNanos);
                }
            }
            if (peerGroups.size() < GROUPS_MAX) {
                peerGroups.add(peers);
            }
        }
        roster.members().forEach(host -> selectedNanos.put(host, OptionalLong.of(nowNanos)));
        roster.close();
        return roster;
    }

    /** Releases the hosts that have left, and returns the groups of hosts that have shared calls since the last sweep. */
    synchronized List<List<TrackedHost>> sweep() {
        for (TrackedHost host : List.copyOf(selectedNanos.keySet())) {
            if (!feed.lists(host.instance())) {
                selectedNanos.remove(host);
                context.pool().release(host, context.nanos().getAsLong());
            }
        }
        List<List<TrackedHost>> groups = List.copyOf(peerGroups);
        peerGroups.clear();
        forgetLists();
        return groups;
    }

    synchronized void forgetLists() {
        recent.clear();
        recentHosts = 0;
    }

    synchronized List<TrackedHost> selectedSince(long sinceNanos) {
        return selectedNanos.entrySet().stream()
                .filter(entry -> entry.getValue().orElse(sinceNanos) - sinceNanos > 0)
                .map(Map.Entry::getKey)
                .toList();
    }
}
