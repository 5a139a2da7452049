// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.StaleGeneration;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Retries calls that a node sheds, like the client library: after the node's retry-after delay, with jitter. */
public final class RetryOnOverload {

    private static final int ATTEMPTS_MAX = 50;
    private static final Duration PAUSE = Duration.ofMillis(100);

    private RetryOnOverload() {}

    /**
     * Sends a call until it succeeds, fails permanently, or has been attempted 50 times.
     *
     * @param again sends a retry; an earlier attempt may have been partly applied
     */
    public static <R> CompletableFuture<R> on(
            Supplier<CompletableFuture<R>> call, Supplier<CompletableFuture<R>> again) {
        return on(call, again, ATTEMPTS_MAX);
    }

    private static <R> CompletableFuture<R> on(
            Supplier<CompletableFuture<R>> call, Supplier<CompletableFuture<R>> again, int attempts) {
        return call.get().exceptionallyCompose(error -> {
            Throwable cause = error.getCause();
            if (attempts == 1 || !isTransient(cause)) {
                return CompletableFuture.failedFuture(error);
            }
            return CompletableFuture.completedFuture(attempts - 1)
                    .thenComposeAsync(left -> on(again, again, left), later(cause));
        });
    }

    private static Executor later(@Nullable Throwable cause) {
        long nanos = (cause instanceof Overloaded refusal ? refusal.retryAfter() : Optional.<Duration>empty())
                .orElse(PAUSE)
                .toNanos();
        long spread = ThreadLocalRandom.current().nextLong(nanos + 1);
        return CompletableFuture.delayedExecutor(nanos / 2 + spread, TimeUnit.NANOSECONDS);
    }

    private static boolean isTransient(@Nullable Throwable cause) {
        return cause instanceof Overloaded
                || cause instanceof NotReady
                || cause instanceof OutcomeUnknown
                || cause instanceof StaleGeneration;
    }
}
