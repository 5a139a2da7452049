// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The members that have gone without handing over what they held, since what they held was last made good.
 *
 * <p>Of each entry there are k copies and of each record three: as long as fewer are lost together, nothing is.
 */
final class LostMembers {

    private final Set<String> lost = new HashSet<>();

    /** Takes in a change of view. */
    void see(ClusterView before, ClusterView now) {
        for (Map.Entry<String, ClusterMember> entry : before.reachable().entrySet()) {
            NodeStage then = entry.getValue().stage();
            ClusterMember member = now.reachable().get(entry.getKey());
            boolean gone = member == null || (member.stage() == NodeStage.JOINING && then != NodeStage.JOINING);
            if (gone && (then == NodeStage.READY || then == NodeStage.FILLED)) {
                lost.add(entry.getKey());
            }
        }
    }

    /** Whether as many were lost, or more; none count as lost from now on. */
    boolean take(int most) {
        boolean tooMany = lost.size() >= most;
        lost.clear();
        return tooMany;
    }
}
