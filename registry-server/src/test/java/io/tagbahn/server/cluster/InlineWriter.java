// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.server.cluster.replica.StoreWriter;
import io.tagbahn.server.store.Now;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Writes on the calling thread at a test-controlled time, either immediately or when released. */
final class InlineWriter implements StoreWriter {

    private final Tick tick;
    private final Supplier<Now> clock;
    private final Executor thread;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean held;
    private boolean closed;

    InlineWriter(Tick tick, Supplier<Now> clock) {
        this(tick, clock, Runnable::run);
    }

    /** @param thread decides when the next write runs; writes keep their order */
    InlineWriter(Tick tick, Supplier<Now> clock, Executor thread) {
        this.thread = thread;
        this.tick = tick;
        this.clock = clock;
    }

    @Override
    public void start() {
        // Nothing to start.
    }

    void tick() {
        while (tick.tick(clock.get())) {
            // until the queue is empty
        }
    }

    @Override
    public <T> CompletionStage<T> submit(long deadlineNanos, Function<Now, T> work) {
        if (closed) {
            return CompletableFuture.failedFuture(new NotReady("the writer has stopped", Optional.empty()));
        }
        CompletableFuture<T> done = new CompletableFuture<>();
        waiting.add(() -> {
            try {
                done.complete(work.apply(clock.get()));
            } catch (RegistryException e) {
                done.completeExceptionally(e);
            }
        });
        if (!held) {
            thread.execute(() -> waiting.remove().run());
        }
        return done;
    }

    /** Queues later writes until they are released. */
    void hold() {
        held = true;
    }

    void goOn() {
        held = false;
        while (!waiting.isEmpty()) {
            waiting.remove().run();
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
