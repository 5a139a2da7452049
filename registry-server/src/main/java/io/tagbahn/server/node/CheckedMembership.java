// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.MemberState;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.LinkReport;
import io.tagbahn.server.cluster.view.MemberSettings;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.cluster.view.ReplicaPlan;
import io.tagbahn.server.node.config.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member list, checked against the settings on which nodes must agree. It logs every difference. Thread-safe.
 *
 * <p>An earlier release neither announces its number of replicas nor adopts the cluster's, so it would read from nodes that
 * get no writes. This node therefore asks such a member, and takes it for dead while it tries to join with another number or
 * during a change, which keeps it from becoming ready.
 */
final class CheckedMembership implements Membership {

    private static final Duration RETRY = Duration.ofSeconds(10);
    private static final Logger log = LoggerFactory.getLogger(CheckedMembership.class);

    /** The question to one incarnation of a member for its number of replicas. */
    private static final class SettingsCheck {
        private final long incarnation;
        private final CompletableFuture<Void> tried = new CompletableFuture<>();
        private OptionalInt replicas;

        SettingsCheck(long incarnation, OptionalInt replicas) {
            this.incarnation = incarnation;
            this.replicas = replicas;
        }
    }

    private final Membership gossip;
    private final String self;
    private final AgreedSettings settings;
    private final Function<ClusterMember, CompletionStage<Integer>> ask;
    private final Scheduler timer;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    // The keys are the ids of members.
    @GuardedBy("this")
    private final Map<String, SettingsCheck> checks = new HashMap<>();

    @GuardedBy("this")
    private Map<String, List<String>> reported = Map.of();

    @GuardedBy("this")
    private ReplicaPlan plan;

    private CheckedMembership(
            Membership gossip,
            String self,
            AgreedSettings settings,
            Function<ClusterMember, CompletionStage<Integer>> ask,
            Scheduler timer) {
        this.gossip = gossip;
        this.self = self;
        this.settings = settings;
        this.ask = ask;
        this.timer = timer;
        this.plan = ReplicaPlan.initial(settings.replicas());
    }

    /**
     * Checks the cluster that this node has just found.
     *
     * @param ask gets the number of replicas from a member that does not announce it, within a time limit
     */
    static Membership join(
            Membership gossip,
            String self,
            AgreedSettings settings,
            Function<ClusterMember, CompletionStage<Integer>> ask,
            Scheduler timer) {
        CheckedMembership checked = new CheckedMembership(gossip, self, settings, ask, timer);
        gossip.onChange(checked::changed);
        checked.awaitInquiries();
        checked.report();
        return checked;
    }

    private void awaitInquiries() {
        List<SettingsCheck> begun;
        synchronized (this) {
            described();
            begun = List.copyOf(checks.values());
        }
        begun.forEach(check -> check.tried.join());
    }

    @Override
    public synchronized List<ClusterMember> members() {
        List<ClusterMember> members = described();
        Predicate<ClusterMember> placesOtherwise = placesOtherwise(members);
        return members.stream()
                .map(member -> isKeptOut(member, placesOtherwise) ? member.withState(MemberState.DEAD) : member)
                .toList();
    }

    private synchronized boolean isKeptOut(ClusterMember member, Predicate<ClusterMember> placesOtherwise) {
        SettingsCheck check = checks.get(member.id());
        return check != null && !member.isServing() && (!check.tried.isDone() || placesOtherwise.test(member));
    }

    /** Tests for a member of an earlier release that chooses other owners than this node, or will once it has joined. */
    @GuardedBy("this")
    private Predicate<ClusterMember> placesOtherwise(List<ClusterMember> members) {
        long serving = members.stream().filter(ClusterMember::isServing).count();
        ReplicaPlan own = plan;
        return member -> member.settings().plan().isEmpty()
                && member.settings().placesOtherwise(own, member.isServing() ? serving : serving + 1);
    }

    /** Returns the members with the numbers of replicas that are known, and asks for the others. */
    private synchronized List<ClusterMember> described() {
        List<ClusterMember> members = gossip.members();
        Set<String> unannounced = new HashSet<>();
        List<ClusterMember> described = new ArrayList<>(members.size());
        for (ClusterMember member : members) {
            if (member.isReachable() && member.settings().plan().isEmpty()) {
                unannounced.add(member.id());
                described.add(member.withSettings(new MemberSettings(checkOf(member).replicas, Optional.empty(), "")));
            } else {
                described.add(member);
            }
        }
        checks.keySet().retainAll(unannounced);
        return described;
    }

    /** A member that has joined keeps its number. One that is joining may have restarted whenever its incarnation rises. */
    @GuardedBy("this")
    private SettingsCheck checkOf(ClusterMember member) {
        SettingsCheck last = checks.get(member.id());
        if (last != null && last.incarnation == member.incarnation()) {
            return last;
        }
        SettingsCheck check = new SettingsCheck(
                member.incarnation(), last != null && member.isServing() ? last.replicas : OptionalInt.empty());
        checks.put(member.id(), check);
        timer.execute(() -> askForSettings(member, check));
        return check;
    }

    private void askForSettings(ClusterMember member, SettingsCheck check) {
        ask.apply(member)
                .whenComplete((replicas, error) -> timer.execute(() -> {
                    synchronized (this) {
                        if (error == null) {
                            check.replicas = OptionalInt.of(replicas);
                        } else if (checks.get(member.id()) == check) {
                            if (!check.tried.isDone() && check.replicas.isEmpty()) {
                                log.warn(
                                        "cannot ask node {} at {} for its cluster.replicas, which must be the cluster's: {}",
                                        member.id(),
                                        member.address(),
                                        Futures.cause(error).getMessage());
                            }
                            timer.after(RETRY, () -> askForSettings(member, check));
                        }
                    }
                    check.tried.complete(null);
                    changed();
                }));
    }

    private void changed() {
        report();
        listeners.forEach(Runnable::run);
    }

    private synchronized void report() {
        Map<String, List<String>> differences = new HashMap<>();
        List<ClusterMember> members = described();
        // A joining node has yet to adopt the cluster's number of replicas.
        boolean serving = members.stream().anyMatch(member -> member.id().equals(self) && member.isServing());
        Predicate<ClusterMember> placesOtherwise = placesOtherwise(members);
        for (ClusterMember member : members) {
            if (!member.isReachable()) {
                continue;
            }
            List<String> keys = new ArrayList<>(settings.differences(member.settings()));
            if (serving && placesOtherwise.test(member)) {
                keys.add(ClusterSettings.REPLICAS.key());
            }
            if (!keys.isEmpty() && !keys.equals(reported.get(member.id()))) {
                log.warn(
                        "node {} differs from this node in {}, which must be the same on all nodes",
                        member.id(),
                        String.join(", ", keys));
            }
            differences.put(member.id(), keys);
        }
        reported = differences;
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public void onDeclaredDead(Runnable listener) {
        gossip.onDeclaredDead(listener);
    }

    @Override
    public void announce(NodeStage stage) {
        gossip.announce(stage);
    }

    @Override
    public void announce(ReplicaPlan newPlan) {
        synchronized (this) {
            plan = newPlan;
        }
        gossip.announce(newPlan);
    }

    @Override
    public void announce(LinkReport report) {
        gossip.announce(report);
    }

    @Override
    public void lost(String id) {
        gossip.lost(id);
    }

    @Override
    public void synchronize(String id) {
        gossip.synchronize(id);
    }

    @Override
    public void close() {
        gossip.close();
    }
}
