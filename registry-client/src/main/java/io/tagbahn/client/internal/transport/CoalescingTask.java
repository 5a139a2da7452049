// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.concurrent.Scheduler;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Coalesces requests to run a task. The task is queued at most once, and is resubmitted shortly afterwards if the
 * executor rejects it. Requests are thus never lost and never pile up. Runs never overlap.
 */
public final class CoalescingTask {

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final Executor executor;
    private final Scheduler timer;
    private final Runnable task;
    /** Requests that no finished run has served. The task is queued or running while there are any. */
    private final AtomicLong requests = new AtomicLong();

    private volatile boolean ended;

    public CoalescingTask(Executor executor, Scheduler timer, Runnable task) {
        this.executor = executor;
        this.timer = timer;
        this.task = task;
    }

    /** Ensures that the task runs once after this call. */
    public void request() {
        if (requests.getAndIncrement() == 0) {
            offer();
        }
    }

    private void offer() {
        if (ended) {
            return;
        }
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException e) {
            if (executor instanceof ExecutorService service && service.isShutdown()) {
                ended = true;
            }
            offerAgain();
        }
    }

    private void run() {
        long served = requests.get();
        try {
            if (!ended) {
                task.run();
            }
        } finally {
            if (requests.addAndGet(-served) > 0) {
                offer();
            }
        }
    }

    private void offerAgain() {
        try {
            timer.after(RETRY_DELAY, this::offer);
        } catch (RejectedExecutionException e) {
            ended = true; // the client is closed
        }
    }

    /** Returns whether the task is queued or running. */
    public boolean isPending() {
        return requests.get() > 0 && !ended;
    }

    /** Prevents further runs. */
    public void end() {
        ended = true;
    }
}
