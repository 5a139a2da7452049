// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ontology.cluster;

import io.tagbahn.server.cluster.ownership.CatchUpTracker;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/** The requests that wait for this node's ontologies to catch up. Thread-safe. */
final class WaitingRequests {

    /** The most requests that wait. Further ones are released at once. */
    static final int WAITING_MAX = 500;

    private static final Duration POLL = Duration.ofMillis(50);

    private final ClusterContext context;
    private final BooleanSupplier caughtUp;
    private final Semaphore places = new Semaphore(WAITING_MAX);

    WaitingRequests(ClusterContext context, BooleanSupplier caughtUp) {
        this.context = context;
        this.caughtUp = caughtUp;
    }

    /** @return completes on the cluster's timer, or at once; never fails */
    CompletionStage<Void> add(Duration patience) {
        if (caughtUp.getAsBoolean() || !places.tryAcquire()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> released = new CompletableFuture<>();
        poll(
                released,
                context.deadlineAfter(patience.compareTo(CatchUpTracker.HOLD) < 0 ? patience : CatchUpTracker.HOLD));
        return released;
    }

    private void poll(CompletableFuture<Void> released, long untilNanos) {
        context.timer().after(POLL, () -> {
            if (caughtUp.getAsBoolean() || context.nowNanos() - untilNanos >= 0) {
                places.release();
                released.complete(null);
            } else {
                poll(released, untilNanos);
            }
        });
    }
}
