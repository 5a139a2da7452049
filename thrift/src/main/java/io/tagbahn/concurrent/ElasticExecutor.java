// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs tasks that may block. It uses one thread while tasks are short, and adds threads as the oldest waiting task ages.
 * A cached thread pool would instead start hundreds of threads for a burst of short tasks. It adds none if its threads
 * merely lack CPU time. Idle threads exit. Thread-safe.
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

    /** If this many threads are idle or computing while tasks wait, the processors are the bottleneck. */
    private static final int UNBLOCKED_MAX = 8;

    /** The pause after a check that has found the threads computing. Reading their stacks briefly stops the JVM. */
    private static final long CHECK_MILLIS_WHILE_COMPUTING = 200;

    private final class Queued implements Runnable {
        private final Runnable task;
        private final long sinceNanos = System.nanoTime();

        Queued(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            busy.add(Thread.currentThread());
            try {
                task.run();
            } finally {
                busy.remove(Thread.currentThread());
            }
        }
    }

    /** Runs nothing but the checks, so no task can delay them. */
    private final ScheduledThreadPoolExecutor monitor = monitor();

    /** The threads that are running a task. */
    private final Set<Thread> busy = ConcurrentHashMap.newKeySet();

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
        monitor.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        monitor.allowCoreThreadTimeOut(true);
        return monitor;
    }

    /** @throws RejectedExecutionException if {@link #WAITING_MAX} tasks are waiting */
    @Override
    public void execute(Runnable task) {
        pool.execute(new Queued(task));
        monitorQueue(CHECK_MILLIS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a check has no result
    private void monitorQueue(long delayMillis) {
        if (!monitored.get() && !pool.getQueue().isEmpty() && monitored.compareAndSet(false, true)) {
            long completed = pool.getCompletedTaskCount();
            monitor.schedule(() -> check(completed), delayMillis, TimeUnit.MILLISECONDS);
        }
    }

    /** Doubles the threads if the oldest task has waited too long for their number, or if they hardly finish any task. */
    private void check(long completedBefore) {
        long nextMillis = CHECK_MILLIS;
        try {
            int threads = pool.getPoolSize();
            int waiting = pool.getQueue().size();
            boolean isOverdue = pool.getQueue().peek() instanceof Queued oldest
                    && System.nanoTime() - oldest.sinceNanos > 2L * threads * WAIT_PER_THREAD_NANOS;
            boolean isBlocked = pool.getCompletedTaskCount() - completedBefore < 2L * threads;
            boolean lacksThreads = waiting > 0 && (isOverdue || isBlocked) && threads - busy.size() < UNBLOCKED_MAX;
            if (!lacksThreads || threads == THREADS_MAX) {
                return;
            }
            if (threads >= UNBLOCKED_MAX && areThreadsComputing()) {
                nextMillis = CHECK_MILLIS_WHILE_COMPUTING;
            } else {
                // Raising the core size starts the threads. Lowering it again keeps new tasks from starting more.
                pool.setCorePoolSize(Math.min(THREADS_MAX, threads + Math.min(threads, waiting)));
                pool.setCorePoolSize(1);
            }
        } finally {
            monitored.set(false);
            monitorQueue(nextMillis);
        }
    }

    /** Examines only a sample, because there may be hundreds of threads. */
    private boolean areThreadsComputing() {
        return busy.stream()
                        .limit(2L * UNBLOCKED_MAX)
                        .filter(ElasticExecutor::isComputing)
                        .count()
                >= UNBLOCKED_MAX;
    }

    /** A thread that waits for a socket or a file is runnable too, but it is in a native method. */
    private static boolean isComputing(Thread thread) {
        if (thread.getState() != Thread.State.RUNNABLE) {
            return false;
        }
        StackTraceElement[] stack = thread.getStackTrace();
        return stack.length > 0 && !stack[0].isNativeMethod();
    }

    /** Makes threads exit as soon as they are idle. Later tasks still run, so that work in flight can end. */
    public void release() {
        pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        monitor.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
}
