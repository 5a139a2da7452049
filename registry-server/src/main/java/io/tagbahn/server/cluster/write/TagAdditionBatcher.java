// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.protocol.FullStore;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.trace.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Coalesces concurrent tag additions for one instance: the parts that arrive while one is in progress become one write.
 * Thread-safe.
 *
 * <p>Every write replicates the full record, so p separate parts would send it p times.
 */
final class TagAdditionBatcher {

    /** Maximum parts that wait for one write. Further parts are written separately. */
    static final int WAITING_MAX = 256;

    /** The most tags in a part that is batched. A larger part is written separately. */
    private static final int TAGS_MAX = 1_000;
    /** A part with less time left is not batched, so that it neither waits nor shortens the deadline of others. */
    private static final long LEFT_NANOS_MIN = Duration.ofMillis(500).toNanos();

    private final Registrar registrar;
    private final LongSupplier ticker;
    /** The parts that wait for the next write. A key is present while a write for it is in progress. */
    @GuardedBy("this")
    private final Map<Key, List<Part>> waiting = new HashMap<>();

    /** Executes one addition. */
    @FunctionalInterface
    interface Registrar {
        CompletionStage<WriteResult> register(RegisterCommand command, long deadlineNanos);
    }

    /** The fields that parts must share to be merged. */
    private record Key(Instance instance, OptionalLong generation, Optional<Duration> lease) {}

    private record Part(RegisterCommand command, long deadlineNanos, CompletableFuture<WriteResult> result) {}

    TagAdditionBatcher(Registrar registrar, LongSupplier ticker) {
        this.ticker = ticker;
        this.registrar = registrar;
    }

    /** Adds tags under a generation that the caller chose. */
    CompletionStage<WriteResult> add(RegisterCommand command, long deadlineNanos) {
        if (command.tags().size() > TAGS_MAX || deadlineNanos - ticker.getAsLong() < LEFT_NANOS_MIN) {
            return registrar.register(command, deadlineNanos);
        }
        Key key = new Key(command.instance(), command.generation(), command.lease());
        Part part = new Part(command, deadlineNanos, new CompletableFuture<>());
        List<Part> others;
        synchronized (this) {
            others = waiting.putIfAbsent(key, new ArrayList<>());
            if (others != null && others.size() < WAITING_MAX) {
                others.add(part);
                return Span.carried(part.result());
            }
        }
        CompletionStage<WriteResult> done = execute(List.of(part));
        if (others == null) {
            done.whenComplete((written, error) -> writeWaitingParts(key));
        }
        return part.result();
    }

    private void writeWaitingParts(Key key) {
        List<Part> parts;
        synchronized (this) {
            parts = Objects.requireNonNull(waiting.remove(key));
            if (parts.isEmpty()) {
                return;
            }
            waiting.put(key, new ArrayList<>());
        }
        execute(parts).whenComplete((written, error) -> writeWaitingParts(key));
    }

    private CompletionStage<WriteResult> execute(List<Part> parts) {
        return CompletableFuture.completedFuture(parts)
                .thenCompose(this::register)
                .whenComplete((written, error) -> {
                    for (Part part : parts) {
                        if (error == null) {
                            part.result().complete(written);
                        } else if (parts.size() == 1 || !mayBeAnotherParts(Futures.cause(error))) {
                            part.result().completeExceptionally(error);
                        } else {
                            // Retry this part alone. Another part may have made the merged write exceed a limit.
                            execute(List.of(part));
                        }
                    }
                });
    }

    private static boolean mayBeAnotherParts(Throwable error) {
        return error instanceof InvalidArgument || FullStore.isRefusal(error);
    }

    private CompletionStage<WriteResult> register(List<Part> parts) {
        List<String> tags = new ArrayList<>();
        long deadlineNanos = parts.get(0).deadlineNanos();
        for (Part part : parts) {
            tags.addAll(part.command().tags());
            deadlineNanos += Math.min(0, part.deadlineNanos() - deadlineNanos);
        }
        return registrar.register(parts.get(0).command().withTags(tags), deadlineNanos);
    }
}
