// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.CallContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds a node that responds before a call with a long timeout is sent, because a silent node would use up half of that timeout. Only a
 * request for the status is hedged, never the call itself. Thread-safe.
 */
record NodeRace(NodePicker nodes, Timing timing) {

    /** The default timeout of a write. */
    private static final Duration SHORT_TIMEOUT_MAX = Duration.ofSeconds(10);

    private static final Duration HEAD_START = Duration.ofMillis(500);

    boolean isNeeded(KnownNode picked, long timeoutNanos) {
        return timeoutNanos > SHORT_TIMEOUT_MAX.toNanos()
                && nodes.size() > 1
                && picked.side() == KnownNode.Side.UNKNOWN;
    }

    /** Returns the picked node once it has responded or failed, unless another one has said earlier that it is ready. */
    CompletionStage<KnownNode> run(KnownNode picked, Duration timeout) {
        CallContext context = CallContext.NONE.withDeadline(timeout);
        CompletableFuture<KnownNode> winner = new CompletableFuture<>();
        picked.node().status(context).whenComplete((status, error) -> winner.complete(picked));
        if (!timing.after(HEAD_START, () -> askOthers(picked, context, winner))) {
            winner.complete(picked); // the client is closed
        }
        return winner;
    }

    private void askOthers(KnownNode picked, CallContext context, CompletableFuture<KnownNode> winner) {
        for (KnownNode other : nodes.nodes()) {
            if (other != picked && !winner.isDone()) {
                other.node().status(context).thenAccept(status -> {
                    if (status.ready()) {
                        winner.complete(other);
                    }
                });
            }
        }
    }
}
