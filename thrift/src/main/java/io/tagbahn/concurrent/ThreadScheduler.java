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

/** Runs scheduled tasks on one daemon thread. */
public final class ThreadScheduler implements Scheduler, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ThreadScheduler.class);

    private final ScheduledThreadPoolExecutor executor;
    private final UnaryOperator<Runnable> decorator;

    public ThreadScheduler(String name) {
        this(name, UnaryOperator.identity());
    }

    /** @param decorator wraps each task on the thread that schedules it, for example to propagate a trace span */
    public ThreadScheduler(String name, UnaryOperator<Runnable> decorator) {
        this.decorator = decorator;
        executor = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
        executor.setRemoveOnCancelPolicy(true);
    }

    @Override
    public Scheduled after(Duration delay, Runnable task) {
        try {
            Runnable decorated = decorator.apply(task);
            Future<?> scheduled = executor.schedule(() -> runSafely(decorated), delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> scheduled.cancel(false);
        } catch (RejectedExecutionException e) {
            return () -> {}; // closed: nothing is done any more
        }
    }

    /** A task that fails is reported and must not end the others. */
    private static void runSafely(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            log.error("a task of the timer failed", e);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
