// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Scheduler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Measures how long this process was paused, for example by garbage collection or a CPU quota, from the delay of a regular tick. It ticks
 * only while attempts are in flight. Thread-safe.
 */
final class PauseDetector {

    private static final Duration TICK = Duration.ofMillis(50);

    private final Scheduler timer;
    private final LongSupplier nanos;
    private final BooleanSupplier isClosed;

    @GuardedBy("this")
    private int attempts;

    @GuardedBy("this")
    private boolean isTicking;

    @GuardedBy("this")
    private long dueNanos;

    @GuardedBy("this")
    private long totalNanos;

    /** @param isClosed whether the timer may be closed, in which case it runs new tasks at once */
    PauseDetector(Scheduler timer, LongSupplier nanos, BooleanSupplier isClosed) {
        this.timer = timer;
        this.nanos = nanos;
        this.isClosed = isClosed;
    }

    synchronized void attemptStarted() {
        attempts++;
        if (!isTicking) {
            tick();
        }
    }

    synchronized void attemptEnded() {
        attempts--;
    }

    private synchronized void tick() {
        totalNanos = pausedNanos();
        dueNanos = nanos.getAsLong() + TICK.toNanos();
        isTicking = attempts > 0 && !isClosed.getAsBoolean();
        if (isTicking) {
            timer.after(TICK, this::tick);
        }
    }

    /** Returns the sum of all pauses so far. A delay of less than a tick is ordinary scheduling. */
    synchronized long pausedNanos() {
        long delayNanos = isTicking ? nanos.getAsLong() - dueNanos : 0;
        return totalNanos + (delayNanos > TICK.toNanos() ? delayNanos : 0);
    }

    /** Runs a task after a delay in which pauses do not count. */
    Scheduler.Scheduled after(Scheduler scheduler, Duration delay, Runnable task) {
        long beforeNanos = pausedNanos();
        AtomicBoolean isCancelled = new AtomicBoolean();
        Scheduler.Scheduled first = scheduler.after(delay, () -> {
            long lostNanos = Math.min(delay.toNanos(), pausedNanos() - beforeNanos);
            if (lostNanos == 0) {
                task.run();
            } else {
                after(scheduler, Duration.ofNanos(lostNanos), () -> {
                    if (!isCancelled.get()) {
                        task.run();
                    }
                });
            }
        });
        return () -> {
            isCancelled.set(true);
            first.cancel();
        };
    }
}
