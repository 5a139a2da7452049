// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.LeaseTtlResponse;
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
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Coordinates lease expiry with the other nodes.
 *
 * <p>Before a lease expires here, it asks the other homes for their remaining time, because this node may have missed
 * heartbeats. After it has expired, it sends the removal to the owners of the instance's entries.
 */
public final class LeaseExpiry {

    /** A home counts as silent after this time, which leaves the rest of the grace period to act on that. */
    private static final Duration SILENCE_MAX = RegistrationStore.GRACE_PERIOD.dividedBy(2);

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
    }

    private void confirmWithHomes(ClusterView view, List<InstanceSnapshot> ending) {
        Map<String, List<LeaseRef>> byHome = new LinkedHashMap<>();
        for (InstanceSnapshot stored : ending) {
            for (String home : view.homes(stored.id())) {
                if (!home.equals(view.self())) {
                    byHome.computeIfAbsent(home, node -> new ArrayList<>())
                            .add(new LeaseRef(stored.id(), stored.generation()));
                }
            }
        }
        byHome.forEach((home, leases) -> context.peers().get(home, view).ifPresent(peer -> ask(view, peer, leases)));
    }

    private void ask(ClusterView view, Replica home, List<LeaseRef> leases) {
        long untilNanos = context.deadlineAfter(RegistrationStore.GRACE_PERIOD);
        List<LeaseRef> unrenewed = withoutHeartbeats(view, leases);
        if (home.isStalled()) {
            postpone(unrenewed, untilNanos);
            return;
        }
        CompletionStage<LeaseTtlResponse> response = home.leases(leases, untilNanos);
        response.thenAccept(left -> context.local().write(untilNanos, (store, now) -> {
            prolong(store, leases, left, now);
            return left;
        }));
        if (!unrenewed.isEmpty()) {
            Scheduler.Scheduled silence = context.timer().after(SILENCE_MAX, () -> postpone(unrenewed, untilNanos));
            response.thenRun(silence::cancel);
        }
    }

    /**
     * Returns the leases whose heartbeats may have gone only to other nodes. A former home keeps a record until anti-entropy
     * moves it, and a node that is taking over may hold one from an earlier ring.
     */
    private List<LeaseRef> withoutHeartbeats(ClusterView view, List<LeaseRef> leases) {
        if (!context.ownership().isBootstrapped()) {
            return leases;
        }
        return leases.stream()
                .filter(lease -> !view.homes(lease.instanceId()).contains(view.self()))
                .toList();
    }

    /** Keeps leases until the next check, and so until their silent home responds or is declared dead. */
    private void postpone(List<LeaseRef> leases, long untilNanos) {
        if (leases.isEmpty()) {
            return;
        }
        context.local().write(untilNanos, (store, now) -> {
            leases.forEach(
                    lease -> store.prolong(lease, context.config().peerTimeout().toMillis(), now));
            return leases;
        });
    }

    private static void prolong(RegistrationStore store, List<LeaseRef> leases, LeaseTtlResponse left, Now now) {
        for (int i = 0; i < Math.min(leases.size(), left.leftMillis().size()); i++) {
            if (left.leftMillis().get(i) > 0) {
                store.prolong(leases.get(i), left.leftMillis().get(i), now);
            }
        }
    }

    private void sendRemovals(ClusterView view, List<InstanceSnapshot> ended) {
        Map<String, List<Change>> byNode = new LinkedHashMap<>();
        for (InstanceSnapshot stored : ended) {
            Set<String> nodes = new LinkedHashSet<>();
            stored.entries().forEach(entry -> nodes.addAll(view.writeOwners(entry)));
            nodes.remove(view.self());
            Change removal = new Change.Removal(stored.id(), stored.generation(), true);
            nodes.forEach(node ->
                    byNode.computeIfAbsent(node, unused -> new ArrayList<>()).add(removal));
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
