// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import io.tagbahn.model.LeaseRef;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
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
import java.util.function.LongSupplier;

/**
 * Coordinates lease expiry with the other nodes.
 *
 * <p>Before a lease expires here, it asks the other homes for their remaining time, because this node may have missed
 * heartbeats. After it has expired, it sends the removal to the owners of the instance's entries.
 */
public final class LeaseExpiry {

    private final LocalStore local;
    private final Ownership ownership;
    private final Replicas peers;
    private final Hints hints;
    private final Duration peerTimeout;
    private final LongSupplier ticker;

    public LeaseExpiry(
            LocalStore local,
            Ownership ownership,
            Replicas peers,
            Hints hints,
            Duration peerTimeout,
            LongSupplier ticker) {
        this.local = local;
        this.ownership = ownership;
        this.peers = peers;
        this.hints = hints;
        this.peerTimeout = peerTimeout;
        this.ticker = ticker;
    }

    public void accept(Expiry expiry) {
        ClusterView view = ownership.view();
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
        long untilNanos = ticker.getAsLong() + RegistrationStore.GRACE_PERIOD.toNanos();
        if (!ownership.isBootstrapped()) {
            awaitSilentHomes(view, byHome, untilNanos);
        }
        byHome.forEach((home, leases) -> peers.get(home, view)
                .filter(peer -> !peer.isStalled())
                .ifPresent(peer -> peer.leases(leases, untilNanos)
                        .thenCompose(left -> local.write(untilNanos, (store, now) -> {
                            prolong(store, leases, left, now);
                            return left;
                        }))));
    }

    /**
     * Postpones the expiry of leases until their silent homes respond or are declared dead. A node that is taking over may
     * hold a record from an earlier ring, for which it has received no heartbeats since.
     */
    private void awaitSilentHomes(ClusterView view, Map<String, List<LeaseRef>> byHome, long untilNanos) {
        byHome.forEach((home, leases) -> {
            if (peers.get(home, view).filter(Replica::isStalled).isPresent()) {
                local.write(untilNanos, (store, now) -> {
                    leases.forEach(lease -> store.prolong(lease, peerTimeout.toMillis(), now));
                    return leases;
                });
            }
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
        long nowNanos = ticker.getAsLong();
        byNode.forEach((node, removals) -> {
            Optional<Replica> peer = peers.get(node, view).filter(candidate -> !candidate.isStalled());
            if (peer.isEmpty()) {
                removals.forEach(removal -> hints.add(node, removal, nowNanos));
                return;
            }
            peer.get().apply(removals, nowNanos + peerTimeout.toNanos()).whenComplete((done, error) -> {
                if (error != null) {
                    removals.forEach(removal -> hints.add(node, removal, ticker.getAsLong()));
                }
            });
        });
    }
}
