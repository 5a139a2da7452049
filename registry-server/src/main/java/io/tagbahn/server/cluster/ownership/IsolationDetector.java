// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.model.MemberState;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Isolation;
import io.tagbahn.server.cluster.view.LinkReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Derives this node's {@link Isolation} from the member list, once in each round of the {@link LinkMonitor}. Not thread-safe. */
final class IsolationDetector {

    /** The rounds without a majority after which results are marked. A suspicion of a busy member is refuted sooner. */
    private static final int SILENT_ROUNDS = 5;

    /** The rounds that hinted handoff gets to deliver the missed writes, once a member can be reached again. */
    private static final int HANDOFF_ROUNDS = 3;

    private final Map<String, Integer> roundsLeft = new HashMap<>();
    private int silentRounds;

    /** @param members as the failure detector sees them, so that a member that has withdrawn is alive */
    Isolation observe(List<ClusterMember> members, ClusterView view, Set<String> voters) {
        silentRounds = hearsMajority(members, view, voters) ? 0 : Math.min(silentRounds + 1, SILENT_ROUNDS);
        roundsLeft.replaceAll((node, rounds) -> rounds - 1);
        for (ClusterMember sender : members) {
            LinkReport report = sender.links().orElse(LinkReport.HEALTHY);
            // A member that is joining or has withdrawn accepts no writes.
            if (sender.isServing() && !sender.isWithdrawn() && !report.isHealthy()) {
                view.reachable().keySet().stream()
                        .filter(report::names)
                        .forEach(node -> roundsLeft.put(node, HANDOFF_ROUNDS));
            }
        }
        roundsLeft.values().removeIf(rounds -> rounds == 0);
        roundsLeft.keySet().retainAll(view.reachable().keySet());
        return new Isolation(silentRounds == SILENT_ROUNDS, roundsLeft.keySet());
    }

    /**
     * A silent voter may have crashed, but may as well be serving on the other side of a partition. One that has left cannot
     * be. A returning voter counts only once the sides have merged their data.
     */
    private static boolean hearsMajority(List<ClusterMember> members, ClusterView view, Set<String> voters) {
        Set<String> mayServe = new HashSet<>(voters);
        Set<String> heard = new HashSet<>(Set.of(view.self()));
        for (ClusterMember member : members) {
            if (member.state() == MemberState.LEFT) {
                mayServe.remove(member.id());
            } else if (member.state() == MemberState.ALIVE && !view.returning().contains(member.id())) {
                heard.add(member.id());
            }
        }
        heard.retainAll(mayServe);
        return mayServe.isEmpty() || 2 * heard.size() > mayServe.size();
    }
}
