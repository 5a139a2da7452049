// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.calls.CallEvent;
import io.tagbahn.client.calls.CallListener;
import io.tagbahn.client.internal.inference.copy.SelectedHosts;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns the selections of one caller into rosters. All of them share the caller's {@link HostPool}, in which a host
 * stays while the copy lists it. Breakers thus work even if no value comes twice. Thread-safe.
 */
final class SelectionRosters {
    /** How long after a call its hosts count as recent. */
    private static final Duration RECENT = Duration.ofSeconds(15);

    private static final int ROSTERS_MAX = 256;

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
    private int selectedCount;

    /** A selection from the last state in which restarts were looked for. */
    @GuardedBy("this")
    private @Nullable SelectedHosts checked;

    @GuardedBy("this")
    private long checkedNanos;

    /** Hosts that have vanished or come from the cache file, and whether each was selected since the last sweep. */
    @GuardedBy("this")
    private final Map<TrackedHost, Boolean> kept = new HashMap<>();

    @GuardedBy("this")
    private final Set<List<TrackedHost>> peerGroups = new HashSet<>();

    /** A sweep or an ejection outdates these, and the next ones too. */
    private final Map<SelectedHosts, HostRoster> bySelection = new ConcurrentHashMap<>();

    /** Many values select the same hosts. */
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

    SelectionRosters(CallerContext context, HostFeed feed) {
        this.context = context;
        this.feed = feed;
    }

    /** Returns the roster of a selection, which never changes. */
    HostRoster rosterOf(SelectedHosts selection) {
        HostRoster known = bySelection.get(selection);
        return known != null ? known : remember(selection);
    }

    private synchronized HostRoster remember(SelectedHosts selection) {
        forgetRestarted(selection);
        if (bySelection.size() >= ROSTERS_MAX) {
            bySelection.clear();
        }
        return bySelection.computeIfAbsent(selection, this::newRoster);
    }

    /** A host that refused connections, left and returned is another process, which starts without those failures. */
    @GuardedBy("this")
    private void forgetRestarted(SelectedHosts selection) {
        if (checked == null || checked.isOutdated()) {
            long sinceNanos = checkedNanos;
            checked = selection;
            checkedNanos = context.nanos().getAsLong();
            if (release(host -> !host.isReachable() && feed.hasArrived(host.instance(), sinceNanos))) {
                forgetLists();
            }
        }
    }

    /** Returns whether it has released any host. */
    @GuardedBy("this")
    private boolean release(Predicate<TrackedHost> isGone) {
        List<TrackedHost> gone = selectedNanos.keySet().stream().filter(isGone).toList();
        int removed = 0;
        for (TrackedHost host : gone) {
            removed += Objects.requireNonNull(selectedNanos.remove(host)).isPresent() ? 1 : 0;
            context.pool().release(host, context.nanos().getAsLong());
        }
        hostsChanged(0, removed);
        return !gone.isEmpty();
    }

    private synchronized HostRoster newRoster(SelectedHosts selection) {
        long nowNanos = context.nanos().getAsLong();
        HostRoster roster = new HostRoster(context.config(), context.nanos(), unreported, context.pool());
        roster.catchUpWhile(selection::isCatchingUp);
        HostList list = feed.hostsOf(selection);
        Key key = new Key(list.hosts(), list.ranking().backups(), list.ranking().providers());
        Grouped known = recent.get(key);
        if (known != null) {
            roster.reuse(known.hosts(), list.ranking());
            noteSelected(known.members(), selection.answer(), nowNanos);
            return roster;
        }
        if (selection.hadHosts()) {
            roster.succeedAnother();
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
        noteSelected(roster.members(), selection.answer(), nowNanos);
        roster.close();
        return roster;
    }

    @GuardedBy("this")
    private void noteSelected(List<TrackedHost> hosts, SemanticAnswer answer, long nowNanos) {
        OptionalLong now = OptionalLong.of(nowNanos);
        int added = 0;
        boolean hasNewKept = false;
        for (TrackedHost host : hosts) {
            added += Objects.requireNonNull(selectedNanos.put(host, now)).isEmpty() ? 1 : 0;
            hasNewKept |= answer.freshness().stale() && kept.put(host, true) == null;
        }
        hostsChanged(added, 0);
        if (hasNewKept && !answer.mayBeIncomplete()) {
            context.counters().publishLater(new CallEvent.HostsKept(hosts.size()));
        }
    }

    @GuardedBy("this")
    private void hostsChanged(int added, int removed) {
        if (added + removed > 0) {
            selectedCount += added - removed;
            context.counters().publishLater(new CallEvent.HostsChanged(selectedCount, added, removed));
        }
    }

    /** Releases the hosts that have left, and returns the groups that have shared calls since the last sweep. */
    synchronized List<List<TrackedHost>> sweep() {
        kept.values().removeIf(isInUse -> !isInUse);
        kept.replaceAll((_, _) -> false);
        Set<TrackedHost> inUse = kept.keySet();
        release(host -> !feed.lists(host.instance()) && !inUse.contains(host));
        List<List<TrackedHost>> groups = List.copyOf(peerGroups);
        peerGroups.clear();
        forgetLists();
        return groups;
    }

    synchronized void forgetLists() {
        bySelection.clear();
        recent.clear();
        recentHosts = 0;
    }

    synchronized boolean hasHosts() {
        return !selectedNanos.isEmpty();
    }

    /** Returns the hosts that have recently been selected, and not only as backups. */
    synchronized List<TrackedHost> recentHosts() {
        long sinceNanos = context.nanos().getAsLong() - RECENT.toNanos();
        return selectedNanos.entrySet().stream()
                .filter(entry -> entry.getValue().orElse(sinceNanos) - sinceNanos > 0)
                .map(Map.Entry::getKey)
                .toList();
    }
}
