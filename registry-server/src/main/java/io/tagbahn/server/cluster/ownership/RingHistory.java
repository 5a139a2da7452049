// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.ReplicaPlan;
import io.tagbahn.server.ring.Placement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The previous rings, from which each new view is built. Writes go to their owners for the settle period, because other
 * nodes may still read there. While members are returning, the rings stay for longer, because this node falls back on them.
 */
final class RingHistory {

    /** Maximum previous rings that receive writes. */
    private static final int RECENT_MAX = 16;

    /** Maximum previous rings that listings can fall back on during state transfer for the current one. */
    private static final int PAST_MAX = 4;

    private final long settleNanos;
    private long keptNanos;
    private final List<Recent> recent = new ArrayList<>();
    private final List<Placement> past = new ArrayList<>();

    private record Recent(Placement ring, long sinceNanos) {}

    RingHistory(Duration settle) {
        this.settleNanos = settle.toNanos();
    }

    ClusterView next(
            ClusterView before, List<ClusterMember> members, ReplicaPlan plan, Set<String> returning, long nowNanos) {
        keptNanos = returning.isEmpty() ? settleNanos : Math.max(settleNanos, ReturningMembers.PATIENCE.toNanos());
        recent.removeIf(ring -> nowNanos - ring.sinceNanos() >= keptNanos);
        ClusterView bare = before.changed(members, plan, List.of(), List.of(), returning);
        if (!bare.current().equals(before.current())) {
            past.add(0, before.current());
            if (past.size() > PAST_MAX) {
                past.remove(PAST_MAX);
            }
            retire(before.current(), nowNanos);
        }
        if (!bare.pending().equals(before.pending()) && !before.pending().equals(before.current())) {
            // Other nodes may already have made the previous pending ring their current one.
            retire(before.pending(), nowNanos);
        }
        return bare.changed(members, plan, recent.stream().map(Recent::ring).toList(), past, returning);
    }

    private void retire(Placement ring, long nowNanos) {
        recent.add(new Recent(ring, nowNanos));
        if (recent.size() > RECENT_MAX) {
            recent.remove(0);
        }
    }

    /**
     * Returns the rings that all nodes certainly still write to. Other nodes may have switched rings earlier than this
     * one, and so drop the old ones earlier, but not by more than half the settle period.
     */
    Set<Placement> inUse(ClusterView view, long nowNanos) {
        Set<Placement> rings = new HashSet<>(List.of(view.current(), view.pending()));
        for (Recent ring : recent) {
            if (nowNanos - ring.sinceNanos() < settleNanos / 2) {
                rings.add(ring.ring());
            }
        }
        return rings;
    }

    /** Returns the time until a ring leaves {@link #inUse} or the view, or {@link Long#MAX_VALUE}. */
    long nanosUntilChange(long nowNanos) {
        long least = Long.MAX_VALUE;
        for (Recent ring : recent) {
            long ageNanos = nowNanos - ring.sinceNanos();
            least = Math.min(least, (ageNanos < settleNanos / 2 ? settleNanos / 2 : keptNanos) - ageNanos);
        }
        return least;
    }
}
