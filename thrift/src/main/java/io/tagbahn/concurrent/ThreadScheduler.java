// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@link Scheduler} with its own daemon thread. A task that throws is logged and does not affect others. Thread-safe. */
public final class ThreadScheduler implements Scheduler, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ThreadScheduler.class);

    /** What happens to tasks once the scheduler is closed. */
    public enum OnClose {
        /** Interrupts the running task, and silently drops pending and new tasks. */
        DISCARD,
        /** Drops tasks that are not yet due, and rejects new ones with {@link RejectedExecutionException}. */
        REJECT,
        /** Runs pending tasks at their time, and new ones at once on the caller's thread, so that work in flight ends. */
        DRAIN
    }

    private final String name;
    private final OnClose onClose;
    private final UnaryOperator<Runnable> decorator;
    private final ScheduledThreadPoolExecutor executor;
    private final Progress progress;

    /** Creates a scheduler whose thread has the given name and starts with the first task. */
    public ThreadScheduler(String name, OnClose onClose) {
        this(name, onClose, UnaryOperator.identity());
    }

    /**
     * Creates a scheduler that decorates its tasks.
     *
     * @param decorator applied to each task on the submitting thread, for example to propagate a trace span
     */
    public ThreadScheduler(String name, OnClose onClose, UnaryOperator<Runnable> decorator) {
        this.name = name;
        this.onClose = onClose;
        this.decorator = decorator;
        executor = new ScheduledThreadPoolExecutor(1, Threads.daemon(name));
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(onClose == OnClose.DRAIN);
        progress = Progress.ofExecutor(name, executor);
    }

    /** Returns the thread's progress, for a {@link Watchdog}. */
    public Progress progress() {
        return progress;
    }

    @Override
    public Scheduled after(Duration delay, Runnable task) {
        Runnable decorated = decorator.apply(task);
        try {
            Future<?> future = executor.schedule(() -> runSafely(decorated), delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> future.cancel(false);
        } catch (RejectedExecutionException e) {
            if (onClose == OnClose.REJECT) {
                throw e;
            }
            if (onClose == OnClose.DRAIN) {
                decorated.run();
            }
            return () -> {};
        }
    }

    /** Schedules a task that is dropped if the scheduler is closed, whatever its {@link OnClose} says about new tasks. */
    @SuppressWarnings("FutureReturnValueIgnored") // runSafely logs a failure
    void afterUnlessClosed(Duration delay, Runnable task) {
        try {
            executor.schedule(() -> runSafely(task), delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            log.trace("{} is closed", name, e);
        }
    }

    /** Logs a failure, which the executor would otherwise hide in a future that nobody reads. */
    private void runSafely(Runnable task) {
        progress.advance();
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            log.error("a task on {} failed", name, e);
        }
    }

    /** Closes the scheduler without waiting for its thread to end. */
    @Override
    public void close() {
        if (onClose == OnClose.DISCARD) {
            executor.shutdownNow();
        } else {
            executor.shutdown();
        }
    }
}
