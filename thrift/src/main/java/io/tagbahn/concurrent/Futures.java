// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/** How asynchronous answers are put together. */
public final class Futures {

    private Futures() {}

    /** Completes when all have, whatever became of them. */
    public static CompletionStage<Void> all(List<? extends CompletionStage<?>> stages) {
        CompletableFuture<Void> all = new CompletableFuture<>();
        AtomicInteger open = new AtomicInteger(stages.size());
        for (CompletionStage<?> stage : stages) {
            stage.handle((value, error) -> open.decrementAndGet() == 0 && all.complete(null));
        }
        return stages.isEmpty() ? CompletableFuture.completedFuture(null) : all;
    }

    /** What a stage failed with, without what later stages put around it. */
    public static Throwable cause(Throwable error) {
        return error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
    }
}
