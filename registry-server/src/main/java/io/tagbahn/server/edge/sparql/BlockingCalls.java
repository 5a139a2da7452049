// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Signal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for asynchronous service calls on a SPARQL worker thread. */
final class BlockingCalls {

    private BlockingCalls() {}

    /** @throws RegistryException if the stage fails; {@link Overloaded} if it times out */
    static <T> T await(CompletionStage<T> stage, Duration time) {
        try {
            return stage.toCompletableFuture().get(Math.max(0, time.toNanos()), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotReady("node is shutting down; retry on another node", Optional.empty());
        } catch (TimeoutException e) {
            throw new Overloaded(
                    "timed out reading the registry; retry the query",
                    Signal.RETRY_AFTER,
                    Optional.of(Duration.ofSeconds(1)));
        } catch (ExecutionException e) {
            Throwable cause = Futures.cause(e);
            if (cause instanceof RegistryException known) {
                throw known;
            }
            throw new RegistryFault("SPARQL query failed", cause == null ? e : cause);
        }
    }
}
