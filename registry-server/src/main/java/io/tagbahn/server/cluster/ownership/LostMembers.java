// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The members that disappeared without handing over their data, since the data was last fully replicated.
 *
 * <p>Each record has three copies. Once all of them are lost, anti-entropy also drops the postings, however many owners they have.
 */
final class LostMembers {

    private final Set<String> lost = new HashSet<>();

    /** Notes the members that crashed or restarted between two views, and returns the number lost so far. */
    int observe(ClusterView before, ClusterView now) {
        for (Map.Entry<String, ClusterMember> entry : before.reachable().entrySet()) {
            NodeStage then = entry.getValue().stage();
            ClusterMember member = now.reachable().get(entry.getKey());
            boolean gone = member == null || (member.stage() == NodeStage.JOINING && then != NodeStage.JOINING);
            if (gone && hasData(then)) {
                lost.add(entry.getKey());
            }
        }
        // A member that is back and has copied its share again is no longer a missing replica.
        now.reachable().values().stream()
                .filter(member -> hasData(member.stage()))
                .forEach(member -> lost.remove(member.id()));
        return lost.size();
    }

    private static boolean hasData(NodeStage stage) {
        return stage == NodeStage.READY || stage == NodeStage.FILLED;
    }

    void reset() {
        lost.clear();
    }
}
