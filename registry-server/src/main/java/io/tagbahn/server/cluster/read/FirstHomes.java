// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Isolation;
import io.tagbahn.server.protocol.IsolationMarking;
import io.tagbahn.server.protocol.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Reads every record once. All reachable nodes are asked, and each record comes from the first of its homes among them.
 * If a node fails, the others are asked again without it, so that the next homes supply its records.
 */
final class FirstHomes {

    /**
     * @param failed the number of nodes that did not respond
     * @param isolated whether the {@link Isolation} affects the responses
     */
    record Responses<A>(ClusterView view, List<A> all, int failed, boolean isolated) {

        Responses<A> with(IsolationMarking marking) {
            return new Responses<>(view, all, failed, isolated && marking == IsolationMarking.MARKED);
        }

        DegradedReason degradedReason(Function<A, ReplicaStatus> statusOf) {
            // Joining members are not asked, although they form the current ring while no member is ready.
            long skipped = view.currentRing().ids().stream()
                    .filter(node -> view.isJoining(node) && !node.equals(view.self()))
                    .count();
            boolean incomplete = isolated || failed + skipped >= view.homesWanted();
            boolean expiryPaused = false;
            for (A response : all) {
                ReplicaStatus node = statusOf.apply(response);
                expiryPaused |= node.selfPreserving();
                incomplete |= node.ring() != view.hash()
                        || !node.bootstrapped()
                        || node.completeRings().isEmpty();
            }
            return ReadGap.degradedReason(incomplete, expiryPaused);
        }
    }

    private final Ownership ownership;
    private final Replicas peers;

    FirstHomes(Ownership ownership, Replicas peers) {
        this.ownership = ownership;
        this.peers = peers;
    }

    /** Returns true if this node is the first of the instance's homes among the nodes asked. */
    static boolean isFirst(String self, InstanceId id, ClusterView view, Set<String> among) {
        for (String home : view.homes(id)) {
            if (among.contains(home)) {
                return home.equals(self);
            }
        }
        return false;
    }

    /** Sends a request to each reachable node, together with the ids of all nodes asked. Fails if no node responds. */
    <A> CompletionStage<Responses<A>> ask(BiFunction<Replica, Set<String>, CompletionStage<A>> request) {
        return ask(request, Set.of());
    }

    /** Like {@link #ask}, but asks only this node if it is a home of every record and has them all, as in a cluster of three. */
    <A> CompletionStage<Responses<A>> askFewest(BiFunction<Replica, Set<String>, CompletionStage<A>> request) {
        ClusterView view = ownership.view();
        ReplicaStatus self = ownership.status();
        boolean hasAll = view.isStable()
                && !ownership.isolation().affects(Set.of(view.self()))
                && view.pendingRing().size() <= ClusterView.HOMES
                && view.pendingRing().ids().contains(view.self())
                && self.bootstrapped()
                && self.completeRings().contains(view.hash());
        return hasAll
                ? request.apply(peers.self(), Set.of(view.self()))
                        .thenApply(response -> new Responses<>(view, List.of(response), 0, false))
                : ask(request);
    }

    private <A> CompletionStage<Responses<A>> ask(
            BiFunction<Replica, Set<String>, CompletionStage<A>> request, Set<String> failedBefore) {
        ClusterView view = ownership.view();
        Isolation isolation = ownership.isolation();
        Set<String> failed = new HashSet<>(failedBefore);
        Map<String, Replica> asked = new LinkedHashMap<>();
        for (String node : view.reachable().keySet()) {
            if (!failed.contains(node) && (!view.isJoining(node) || node.equals(view.self()))) {
                // A stalled node would use up the deadline, and leave no time to ask the next homes.
                peers.get(node, view)
                        .filter(replica -> !replica.isStalled())
                        .ifPresentOrElse(replica -> asked.put(node, replica), () -> failed.add(node));
            }
        }
        // An impaired, returning or unreached node would make every listing incomplete, although other homes have its
        // records.
        List<String> lacking = asked.keySet().stream()
                .filter(node -> view.isImpaired(node)
                        || view.returning().contains(node)
                        || isolation.unreached().contains(node))
                .toList();
        List<String> omitted = lacking.size() < asked.size() ? lacking : List.of();
        omitted.forEach(asked::remove);
        if (asked.isEmpty()) {
            return CompletableFuture.failedFuture(ReadGap.NO_RESPONSE.error());
        }
        Map<String, CompletableFuture<A>> calls = new LinkedHashMap<>();
        asked.forEach((node, replica) ->
                calls.put(node, request.apply(replica, asked.keySet()).toCompletableFuture()));
        return Futures.all(List.copyOf(calls.values())).thenCompose(done -> {
            List<A> responses = new ArrayList<>();
            calls.forEach((node, call) -> {
                if (call.isCompletedExceptionally()) {
                    failed.add(node);
                } else {
                    responses.add(call.join());
                }
            });
            return responses.size() < calls.size()
                    ? ask(request, failed)
                    : CompletableFuture.completedFuture(new Responses<>(
                            view, responses, failed.size() + omitted.size(), isolation.affects(asked.keySet())));
        });
    }
}
