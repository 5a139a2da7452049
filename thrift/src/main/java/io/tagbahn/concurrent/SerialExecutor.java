// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks in order, one at a time, on the threads of another executor. A task that throws is logged and does not affect
 * the next one. Thread-safe.
 */
public final class SerialExecutor implements Executor {

    /** If this many tasks wait, further tasks are rejected. */
    public static final int WAITING_MAX = 10_000;

    private static final Logger log = LoggerFactory.getLogger(SerialExecutor.class);

    private final Executor threads;

    @GuardedBy("this")
    private final Queue<Runnable> waiting = new ArrayDeque<>(1);

    @GuardedBy("this")
    private boolean running;

    public SerialExecutor(Executor threads) {
        this.threads = threads;
    }

    /** @throws RejectedExecutionException if {@link #WAITING_MAX} tasks are waiting, or the other executor is full */
    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            if (waiting.size() >= WAITING_MAX) {
                throw new RejectedExecutionException(WAITING_MAX + " tasks are waiting");
            }
            waiting.add(task);
            if (running) {
                return;
            }
            running = true;
        }
        try {
            threads.execute(this::runAll);
        } catch (RejectedExecutionException e) {
            synchronized (this) {
                waiting.remove(task);
                running = false;
            }
            throw e;
        }
    }

    private void runAll() {
        for (Runnable task = next(); task != null; task = next()) {
            try {
                task.run();
            } catch (Throwable e) {
                log.warn("a callback threw an exception", e);
            }
            Thread.interrupted(); // as in a thread pool, an interrupt is meant for one task
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable task = waiting.poll();
        running = task != null;
        return task;
    }
}
