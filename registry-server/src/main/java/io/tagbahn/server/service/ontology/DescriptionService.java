// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.ontology;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.SourceFormat;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.limits.Jena;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.ontology.HeapBudget;
import io.tagbahn.server.service.gateway.RequestGuard;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Converts descriptions to tags for providers that have no JVM. It changes nothing in the registry. Thread-safe. */
public final class DescriptionService implements AutoCloseable {

    static final int DOCUMENT_BYTES_MAX = 2 << 20;
    static final int RUNNING_MAX = 2;
    static final int WAITING_MAX = 16;
    static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);

    private static final String USE_THE_COMMAND = "; make it smaller, or convert it with 'tagbahn to-tags'";

    /** @param tags in canonical spelling */
    public record Converted(List<String> tags, List<String> warnings) {}

    private final RequestGuard guard;
    private final ServiceLimits limits;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            RUNNING_MAX,
            RUNNING_MAX,
            1,
            TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(WAITING_MAX),
            Threads.daemon("descriptions"));

    public DescriptionService(RequestGuard guard, ServiceLimits limits) {
        this.guard = guard;
        this.limits = limits;
        threads.allowCoreThreadTimeOut(true);
    }

    /** Returns the concepts, for a caller that may resolve their names. */
    public CompletionStage<Concepts> concepts(CallContext context) {
        return guard.read(
                context,
                Permissions.RESOLVE_CONCEPTS,
                deadlineNanos ->
                        CompletableFuture.completedFuture(guard.closure().concepts()));
    }

    /**
     * Returns the tags that {@link Description} gives a document. A token's limits apply only when they are registered.
     * The document's axioms are checked against the ontologies, unless those of this node may be outdated.
     *
     * @return fails with {@link InvalidArgument}, including the line and column if they are known
     */
    public CompletionStage<Converted> toTags(
            ByteBuffer document, Optional<String> mediaType, Optional<String> provider, CallContext context) {
        return guard.admit(context, Permissions.REGISTER, RequestGuard.WRITE_DEADLINE_DEFAULT, deadlineNanos -> {
            Optional<SourceFormat> format = mediaType.flatMap(SourceFormat::ofMediaType);
            if (document.remaining() > DOCUMENT_BYTES_MAX) {
                throw new InvalidArgument(
                        "document",
                        "must be at most " + DOCUMENT_BYTES_MAX + " bytes, got " + document.remaining()
                                + USE_THE_COMMAND);
            }
            byte[] bytes = Compression.bytes(document, MemoryBudget.UNLIMITED);
            long nowNanos = guard.nanoTime();
            long endNanos = nowNanos + Math.min(deadlineNanos - nowNanos, TIMEOUT_MAX.toNanos());
            Optional<TermClosure> ontologies = guard.closureIfCurrent();
            return submit(() -> {
                Jena.startOffline();
                Budget budget = new Budget(endNanos);
                Description description = Description.convert(bytes, format, provider, DOCUMENT_BYTES_MAX, budget);
                ontologies.ifPresent(closure -> description.checkAxioms(closure, budget));
                return response(description);
            });
        });
    }

    private CompletionStage<Converted> submit(Supplier<Converted> conversion) {
        try {
            return CompletableFuture.supplyAsync(conversion, threads);
        } catch (RejectedExecutionException e) {
            throw new Overloaded(
                    "too many descriptions are waiting on this node (limit " + WAITING_MAX + "); retry on another node",
                    Signal.TRY_ELSEWHERE,
                    Optional.empty());
        }
    }

    private Converted response(Description description) {
        List<String> tags = description.tags().stream().map(Tag::spelling).toList();
        long bytes = tags.stream()
                .mapToLong(tag -> Integer.BYTES + (long) tag.getBytes(StandardCharsets.UTF_8).length)
                .sum();
        if (bytes > limits.answerBytesMax()) {
            throw new InvalidArgument(
                    "document",
                    "its tags of " + bytes + " bytes exceed the response limit of " + limits.answerBytesMax() + " bytes"
                            + USE_THE_COMMAND);
        }
        return new Converted(tags, description.warnings());
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    /** A conversion asks for memory at every statement, so that is also where its deadline stops it. */
    private final class Budget implements MemoryBudget {

        private final HeapBudget heap = HeapBudget.forDescription();
        private final long deadlineNanos;

        Budget(long deadlineNanos) {
            this.deadlineNanos = deadlineNanos;
        }

        @Override
        public void charge(long bytes) {
            guard.checkDeadline(deadlineNanos);
            heap.charge(bytes);
        }

        @Override
        public void require(long bytes) {
            guard.checkDeadline(deadlineNanos);
            heap.require(bytes);
        }
    }
}
