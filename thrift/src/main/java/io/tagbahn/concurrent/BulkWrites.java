// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Runs many writes a few at a time, so that the nodes can commit them in groups. */
public final class BulkWrites {

    private static final int IN_FLIGHT_MAX = 32;
    private static final int SMALL_IN_FLIGHT_MAX = 256;

    /** The wider window holds only what the nodes write in this time, so that it causes no timeouts on slow nodes. */
    private static final long BACKLOG_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private BulkWrites() {}

    /**
     * Starts no further write after a failure, but waits for those in flight, so that every change is reported.
     *
     * @param onWritten receives each successful write, in order and on the calling thread
     * @throws RegistryException the first failure; an {@link InvalidArgument} names the item
     */
    public static <T, R> void run(
            List<T> items,
            Function<T, InstanceId> idOf,
            Function<T, CompletionStage<R>> write,
            BiConsumer<T, R> onWritten) {
        run(items, _ -> false, () -> 0, idOf, write, onWritten);
    }

    /**
     * Like the other method, but keeps more writes in flight while they are small, so that more of them share each commit.
     *
     * @param isSmall whether a write costs a node little
     * @param nanos a monotonic clock
     */
    public static <T, R> void run(
            List<T> items,
            Predicate<T> isSmall,
            LongSupplier nanos,
            Function<T, InstanceId> idOf,
            Function<T, CompletionStage<R>> write,
            BiConsumer<T, R> onWritten) {
        Queue<CompletableFuture<R>> inFlight = new ArrayDeque<>();
        RuntimeException failure = null;
        int started = 0;
        long startNanos = nanos.getAsLong();
        for (T item : items) {
            int finished = started - inFlight.size();
            long elapsedNanos = Math.max(BACKLOG_NANOS, nanos.getAsLong() - startNanos);
            int smallWindow = Math.clamp(finished * BACKLOG_NANOS / elapsedNanos, IN_FLIGHT_MAX, SMALL_IN_FLIGHT_MAX);
            while (failure == null
                    && started < items.size()
                    && inFlight.size() < (isSmall.test(items.get(started)) ? smallWindow : IN_FLIGHT_MAX)) {
                inFlight.add(write.apply(items.get(started++)).toCompletableFuture());
            }
            if (inFlight.isEmpty()) {
                break;
            }
            try {
                onWritten.accept(item, inFlight.remove().join());
            } catch (CompletionException e) {
                failure = failure == null ? describe(e, idOf.apply(item)) : failure;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static RuntimeException describe(CompletionException error, InstanceId id) {
        if (error.getCause() instanceof InvalidArgument invalid) {
            return new InvalidArgument(id.value(), String.valueOf(invalid.getMessage()));
        }
        return error.getCause() instanceof RegistryException cause ? cause : error;
    }
}
