// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The members that disappeared without handing over their data, since the data was last fully replicated.
 *
 * <p>Each record has three copies. Once all of them are lost, anti-entropy also drops the postings, however many owners they have.
 */
final class LostMembers {

    private final Set<String> lost = new HashSet<>();

    /** The leaving members whose data this node no longer needs. */
    private final Set<String> handedOver = new HashSet<>();

    /** Notes that this node has its share of a view's pending ring, which excludes the leaving members. */
    void noteHandovers(ClusterView view) {
        view.reachable().keySet().stream().filter(view::isLeaving).forEach(handedOver::add);
    }

    /** Notes the members that crashed, restarted or left too early between two views, and returns the number lost so far. */
    int observe(ClusterView before, ClusterView now) {
        for (Map.Entry<String, ClusterMember> entry : before.reachable().entrySet()) {
            NodeStage then = entry.getValue().stage();
            ClusterMember member = now.reachable().get(entry.getKey());
            boolean gone = member == null || (member.stage() == NodeStage.JOINING && then != NodeStage.JOINING);
            if (gone && hasData(then) && !handedOver.contains(entry.getKey())) {
                lost.add(entry.getKey());
            }
        }
        handedOver.removeIf(member -> !now.isLeaving(member));
        // A member that is back and has copied its share again is no longer a missing replica.
        now.reachable().values().stream()
                .filter(member -> hasData(member.stage()))
                .forEach(member -> lost.remove(member.id()));
        return lost.size();
    }

    /** Returns true if other members have had data, and all of them are dead, have withdrawn or have left. */
    static boolean areAllSourcesGone(ClusterView view) {
        List<ClusterMember> sources = view.all().stream()
                .filter(member -> hasData(member.stage()) && !member.id().equals(view.self()))
                .toList();
        return !sources.isEmpty() && sources.stream().noneMatch(ClusterMember::isReachable);
    }

    private static boolean hasData(NodeStage stage) {
        return stage != NodeStage.JOINING;
    }

    void reset() {
        lost.clear();
    }
}
