// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.Watches;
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

    private final CallerContext context;
    private final HostFeed feed;

    /** The roster of a single call is no change of the caller's hosts. */
    private final CallerCounters unreported = new CallerCounters(CallListener.NONE, Runnable::run);

    /** When each host was last selected, and not only a backup. */
    @GuardedBy("this")
    private final Map<TrackedHost, OptionalLong> selectedNanos = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Set<List<TrackedHost>> peerGroups = new HashSet<>();

    HealthMemory(CallerContext context, HostFeed feed) {
        this.context = context;
        this.feed = feed;
    }

    /** Returns the roster of one call, which never changes. */
    synchronized HostRoster rosterOf(Watches.Selection selection) {
        long nowNanos = context.nanos().getAsLong();
        HostRoster roster = new HostRoster(context.config(), context.nanos(), unreported, context.pool());
        roster.catchUpWhile(selection.lacksChangeFrom());
        roster.listed(HostList.of(selection.answer().instances(), selection.ranking()));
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
        return groups;
    }

    synchronized List<TrackedHost> selectedSince(long sinceNanos) {
        return selectedNanos.entrySet().stream()
                .filter(entry -> entry.getValue().orElse(sinceNanos) - sinceNanos > 0)
                .map(Map.Entry::getKey)
                .toList();
    }
}
