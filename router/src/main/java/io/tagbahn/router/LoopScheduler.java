// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import io.netty.util.concurrent.EventExecutor;
import io.tagbahn.concurrent.Scheduler;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Runs tasks on a Netty event loop, and drops them once the loop has stopped. */
public final class LoopScheduler implements Scheduler {

    private final EventExecutor loop;

    public LoopScheduler(EventExecutor loop) {
        this.loop = loop;
    }

    @Override
    public Scheduled after(Duration delay, Runnable task) {
        try {
            var scheduled = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> scheduled.cancel(false);
        } catch (RejectedExecutionException e) {
            return () -> {};
        }
    }
}
