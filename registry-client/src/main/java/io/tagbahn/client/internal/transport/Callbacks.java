// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.concurrent.SerialExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs application code: listeners, and continuations of the stages returned by the API.
 *
 * <p>That code may block, throw and make blocking client calls. The events of one listener are delivered in order, one at
 * a time, and different listeners run concurrently.
 *
 * @param executor must not block its caller
 */
public record Callbacks(Executor executor) implements Executor {

    private static final Logger log = LoggerFactory.getLogger(Callbacks.class);

    /**
     * Returns callbacks that run on an application's executor. That executor is application code too: it may block, run a
     * task on the calling thread, or reject it.
     *
     * @param dispatcher submits the tasks, and runs those that are rejected
     */
    public static Callbacks supplied(Executor executor, Executor dispatcher) {
        AtomicBoolean warned = new AtomicBoolean();
        return new Callbacks(task -> dispatcher.execute(() -> {
            try {
                executor.execute(task);
            } catch (RuntimeException e) {
                if (!warned.getAndSet(true)) {
                    log.warn("the callback executor rejects tasks; running those on the client's threads", e);
                }
                task.run();
            }
        }));
    }

    /** Runs a task on the executor, or inline if it is rejected, because a stage must always complete. */
    @Override
    public void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            task.run();
        }
    }

    /** Returns an executor for the events of one listener. Its exceptions are logged and otherwise ignored. */
    public Executor inOrder() {
        Executor serial = new SerialExecutor(executor);
        return event -> {
            try {
                serial.execute(event);
            } catch (RejectedExecutionException e) {
                log.warn("dropped an event because its listener is too slow: {}", e.getMessage());
            }
        };
    }

    /** Wraps a listener task so that it is queued at most once and is not dropped when the queue is full. */
    public CoalescingTask coalesced(Scheduler timer, Runnable listener) {
        return new CoalescingTask(executor, timer, () -> guarded(listener));
    }

    /** Runs a listener. Its exceptions are logged and otherwise ignored. */
    public static void guarded(Runnable listener) {
        try {
            listener.run();
        } catch (Throwable e) {
            log.warn("listener threw an exception", e);
        }
    }

    /** Returns a stage with the same result that completes on the executor. */
    public <T> CompletionStage<T> on(CompletionStage<T> stage) {
        CompletableFuture<T> handed = new CompletableFuture<>();
        stage.whenCompleteAsync(
                (value, error) -> {
                    if (error == null) {
                        handed.complete(value);
                    } else {
                        handed.completeExceptionally(Failures.of(error));
                    }
                },
                this);
        return handed; // a minimal stage would wrap the exceptions
    }
}
