// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.concurrent.Scheduler;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** A client's timer, its ticker, and the random source for jitter. */
public record Timing(Scheduler timer, LongSupplier nanos, RandomGenerator random) {

    public long nowNanos() {
        return nanos.getAsLong();
    }

    /** Schedules a task, and returns false if the client is closed. */
    boolean after(Duration delay, Runnable task) {
        try {
            timer.after(delay, task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Runs a task on the timer thread. Returns false if the client is closed and the task will not run. */
    public boolean post(Runnable task) {
        try {
            timer.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Schedules a task that ends a wait. If the client is closed, it runs at once. */
    void endWaitAfter(Duration delay, Runnable task) {
        if (!after(delay, task)) {
            task.run();
        }
    }
}
