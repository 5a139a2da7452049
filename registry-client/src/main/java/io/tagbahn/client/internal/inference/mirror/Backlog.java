// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.internal.transport.PollingContext;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Changes that inference has yet to process. Lookups wait for them only while the oldest is younger than
 * {@link Lag#PATIENCE}.
 */
final class Backlog {

    private final long arrivedNanos;
    private final long sinceNanos;
    private final CompletableFuture<Void> overdue = new CompletableFuture<>();

    /** Starts with a change that has just arrived. */
    Backlog(PollingContext polling) {
        this(polling, OptionalLong.empty());
    }

    /** @param behindSinceNanos when the client stopped following the registry, if that has delayed the change */
    Backlog(PollingContext polling, OptionalLong behindSinceNanos) {
        this.arrivedNanos = polling.nanos().getAsLong();
        this.sinceNanos = behindSinceNanos.orElse(arrivedNanos);
        polling.after(Lag.PATIENCE, () -> overdue.complete(null));
    }

    long arrivedNanos() {
        return arrivedNanos;
    }

    /** Returns the time from which answers may lack the oldest change. */
    long sinceNanos() {
        return sinceNanos;
    }

    /** Completes when the work is done or the backlog is overdue. An overdue backlog is recorded in {@code lag}. */
    CompletableFuture<Void> await(CompletableFuture<?> work, Lag lag) {
        return CompletableFuture.anyOf(work, overdue).thenRun(() -> {
            if (!work.isDone()) {
                lag.lacksChange(sinceNanos);
            }
        });
    }
}
