// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.concurrent.Scheduler;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Coalesces requests to run a task. The task is queued at most once, and is resubmitted shortly afterwards if the
 * executor rejects it. Requests are thus never lost and never pile up.
 */
final class CoalescingTask {

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final ExecutorService thread;
    private final Scheduler timer;
    private final Runnable task;
    private final AtomicBoolean waiting = new AtomicBoolean();
    private volatile boolean ended;

    CoalescingTask(ExecutorService thread, Scheduler timer, Runnable task) {
        this.thread = thread;
        this.timer = timer;
        this.task = task;
    }

    /** Ensures that the task runs once after this call. */
    void request() {
        if (waiting.compareAndSet(false, true)) {
            offer();
        }
    }

    private void offer() {
        if (ended) {
            return;
        }
        try {
            thread.execute(() -> {
                waiting.set(false);
                if (!ended) {
                    task.run();
                }
            });
        } catch (RejectedExecutionException e) {
            ended |= thread.isShutdown();
            offerAgain();
        }
    }

    private void offerAgain() {
        try {
            timer.after(RETRY_DELAY, this::offer);
        } catch (RejectedExecutionException e) {
            ended = true; // the client is closed
        }
    }

    /** Prevents further runs. */
    void end() {
        ended = true;
    }
}
