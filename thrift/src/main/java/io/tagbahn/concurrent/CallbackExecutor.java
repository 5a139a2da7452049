// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs application code, which may block, on a virtual thread for each task. Its threads end with their tasks, so it needs
 * no closing. Thread-safe.
 *
 * <p>The JVM does not preempt virtual threads, so code that computes or spins can occupy every carrier thread. If no task
 * has started for 100 ms, a platform thread therefore runs those that wait.
 */
public final class CallbackExecutor implements Executor {

    /** If this many tasks wait or run, further tasks are rejected. */
    static final int TASKS_MAX = 100_000;

    private static final int PLATFORM_THREADS_MAX = 16;

    private static final Duration STALL = Duration.ofMillis(100);

    private final String name;
    private final ThreadScheduler timer;
    private final ThreadFactory virtualThreads;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final Semaphore taskPermits = new Semaphore(TASKS_MAX);
    private final Semaphore platformThreadPermits = new Semaphore(PLATFORM_THREADS_MAX);
    private final AtomicLong tasksStarted = new AtomicLong();
    private final AtomicBoolean awaitsCarrier = new AtomicBoolean();
    private final AtomicBoolean watched = new AtomicBoolean();

    /**
     * Creates an executor whose threads have the given name.
     *
     * @param timer detects stalls until it is closed
     */
    public CallbackExecutor(String name, ThreadScheduler timer) {
        this.name = name;
        this.timer = timer;
        this.virtualThreads = Thread.ofVirtual().name(name).factory();
    }

    /** @throws RejectedExecutionException if too many tasks are waiting or running */
    @Override
    public void execute(Runnable task) {
        if (!taskPermits.tryAcquire()) {
            throw new RejectedExecutionException(TASKS_MAX + " tasks are waiting or running");
        }
        waiting.add(task);
        startVirtualThread();
        watchForStall();
    }

    /** Each thread starts the next one, so that threads do not pile up while no carrier is free. */
    private void startVirtualThread() {
        if (!waiting.isEmpty() && awaitsCarrier.compareAndSet(false, true)) {
            virtualThreads.newThread(this::runNext).start();
        }
    }

    private void runNext() {
        awaitsCarrier.set(false);
        Runnable task = waiting.poll();
        startVirtualThread();
        if (task != null) {
            run(task);
        }
    }

    private void run(Runnable task) {
        tasksStarted.incrementAndGet();
        try {
            task.run();
        } finally {
            taskPermits.release();
        }
    }

    private void watchForStall() {
        if (!waiting.isEmpty() && watched.compareAndSet(false, true)) {
            long startedBefore = tasksStarted.get();
            timer.afterUnlessClosed(STALL, () -> checkProgress(startedBefore));
        }
    }

    private void checkProgress(long startedBefore) {
        watched.set(false);
        watchForStall();
        if (tasksStarted.get() == startedBefore && !waiting.isEmpty() && platformThreadPermits.tryAcquire()) {
            Threads.daemon(name, this::runWaiting).start();
        }
    }

    private void runWaiting() {
        try {
            for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
                run(task);
                Thread.interrupted(); // an interrupt is meant for one task
            }
        } finally {
            platformThreadPermits.release();
        }
    }
}
