// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.concurrent.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that runs application code: listeners, and continuations of the stages returned by the API.
 *
 * <p>That code may block and may make blocking client calls. It delays only other callbacks, never heartbeats or
 * network I/O.
 */
final class Callbacks implements Executor {

    /**
     * Queue capacity. When the queue is full, stages complete on the calling thread and listener events are dropped.
     */
    static final int WAITING_MAX = 100_000;

    private static final long IDLE_SECONDS = 10;
    private static final Logger log = LoggerFactory.getLogger(Callbacks.class);

    private final ExecutorService executor;

    Callbacks(ExecutorService executor) {
        this.executor = executor;
    }

    /** Creates callbacks that run on one daemon thread, which exits when idle. */
    static Callbacks onThread(String name) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(WAITING_MAX), Threads.daemon(name));
        executor.allowCoreThreadTimeOut(true);
        return new Callbacks(executor);
    }

    /** Runs a task on the callback thread, or inline if it is rejected, because a stage must always complete. */
    @Override
    public void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            task.run();
        }
    }

    /** Notifies a listener. Its exceptions are logged and otherwise ignored. */
    void notifyListener(Runnable listener) {
        try {
            executor.execute(() -> guarded(listener));
        } catch (RejectedExecutionException e) {
            log.warn(
                    "dropped a registration event: the callback queue is full ({} tasks) or the client is closed",
                    WAITING_MAX);
        }
    }

    /** Wraps a listener task so that it is queued at most once and is not dropped when the queue is full. */
    CoalescingTask coalesced(Scheduler timer, Runnable listener) {
        return new CoalescingTask(executor, timer, () -> guarded(listener));
    }

    private static void guarded(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException e) {
            log.warn("listener threw an exception", e);
        }
    }

    /** Returns a stage with the same result that completes on the callback thread. */
    <T> CompletionStage<T> on(CompletionStage<T> stage) {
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

    /** Stops accepting tasks. Queued tasks still run. */
    void close() {
        executor.shutdown();
    }
}
