// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs tasks that may block. It uses one thread while tasks are short, and adds threads as the oldest waiting task ages.
 * A cached thread pool would instead start hundreds of threads for a burst of short tasks. Idle threads exit. Thread-safe.
 */
public final class ElasticExecutor implements Executor {

    /** If this many tasks block, further tasks wait. */
    public static final int THREADS_MAX = 1_000;

    /** If this many tasks wait, further tasks are rejected. */
    public static final int WAITING_MAX = 100_000;

    private static final long CHECK_MILLIS = 10;
    private static final long IDLE_SECONDS = 10;

    /** The oldest task's wait justifies one thread for each such interval. A burst of short tasks ends before many start. */
    private static final long WAIT_PER_THREAD_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

    private record Queued(Runnable task, long sinceNanos) implements Runnable {
        @Override
        public void run() {
            task.run();
        }
    }

    /** Runs nothing but the checks, so no task can delay them. */
    private final ScheduledThreadPoolExecutor monitor = monitor();

    private final ThreadPoolExecutor pool;
    private final AtomicBoolean monitored = new AtomicBoolean();

    /** Creates an executor whose daemon threads have the given name. The first one starts with the first task. */
    public ElasticExecutor(String name) {
        pool = new ThreadPoolExecutor(
                1,
                THREADS_MAX,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(WAITING_MAX),
                Threads.daemon(name));
        pool.allowCoreThreadTimeOut(true);
    }

    private static ScheduledThreadPoolExecutor monitor() {
        ScheduledThreadPoolExecutor monitor = new ScheduledThreadPoolExecutor(1, Threads.daemon("tagbahn-monitor"));
        monitor.setKeepAliveTime(1, TimeUnit.SECONDS);
        monitor.allowCoreThreadTimeOut(true);
        return monitor;
    }

    /** @throws RejectedExecutionException if {@link #WAITING_MAX} tasks are waiting */
    @Override
    public void execute(Runnable task) {
        pool.execute(new Queued(task, System.nanoTime()));
        monitorQueue();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a check has no result
    private void monitorQueue() {
        if (!monitored.get() && !pool.getQueue().isEmpty() && monitored.compareAndSet(false, true)) {
            long completed = pool.getCompletedTaskCount();
            monitor.schedule(() -> check(completed), CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Doubles the threads if the oldest task has waited too long for their number, or if they hardly finish any task. */
    private void check(long completedBefore) {
        try {
            int threads = pool.getPoolSize();
            int waiting = pool.getQueue().size();
            boolean isOverdue = pool.getQueue().peek() instanceof Queued oldest
                    && System.nanoTime() - oldest.sinceNanos() > 2L * threads * WAIT_PER_THREAD_NANOS;
            boolean isBlocked = pool.getCompletedTaskCount() - completedBefore < 2L * threads;
            if (waiting > 0 && (isOverdue || isBlocked)) {
                // Raising the core size starts the threads. Lowering it again keeps new tasks from starting more.
                pool.setCorePoolSize(Math.min(THREADS_MAX, threads + Math.min(threads, waiting)));
                pool.setCorePoolSize(1);
            }
        } finally {
            monitored.set(false);
            monitorQueue();
        }
    }

    /** Makes threads exit as soon as they are idle. Later tasks still run, so that work in flight can end. */
    public void release() {
        pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        monitor.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
}
