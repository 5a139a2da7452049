// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.trace;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A timed operation in a recorded trace. The current span is thread-local, and {@linkplain #carried wrappers} propagate
 * it to other threads.
 */
public interface Span {

    /** Returns the W3C Trace Context {@code traceparent} value that makes this span the parent of others. */
    String traceParent();

    /** Starts a child span for a call from this node to another node. */
    Span startClientSpan(String name, String node);

    /** Ends the span, with the error if it failed. Further calls have no effect. */
    void end(@Nullable Throwable error);

    /** Returns this thread's current span, or null if nothing is being recorded. */
    static @Nullable Span current() {
        return Current.SPAN.get();
    }

    /** Runs {@code work} with the given current span, then restores the previous one. */
    static <T> T within(@Nullable Span span, Supplier<T> work) {
        Span before = Current.SPAN.get();
        Current.SPAN.set(span);
        try {
            return work.get();
        } finally {
            if (before == null) {
                Current.SPAN.remove();
            } else {
                Current.SPAN.set(before);
            }
        }
    }

    /** Wraps a task so that it runs with the span that is current now. */
    static Runnable carried(Runnable work) {
        Span span = Current.SPAN.get();
        return span == null
                ? work
                : () -> within(span, () -> {
                    work.run();
                    return span;
                });
    }

    /** Wraps a stage so that its continuations run with the span that is current now. */
    static <T> CompletionStage<T> carried(CompletionStage<T> stage) {
        Span span = Current.SPAN.get();
        if (span == null) {
            return stage;
        }
        CompletableFuture<T> carried = new CompletableFuture<>();
        stage.whenComplete((value, error) ->
                within(span, () -> error == null ? carried.complete(value) : carried.completeExceptionally(error)));
        return carried;
    }

    /** Holds each thread's current span. */
    final class Current {
        private static final ThreadLocal<@Nullable Span> SPAN = new ThreadLocal<>();

        private Current() {}
    }
}
