// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.model.MemberState;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which members are {@linkplain ClusterView#returning() returning}. Such a member may have expired the leases that were
 * renewed only on this node's side of a partition.
 */
final class ReturningMembers {

    /** How long the other work of a repair waits for a returning member that cannot be reached. */
    static final Duration PATIENCE = Duration.ofMinutes(1);

    /** After a partition, gossip brings the other side's suspicions of this side's members. They are refuted sooner than this. */
    private static final Duration SUSPICION_MIN = Duration.ofSeconds(1);

    private final Set<String> returning = new HashSet<>();

    /** When each member was first suspected without a majority, unless it is returning already. */
    private final Map<String, Long> suspectedNanos = new HashMap<>();

    /** Applies a new member list, and returns the members that are returning now. */
    Set<String> observe(ClusterView before, List<ClusterMember> members, long nowNanos) {
        // A node that is cut off has nobody to confirm its suspicions, so the others declare it dead long before it
        // does the same.
        boolean mayBeCutOff = hasJoined(before) && !isMajorityAlive(members);
        Set<String> serving = new HashSet<>();
        for (ClusterMember member : members) {
            if (mayBeCutOff && member.state() == MemberState.SUSPECT) {
                suspectedNanos.putIfAbsent(member.id(), nowNanos);
            } else {
                suspectedNanos.remove(member.id());
            }
            if (isBack(member, before) || hasLasted(suspectedNanos.getOrDefault(member.id(), nowNanos), nowNanos)) {
                returning.add(member.id());
            }
            if (member.isServing()) {
                serving.add(member.id());
            }
        }
        returning.retainAll(serving); // a member that restarts copies its share by itself
        suspectedNanos.keySet().removeIf(member -> returning.contains(member) || !serving.contains(member));
        return Set.copyOf(returning);
    }

    /** Returns true if time alone has changed the result of {@link #observe}. */
    boolean isOutdated(long nowNanos) {
        return suspectedNanos.values().stream().anyMatch(sinceNanos -> hasLasted(sinceNanos, nowNanos));
    }

    private static boolean hasLasted(long sinceNanos, long nowNanos) {
        return nowNanos - sinceNanos >= SUSPICION_MIN.toNanos();
    }

    void removeAll(Set<String> merged) {
        returning.removeAll(merged);
    }

    /** Members that appear as READY without having joined were on the other side of a partition. */
    static boolean isBack(ClusterMember member, ClusterView before) {
        return hasJoined(before)
                && member.isReachable()
                && member.stage() == NodeStage.READY
                && !before.reachable().containsKey(member.id());
    }

    /** Returns true if some entries have only returning owners. */
    static boolean areSoleOwners(ClusterView view) {
        return !view.returning().isEmpty()
                && !view.listableRings().get(0).cover(Set.of()).complete();
    }

    private static boolean hasJoined(ClusterView view) {
        return view.reachable().containsKey(view.self()) && !view.isJoining(view.self());
    }

    private static boolean isMajorityAlive(List<ClusterMember> members) {
        long listed = members.stream()
                .filter(member -> member.state() != MemberState.LEFT)
                .count();
        long alive = members.stream()
                .filter(member -> member.isReachable() && member.state() != MemberState.SUSPECT)
                .count();
        return 2 * alive > listed;
    }
}
