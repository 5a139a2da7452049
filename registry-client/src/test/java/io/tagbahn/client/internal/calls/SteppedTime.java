// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.concurrent.Scheduler;
import java.time.Duration;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** A manually advanced clock and scheduler. Tasks run in time order. */
final class SteppedTime implements Scheduler, LongSupplier {

    private final TreeSet<Task> tasks =
            new TreeSet<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::number));
    private long nowNanos;
    private long number;

    private record Task(long dueNanos, long number, Runnable work) {}

    SteppedTime(long startNanos) {
        this.nowNanos = startNanos;
    }

    @Override
    public long getAsLong() {
        return nowNanos;
    }

    @Override
    public void execute(Runnable task) {
        after(Duration.ZERO, task);
    }

    @Override
    public Scheduled after(Duration delay, Runnable work) {
        Task task = new Task(nowNanos + delay.toNanos(), number++, work);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    /** Advances time without running a task, as in a pause of the process. */
    void freeze(Duration duration) {
        nowNanos += duration.toNanos();
    }

    /** Advances time. */
    void pass(Duration duration) {
        long endNanos = nowNanos + duration.toNanos();
        while (!tasks.isEmpty() && tasks.first().dueNanos() <= endNanos) {
            Task next = tasks.first();
            tasks.remove(next);
            nowNanos = Math.max(nowNanos, next.dueNanos());
            next.work().run();
        }
        nowNanos = endNanos;
    }
}
