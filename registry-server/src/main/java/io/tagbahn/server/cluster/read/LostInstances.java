// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Loss;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.replica.FeatureSupport;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.LeaseEvent;
import io.tagbahn.server.store.RegistrationStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds the instances of a namespace that expired recently, by merging the lease events of all nodes. The instances of a
 * service have different homes, and any node may have denied a heartbeat, so no single node knows enough.
 */
public final class LostInstances {

    /** An expired record, with its store keys. */
    public record Lost(Change.RecordCopy record, Loss loss) {}

    private record Offer(ServiceName service, List<String> entries) {}

    private record Denial(String node, LeaseEvent.Denied event) {}

    private static final Comparator<LeaseEvent> BY_TIME =
            Comparator.<LeaseEvent>comparingLong(LeaseEvent::atMillis).thenComparing(LeaseEvent::id);

    private final List<LeaseEvent.Expired> expiries = new ArrayList<>();
    private final Map<ServiceName, Long> deregisteredMillis = new HashMap<>();
    private final Map<InstanceId, Long> deregisteredGenerations = new HashMap<>();
    private final Map<InstanceId, Denial> denials = new HashMap<>();

    private LostInstances() {}

    /**
     * Returns the latest expiry of each service and set of tags, newest first. A later deregistration in the same service
     * cancels an expiry. Nodes that do not respond in time, or run an earlier release, are left out.
     */
    public static CompletionStage<List<Lost>> read(
            ClusterView view, Replicas peers, Namespace namespace, long deadlineNanos) {
        List<Replica> nodes = view.reachable().keySet().stream()
                .flatMap(node -> peers.get(node, view).stream())
                .toList();
        return FeatureSupport.ask(nodes, node -> events(node, namespace, 0, new ArrayList<>(), deadlineNanos))
                .thenApply(answered -> merge(answered.responses()));
    }

    private static CompletionStage<List<LeaseEvent>> events(
            Replica node, Namespace namespace, long after, List<LeaseEvent> soFar, long deadlineNanos) {
        return node.leaseEvents(namespace, after, deadlineNanos).thenCompose(page -> {
            soFar.addAll(page.events());
            return page.next().isEmpty()
                    ? CompletableFuture.completedFuture(soFar)
                    : events(node, namespace, page.next().getAsLong(), soFar, deadlineNanos);
        });
    }

    private static List<Lost> merge(Map<String, List<LeaseEvent>> byNode) {
        LostInstances all = new LostInstances();
        new TreeMap<>(byNode).forEach((node, events) -> events.forEach(event -> all.add(node, event)));
        return all.lost();
    }

    private void add(String node, LeaseEvent event) {
        if (event instanceof LeaseEvent.Expired expired) {
            expiries.add(expired);
        } else if (event instanceof LeaseEvent.Deregistered gone) {
            deregisteredMillis.merge(gone.service(), gone.atMillis(), Math::max);
            deregisteredGenerations.merge(gone.id(), gone.generation(), Math::max);
        } else if (event instanceof LeaseEvent.Denied denied) {
            denials.merge(
                    denied.id(),
                    new Denial(node, denied),
                    (known, other) -> other.event().atMillis() > known.event().atMillis() ? other : known);
        }
    }

    private List<Lost> lost() {
        expiries.sort(BY_TIME.reversed());
        Set<Offer> seen = new HashSet<>();
        List<Lost> lost = new ArrayList<>();
        for (LeaseEvent.Expired expired : expiries) {
            if (!isRetired(expired)
                    && seen.add(new Offer(expired.service(), expired.record().entries()))) {
                lost.add(
                        new Lost(expired.record(), new Loss(Instant.ofEpochMilli(expired.atMillis()), cause(expired))));
            }
        }
        return lost;
    }

    /** A home that missed a deregistration sees the lease expire afterwards, so the generation counts as well as the time. */
    private boolean isRetired(LeaseEvent.Expired expired) {
        return deregisteredMillis.getOrDefault(expired.service(), Long.MIN_VALUE) >= expired.atMillis()
                || deregisteredGenerations.getOrDefault(expired.id(), 0L)
                        >= expired.record().generation();
    }

    /** The cause names no token, because everyone who may read the service sees it. */
    private String cause(LeaseEvent.Expired expired) {
        InstanceId id = StoreKeys.plain(expired.id());
        Denial denial = denials.get(expired.id());
        long renewedMillis =
                expired.atMillis() - expired.record().leaseMillis() - RegistrationStore.RECHECK_INTERVAL.toMillis();
        if (denial == null || denial.event().atMillis() < renewedMillis) {
            return "the lease of " + id + " expired without a heartbeat";
        }
        String reason = switch (denial.event().reason()) {
            case NO_TOKEN -> "they had no token";
            case BAD_TOKEN -> "the token is unknown, expired or revoked";
            case NOT_ALLOWED -> "the token does not allow them";
        };
        return "the heartbeats of " + id + " were denied because " + reason + "; see denied.log on node "
                + denial.node();
    }
}
