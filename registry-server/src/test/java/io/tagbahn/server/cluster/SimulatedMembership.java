// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.model.MemberState;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.LinkReport;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.cluster.view.ReplicaPlan;
import io.tagbahn.server.gossip.Roster;
import io.tagbahn.server.sim.SimProcess;
import io.tagbahn.server.swim.Effect;
import io.tagbahn.server.swim.MemberView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/** Connects a node's cluster to its simulated gossip process, as the gossip driver does in a real node. */
final class SimulatedMembership implements Membership {

    private final SimProcess process;
    private final Roster roster;
    private final Executor notifications;
    private final List<Runnable> listeners = new ArrayList<>();
    private final List<Runnable> doubters = new ArrayList<>();
    private final Set<String> unseen = new HashSet<>();
    private boolean told;

    SimulatedMembership(SimProcess process, Roster roster, Executor notifications) {
        this.process = process;
        this.roster = roster;
        this.notifications = notifications;
        roster.update(process.machine().members());
    }

    void start() {
        process.watch(effect -> {
            if (effect instanceof Effect.TakenForDead) {
                notifications.execute(() -> List.copyOf(doubters).forEach(Runnable::run));
            } else if (!told) {
                told = true; // once for all simultaneous changes, as the gossip driver does
                notifications.execute(this::tell);
            }
        });
    }

    void lookAway(String member, boolean away) {
        if (away ? unseen.add(member) : unseen.remove(member)) {
            tell();
        }
    }

    private void tell() {
        told = false;
        roster.update(process.machine().members().stream()
                .map(member -> unseen.contains(member.id())
                        ? new MemberView(member.record(), member.incarnation(), MemberState.DEAD)
                        : member)
                .toList());
        List.copyOf(listeners).forEach(Runnable::run);
    }

    @Override
    public List<ClusterMember> members() {
        return roster.members();
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public void onDeclaredDead(Runnable listener) {
        doubters.add(listener);
    }

    @Override
    public void synchronize(String member) {
        process.synchronize(member);
    }

    @Override
    public void announce(NodeStage stage) {
        roster.announce(stage);
        spreadOwnMetadata();
    }

    @Override
    public void announce(ReplicaPlan plan) {
        roster.announce(plan);
        spreadOwnMetadata();
    }

    @Override
    public void announce(LinkReport report) {
        roster.announce(report);
        spreadOwnMetadata();
    }

    private void spreadOwnMetadata() {
        process.announce(roster.ownMetadata());
        notifications.execute(this::tell);
    }

    @Override
    public void close() {
        process.leave();
    }
}
