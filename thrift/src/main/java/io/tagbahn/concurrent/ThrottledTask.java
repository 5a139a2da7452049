// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/** Runs a task after every request, as soon as a {@link Throttle} allows. Requests that wait share a run. Thread-safe. */
public final class ThrottledTask {

    private final Scheduler scheduler;
    private final LongSupplier ticker;
    private final Duration interval;
    private final Runnable task;
    /** Used only by the thread that sets {@link #scheduled} and then by the run that clears it. */
    private final Throttle throttle = new Throttle();

    private final AtomicBoolean scheduled = new AtomicBoolean();

    public ThrottledTask(Scheduler scheduler, LongSupplier ticker, Duration interval, Runnable task) {
        this.scheduler = scheduler;
        this.ticker = ticker;
        this.interval = interval;
        this.task = task;
    }

    public void request() {
        if (scheduled.compareAndSet(false, true)) {
            scheduler.after(Duration.ofNanos(throttle.delayNanos(ticker.getAsLong())), this::run);
        }
    }

    private void run() {
        throttle.record(ticker.getAsLong(), interval.toNanos());
        scheduled.set(false);
        task.run();
    }
}
