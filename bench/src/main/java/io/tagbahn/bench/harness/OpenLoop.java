// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Open-loop load: sends calls at a fixed rate, regardless of responses. Latency is measured from the time a call was
 * due, which avoids coordinated omission.
 */
public final class OpenLoop {

    /** Minimum sleep of the pacing thread. Shorter sleeps cost CPU without improving precision. */
    private static final long SLEEP_NANOS_MIN = 50_000;

    /** Limits a catch-up batch, so that the sender can read responses in between. */
    private static final int CALLS_AT_ONCE_MAX = 1_024;

    /**
     * Above this rate, calls are batched per tick and the wait counts as latency. One packet per call costs so much CPU
     * that a small machine would measure its run queue.
     */
    private static final double ONE_BY_ONE_PER_SECOND_MAX = 20_000;

    private static final long TICK_NANOS = 1_000_000;

    private final double ratePerSecond;
    private final LongSupplier nanoTicker;
    private final Supplier<? extends CompletionStage<?>> call;

    /** @param call sends the next call; invoked by one thread at a time */
    public OpenLoop(double ratePerSecond, LongSupplier nanoTicker, Supplier<? extends CompletionStage<?>> call) {
        if (!(ratePerSecond > 0)) {
            throw new IllegalArgumentException("ratePerSecond must be positive, got " + ratePerSecond);
        }
        this.ratePerSecond = ratePerSecond;
        this.nanoTicker = nanoTicker;
        this.call = call;
    }

    /** Runs for the given duration and waits for the last response. */
    public LoopOutcome run(Duration duration) throws InterruptedException {
        return run(duration, Runnable::run);
    }

    /**
     * Like {@link #run(Duration)}, but sends each batch of due calls on an executor. On the connections' event loop, a
     * batch becomes one write per connection; a separate thread would wake the loop for every call and compete with it
     * for CPU.
     */
    public LoopOutcome run(Duration duration, Executor sender) throws InterruptedException {
        Run run = new Run(Math.max(1, Math.toIntExact((long) (ratePerSecond * duration.toNanos() / 1e9))));
        while (run.made < run.total) {
            long dueNanos = run.dueNanos();
            boolean ticks = ratePerSecond > ONE_BY_ONE_PER_SECOND_MAX;
            awaitTime(ticks ? dueNanos + Math.floorMod(-dueNanos, TICK_NANOS) : dueNanos);
            CompletableFuture.runAsync(run::makeDue, sender).join();
        }
        return run.outcome();
    }

    private void awaitTime(long dueNanos) {
        for (long left = dueNanos - nanoTicker.getAsLong(); left > 0; left = dueNanos - nanoTicker.getAsLong()) {
            LockSupport.parkNanos(Math.max(left, SLEEP_NANOS_MIN));
        }
    }

    private final class Run {
        private final Recorder latencyNanos = new Recorder(LoopOutcome.LATENCY_NANOS_MAX, 3);
        private final LongAdder failures = new LongAdder();
        private final long startNanos = nanoTicker.getAsLong();
        private final int total;
        private final CountDownLatch open;
        private int made;

        Run(int total) {
            this.total = total;
            this.open = new CountDownLatch(total);
        }

        long dueNanos() {
            return startNanos + (long) (made * 1e9 / ratePerSecond);
        }

        void makeDue() {
            long nowNanos = nanoTicker.getAsLong();
            for (int i = 0; i < CALLS_AT_ONCE_MAX && made < total && dueNanos() - nowNanos <= 0; i++) {
                long dueNanos = dueNanos();
                made++;
                call.get().whenComplete((result, failure) -> ended(dueNanos, failure == null));
            }
        }

        private void ended(long dueNanos, boolean good) {
            if (good) {
                long nanos = nanoTicker.getAsLong() - dueNanos;
                latencyNanos.recordValue(Math.min(Math.max(nanos, 0), LoopOutcome.LATENCY_NANOS_MAX));
            } else {
                failures.increment();
            }
            open.countDown();
        }

        LoopOutcome outcome() throws InterruptedException {
            open.await();
            double seconds = (nanoTicker.getAsLong() - startNanos) / 1e9;
            Histogram all = latencyNanos.getIntervalHistogram();
            return new LoopOutcome(all.getTotalCount(), failures.sum(), all.getTotalCount() / seconds, all);
        }
    }
}
