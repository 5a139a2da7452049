// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.RegistryException;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.ReplicaStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Scatter-gather: sends a request to a smallest set of nodes that covers the ring, and collects the responses.
 *
 * <p>Nodes that fail or are incomplete are replaced by other owners, if there are any.
 *
 * @param <P> the role that receives the request
 * @param <A> the response of one node
 */
public final class ScatterGather<P, A> {

    private final ClusterView view;
    private final Set<String> avoided;
    private final PeerLookup<P> peers;
    private final Function<P, CompletionStage<A>> request;
    private final Function<A, ReplicaStatus> statusOf;
    private final Predicate<Throwable> isFinal;
    private final Map<String, A> responses = new LinkedHashMap<>();
    private final Set<String> failed = new LinkedHashSet<>();
    private @Nullable RegistryException finalError;

    /**
     * The collected responses.
     *
     * @param complete the nodes whose responses together are complete; empty if there is no such set
     * @param anyFailed whether a node that was asked did not respond
     */
    public record Responses<A>(
            Map<String, A> byNode, Set<String> complete, boolean anyFailed, DegradedReason degradedReason) {

        /**
         * Returns the responses to merge. If a set of complete nodes covers the ring, only their responses count,
         * because anything that only another node reports is a leftover copy.
         */
        public Map<String, A> counted() {
            Map<String, A> counted = new LinkedHashMap<>(byNode);
            if (!complete.isEmpty()) {
                counted.keySet().retainAll(complete);
            }
            return counted;
        }
    }

    /**
     * @param avoided nodes to ask only if the others do not cover the ring
     * @param isFinal true for an error that ends the request, because asking another node would not help
     */
    public ScatterGather(
            ClusterView view,
            Set<String> avoided,
            PeerLookup<P> peers,
            Function<P, CompletionStage<A>> request,
            Function<A, ReplicaStatus> statusOf,
            Predicate<Throwable> isFinal) {
        this.view = view;
        this.avoided = avoided;
        this.peers = peers;
        this.request = request;
        this.statusOf = statusOf;
        this.isFinal = isFinal;
    }

    /** Like {@link #send()}, but starts with the responses that some nodes have already given. */
    public CompletionStage<Responses<A>> send(Map<String, A> known) {
        synchronized (this) {
            responses.putAll(known);
        }
        return send();
    }

    public CompletionStage<Responses<A>> send() {
        Optional<Set<String>> complete;
        Set<String> needed;
        synchronized (this) {
            if (finalError != null) {
                return CompletableFuture.failedFuture(finalError);
            }
            complete = completeCover(avoided).or(() -> avoided.isEmpty() ? Optional.empty() : completeCover(Set.of()));
            needed = complete.orElseGet(
                    () -> view.listableRings().get(0).cover(Set.copyOf(failed)).nodes());
        }
        List<CompletionStage<?>> calls = new ArrayList<>();
        for (String node : needed) {
            Optional<P> replica = peers.get(node, view);
            if (replica.isPresent() && !hasResponded(node)) {
                calls.add(request.apply(replica.get())
                        .whenComplete((response, error) -> onResponse(node, response, error)));
            }
        }
        return calls.isEmpty() ? conclude(complete) : Futures.all(calls).thenCompose(done -> send());
    }

    /**
     * Returns a set of nodes that, as far as is known, covers a ring completely. It tries the current ring first, then
     * previous ones, which stay complete during the state transfer after a crash, and then the ring that takes over from a
     * leaving node.
     */
    private Optional<Set<String>> completeCover(Set<String> without) {
        for (ClusterView.ListableRing ring : view.listableRings()) {
            Set<String> excluded = new LinkedHashSet<>(failed);
            excluded.addAll(without);
            responses.forEach((node, response) -> {
                if (!statusOf.apply(response).completeRings().contains(ring.hash())) {
                    excluded.add(node);
                }
            });
            ClusterView.Cover cover = ring.cover(excluded);
            if (cover.complete()) {
                return Optional.of(cover.nodes());
            }
        }
        return Optional.empty();
    }

    private synchronized boolean hasResponded(String node) {
        return responses.containsKey(node);
    }

    private synchronized void onResponse(String node, @Nullable A response, @Nullable Throwable error) {
        if (error == null && response != null) {
            responses.put(node, response);
            return;
        }
        failed.add(node);
        if (error != null && Futures.cause(error) instanceof RegistryException known && isFinal.test(known)) {
            finalError = known;
        }
    }

    private synchronized CompletionStage<Responses<A>> conclude(Optional<Set<String>> complete) {
        if (responses.isEmpty()) {
            return CompletableFuture.failedFuture(ReadGap.NO_RESPONSE.error());
        }
        boolean expiryPaused = responses.values().stream()
                .anyMatch(response -> statusOf.apply(response).selfPreserving());
        return CompletableFuture.completedFuture(new Responses<>(
                new LinkedHashMap<>(responses),
                complete.orElse(Set.of()),
                !failed.isEmpty(),
                ReadGap.degradedReason(complete.isEmpty(), expiryPaused)));
    }
}
