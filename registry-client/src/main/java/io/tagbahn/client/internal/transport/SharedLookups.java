// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.concurrent.Futures;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Lets equal lookups share a call while many are in flight. Thread-safe.
 *
 * <p>A lookup joins only a call that has not been sent yet. The response to an earlier call could lack a write that the
 * application has just made.
 */
public final class SharedLookups {

    /** With fewer calls in flight, sharing would add latency and save little. */
    static final int UNSHARED_MAX = 64;

    /** A shared call is sent when the previous equal call has ended, but no later than this. */
    private static final Duration WAIT_MAX = Duration.ofMillis(10);

    private final Timing timing;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Map<Object, CompletionStage<?>> sent = new ConcurrentHashMap<>();
    private final Map<Object, CompletableFuture<?>> unsent = new ConcurrentHashMap<>();

    public SharedLookups(Timing timing) {
        this.timing = timing;
    }

    /** Makes the call, or returns the result of one with an equal key. Cancelling the future affects no other lookup. */
    @SuppressWarnings("unchecked") // the key determines the result's type
    public <A> CompletableFuture<A> lookup(Object key, Supplier<CompletableFuture<A>> call) {
        if (inFlight.get() < UNSHARED_MAX) {
            return callAndCount(call);
        }
        CompletionStage<?> previous = sent.get(key);
        if (previous == null) {
            return send(key, call).toCompletableFuture();
        }
        CompletableFuture<A> shared = new CompletableFuture<>();
        CompletableFuture<A> joined = (CompletableFuture<A>) unsent.putIfAbsent(key, shared);
        if (joined != null) {
            return joined.copy();
        }
        Runnable start = () -> {
            if (unsent.remove(key, shared)) {
                send(key, call).whenComplete((result, error) -> Futures.complete(shared, result, error));
            }
        };
        previous.whenComplete((result, error) -> start.run());
        timing.endWaitAfter(WAIT_MAX, start); // if the client is closed, the call reports that
        return shared.copy();
    }

    private <A> CompletionStage<A> send(Object key, Supplier<CompletableFuture<A>> call) {
        CompletionStage<A> stage = callAndCount(call);
        sent.put(key, stage);
        stage.whenComplete((result, error) -> sent.remove(key, stage));
        return stage;
    }

    private <A> CompletableFuture<A> callAndCount(Supplier<CompletableFuture<A>> call) {
        inFlight.incrementAndGet();
        return call.get().whenComplete((result, error) -> inFlight.decrementAndGet());
    }
}
