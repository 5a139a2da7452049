// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Static methods for working with {@link CompletionStage}. */
public final class Futures {

    private Futures() {}

    /** Returns a stage that completes normally once all given stages have completed, normally or not. */
    public static CompletionStage<Void> all(List<? extends CompletionStage<?>> stages) {
        CompletableFuture<Void> all = new CompletableFuture<>();
        AtomicInteger remaining = new AtomicInteger(stages.size());
        for (CompletionStage<?> stage : stages) {
            stage.handle((value, error) -> remaining.decrementAndGet() == 0 && all.complete(null));
        }
        return stages.isEmpty() ? CompletableFuture.completedFuture(null) : all;
    }

    /** Completes a future with the outcome of another stage, as {@link CompletionStage#whenComplete} reports it. */
    public static <T> void complete(CompletableFuture<T> future, T value, @Nullable Throwable error) {
        if (error == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(error);
        }
    }

    /** Returns a stage that was derived from another, and makes its cancellation cancel that one too. */
    public static <S extends CompletionStage<?>> S cancelling(CompletionStage<?> source, S derived) {
        derived.whenComplete((value, error) -> {
            if (error instanceof CancellationException) {
                source.toCompletableFuture().cancel(false);
            }
        });
        return derived;
    }

    /** Returns the original failure, without any {@link CompletionException} or {@link ExecutionException} around it. */
    public static Throwable cause(Throwable error) {
        Throwable cause = error.getCause();
        return (error instanceof CompletionException || error instanceof ExecutionException) && cause != null
                ? cause(cause)
                : error;
    }
}
