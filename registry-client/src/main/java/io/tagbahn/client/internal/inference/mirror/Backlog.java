// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.internal.transport.PollingContext;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Changes that inference has yet to process. Lookups wait for them only while the oldest is younger than {@link Lag#PATIENCE}. */
final class Backlog {

    private final long arrivedNanos;
    private final long sinceNanos;
    private final CompletableFuture<Void> overdue = new CompletableFuture<>();

    /** Starts with a change that has just arrived. */
    Backlog(PollingContext polling) {
        this(polling, OptionalLong.empty());
    }

    /** @param behindSinceNanos since when the client had not followed the registry, if the change arrives late for that reason */
    Backlog(PollingContext polling, OptionalLong behindSinceNanos) {
        this.arrivedNanos = polling.nanos().getAsLong();
        this.sinceNanos = behindSinceNanos.orElse(arrivedNanos);
        polling.after(Lag.PATIENCE, () -> overdue.complete(null));
    }

    long arrivedNanos() {
        return arrivedNanos;
    }

    /** Returns since when answers may have lacked the oldest change. */
    long sinceNanos() {
        return sinceNanos;
    }

    /** Completes when the work is done, or when the backlog is overdue, which it then notes in the lag. */
    CompletableFuture<Void> await(CompletableFuture<?> work, Lag lag) {
        return CompletableFuture.anyOf(work, overdue).thenRun(() -> {
            if (!work.isDone()) {
                lag.lacksChange(sinceNanos);
            }
        });
    }
}
