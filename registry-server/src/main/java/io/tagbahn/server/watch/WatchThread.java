// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.NotReady;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread of a {@link WatchHub}: a scheduler that isolates task failures and accepts no submissions after it is
 * closed.
 */
final class WatchThread {

    private static final Duration NOW = Duration.ZERO;
    private static final Logger log = LoggerFactory.getLogger(WatchThread.class);

    private final Scheduler timer;
    /** The lock ensures that the final task is queued after all others. */
    @GuardedBy("this")
    private boolean closed;

    WatchThread(Scheduler timer) {
        this.timer = timer;
    }

    /** Runs a task in submission order. If the thread is closed, fails {@code waiting} instead. */
    void submit(CompletableFuture<?> waiting, Runnable task) {
        if (!submit(task)) {
            waiting.completeExceptionally(stopping());
        }
    }

    /** Runs a task that nothing waits for. Drops it, and returns false, if the thread is closed. */
    synchronized boolean submit(Runnable task) {
        if (!closed) {
            soon(NOW, task);
        }
        return !closed;
    }

    /** Runs a task if a poll fails, which its caller may bring about on any thread. */
    void onFailure(CompletionStage<?> poll, Runnable task) {
        poll.whenComplete((result, error) -> {
            if (error != null) {
                submit(task);
            }
        });
    }

    /** Schedules a task that cannot be cancelled. */
    void soon(Duration delay, Runnable task) {
        timer.after(delay, () -> safely(task));
    }

    Scheduler.Scheduled later(Duration delay, Runnable task) {
        return timer.after(delay, () -> safely(task));
    }

    private static void safely(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            log.error("watch task failed", e);
        }
    }

    /** Stops accepting tasks, and runs a final task. */
    void close(Runnable last, Duration most) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        synchronized (this) {
            if (closed) {
                return;
            }
            submit(done, () -> {
                try {
                    last.run();
                } finally {
                    done.complete(true);
                }
            });
            closed = true;
        }
        try {
            done.get(most.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            log.warn("some watchers were not notified of the shutdown within {} ms", most.toMillis());
        }
    }

    static NotReady stopping() {
        return new NotReady("node is shutting down", Optional.empty());
    }
}
