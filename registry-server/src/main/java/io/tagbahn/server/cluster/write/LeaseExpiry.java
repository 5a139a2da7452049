// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.LeaseTtlResponse;
import io.tagbahn.server.replication.BatchLimits;
import io.tagbahn.server.replication.Hints;
import io.tagbahn.server.store.Expiry;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Decides with the other homes whether a lease that has lapsed on this node expires.
 *
 * <p>A heartbeat succeeds if it reaches one home. A lease therefore expires only on a current home, and only once every other
 * home has reported that it has no time left there. A slow or silent node can delay an expiry, but never cause one: the store
 * keeps the lease and reports it again, until that node responds or is declared dead.
 */
public final class LeaseExpiry {

    /** A node withdraws within about 15 seconds, so it cannot have hidden all heartbeats of a much longer lease. */
    private static final Duration WITHDRAWAL_GRACE_MAX = Duration.ofSeconds(30);

    private final ClusterContext context;
    private final Hints hints;

    public LeaseExpiry(ClusterContext context, Hints hints) {
        this.context = context;
        this.hints = hints;
    }

    public void accept(Expiry expiry) {
        ClusterView view = context.view();
        if (view.isAlone()) {
            return;
        }
        confirmWithHomes(view, expiry.ending());
        sendRemovals(view, expiry.ended());
        expiry.held().forEach(ids -> announceHeld(view, ids));
    }

    /** A failure needs no retry, because the announcements repeat. */
    private void announceHeld(ClusterView view, List<InstanceId> held) {
        List<InstanceId> ids =
                BatchLimits.first(held, held.size(), context.config().copyBytesMax(), BatchLimits::bytesOf);
        otherNodes(view).forEach(node -> node.announceHeld(ids, context.callDeadline()));
    }

    /** Tells the other nodes for how long this one has been late. The announcements repeat while that lasts. */
    public void announceLateness(Duration duration) {
        otherNodes(context.view()).forEach(node -> node.announceLateness(duration, context.callDeadline()));
    }

    private Stream<Replica> otherNodes(ClusterView view) {
        return context.replicas(view).stream().filter(node -> !node.id().equals(view.self()) && !node.isStalled());
    }

    private void confirmWithHomes(ClusterView view, List<InstanceSnapshot> ending) {
        // Leases are grouped by their homes, so that a silent node delays only its own.
        Map<Set<String>, List<InstanceSnapshot>> byHomes = new LinkedHashMap<>();
        for (InstanceSnapshot stored : ending) {
            Set<String> others = new TreeSet<>(view.homes(stored.id()));
            others.remove(view.self());
            byHomes.computeIfAbsent(others, homes -> new ArrayList<>()).add(stored);
        }
        byHomes.forEach((homes, leases) -> ask(view, homes, leases));
    }

    private void ask(ClusterView view, Set<String> homes, List<InstanceSnapshot> ending) {
        List<LeaseRef> leases = ending.stream().map(LeaseExpiry::leaseOf).toList();
        long askedNanos = context.nowNanos();
        long untilNanos = context.callDeadline();
        List<CompletableFuture<LeaseTtlResponse>> calls = new ArrayList<>();
        for (String home : homes) {
            context.peers()
                    .get(home, view)
                    .filter(peer -> !peer.isStalled())
                    .ifPresent(peer -> calls.add(peer.leases(leases, untilNanos).toCompletableFuture()));
        }
        for (CompletionStage<LeaseTtlResponse> call : calls) {
            call.thenAccept(left -> context.local().write(context.callDeadline(), (store, now) -> {
                prolong(store, leases, left, askedNanos, now);
                return left;
            }));
        }
        if (calls.size() == homes.size()) {
            CompletionStage<Void> allResponded = CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
            allResponded.thenRun(() -> decide(
                    view, ending, calls.stream().map(CompletableFuture::join).toList(), askedNanos, untilNanos));
        }
    }

