// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.server.cluster.view.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Sends one request to every other reachable node in parallel, and reports the nodes that did not acknowledge it. */
public final class Broadcast {

    private Broadcast() {}

    /**
     * Sends the request and waits for all responses. The result never fails.
     *
     * @param request completes with true if the node acknowledged
     * @param onFailure receives each node that did not acknowledge, and the cause if the call failed
     * @return the ids of the nodes that did not acknowledge
     */
    public static <P> CompletionStage<List<String>> send(
            ClusterView view,
            PeerLookup<P> peers,
            Function<P, CompletionStage<Boolean>> request,
            BiConsumer<String, Optional<Throwable>> onFailure) {
        Queue<String> failed = new ConcurrentLinkedQueue<>();
        List<CompletionStage<?>> responses = new ArrayList<>();
        for (String node : view.reachable().keySet()) {
            if (!node.equals(view.self())) {
                peers.get(node, view)
                        .ifPresent(peer -> responses.add(request.apply(peer).whenComplete((acknowledged, error) -> {
                            if (error != null || !acknowledged) {
                                failed.add(node);
                                onFailure.accept(
                                        node, Optional.ofNullable(error).map(Futures::cause));
                            }
                        })));
            }
        }
        return Futures.all(responses).thenApply(done -> List.copyOf(failed));
    }
}