    /** @param untilNanos after this time, the responses are too old to act on */
    private void decide(
            ClusterView view,
            List<InstanceSnapshot> ending,
            List<LeaseTtlResponse> responses,
            long askedNanos,
            long untilNanos) {
        // A node that sees another ring may know of homes that were not asked.
        boolean isConclusive = untilNanos - context.nowNanos() > 0
                && !context.ownership().isCutOff()
                && context.view().layout() == view.layout()
                && responses.stream()
                        .allMatch(left -> left.node().ring() == view.hash()
                                && left.leftMillis().size() == ending.size());
        if (!isConclusive) {
            return;
        }
        List<LeaseRef> expired = new ArrayList<>();
        List<LeaseRef> outlived = new ArrayList<>();
        for (int i = 0; i < ending.size(); i++) {
            InstanceSnapshot stored = ending.get(i);
            if (mayBeMovingFromWithdrawnNode(stored)) {
                continue;
            }
            long leftMillis = LeaseTtlResponse.UNKNOWN;
            for (LeaseTtlResponse response : responses) {
                leftMillis = Math.max(leftMillis, response.leftMillis().get(i));
            }
            if (view.isHome(stored.id()) && leftMillis <= 0) {
                expired.add(leaseOf(stored));
            }
            // A home that was paused delays its own expiries. Anti-entropy would meanwhile revive what the others have
            // expired.
            if (leftMillis == LeaseTtlResponse.UNKNOWN
                    && !responses.isEmpty()
                    && responses.stream().allMatch(left -> left.node().bootstrapped())) {
                outlived.add(leaseOf(stored));
            }
        }
        if (!expired.isEmpty()) {
            context.local().expire(expired, askedNanos, untilNanos);
        }
        if (!outlived.isEmpty()) {
            context.local().write(untilNanos, (store, now) -> {
                outlived.forEach(lease -> store.discard(lease, askedNanos, now));
                return outlived;
            });
        }
    }

    /** A node that has withdrawn may have acknowledged heartbeats that no other node has seen, so its clients get one lease to move. */
    private boolean mayBeMovingFromWithdrawnNode(InstanceSnapshot stored) {
        long graceNanos = Math.min(TimeUnit.MILLISECONDS.toNanos(stored.leaseMillis()), WITHDRAWAL_GRACE_MAX.toNanos());
        OptionalLong withdrawalNanos = context.ownership().lastWithdrawalNanos();
        return withdrawalNanos.isPresent() && context.nowNanos() - withdrawalNanos.getAsLong() < graceNanos;
    }

    private static LeaseRef leaseOf(InstanceSnapshot stored) {
        return new LeaseRef(stored.id(), stored.generation());
    }

    private static void prolong(
            RegistrationStore store, List<LeaseRef> leases, LeaseTtlResponse left, long askedNanos, Now now) {
        long ageMillis = TimeUnit.NANOSECONDS.toMillis(now.nanos() - askedNanos);
        for (int i = 0; i < Math.min(leases.size(), left.leftMillis().size()); i++) {
            if (left.leftMillis().get(i) > ageMillis) {
                store.prolong(leases.get(i), left.leftMillis().get(i) - ageMillis, now);
            }
        }
    }

    private void sendRemovals(ClusterView view, List<InstanceSnapshot> ended) {
        Map<String, List<Change>> byNode = new LinkedHashMap<>();
        for (InstanceSnapshot stored : ended) {
            Set<String> nodes = new LinkedHashSet<>(view.homes(stored.id()));
            stored.entries().forEach(entry -> nodes.addAll(view.writeOwners(entry)));
            nodes.remove(view.self());
            Change removal = new Change.Removal(stored.id(), stored.generation(), true);
            nodes.forEach(
                    node -> byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(removal));
        }
        long nowNanos = context.nowNanos();
        byNode.forEach((node, removals) -> {
            Optional<Replica> peer = context.peers().get(node, view).filter(candidate -> !candidate.isStalled());
            if (peer.isEmpty()) {
                removals.forEach(removal -> hints.add(node, removal, nowNanos));
                return;
            }
            peer.get()
                    .apply(removals, nowNanos + context.config().peerTimeout().toNanos())
                    .whenComplete((done, error) -> {
                        if (error != null) {
                            removals.forEach(removal -> hints.add(node, removal, context.nowNanos()));
                        }
                    });
        });
    }
}
