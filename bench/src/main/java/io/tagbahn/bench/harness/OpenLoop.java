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
 * A load at a given rate, whatever becomes of the calls. Latencies count from when a call was due, not from when it
 * could be sent: a server that pauses has the calls that came meanwhile in its figures.
 */
public final class OpenLoop {

    /** How long the pacing thread sleeps at least: shorter sleeps cost more than they are exact. */
    private static final long SLEEP_NANOS_MIN = 50_000;

    /** A load that has fallen behind lets its sender do other things in between, such as reading the answers. */
    private static final int CALLS_AT_ONCE_MAX = 1_024;

    /**
     * Above this rate calls are made once a tick, and their wait for it counts as latency. A packet for each takes so
     * much of both sides that on a small machine the queue for its processors would be what is measured.
     */
    private static final double ONE_BY_ONE_PER_SECOND_MAX = 20_000;

    private static final long TICK_NANOS = 1_000_000;

    private final double ratePerSecond;
    private final LongSupplier nanoTicker;
    private final Supplier<? extends CompletionStage<?>> call;

    /** @param call makes the next one; called by one thread at a time */
    public OpenLoop(double ratePerSecond, LongSupplier nanoTicker, Supplier<? extends CompletionStage<?>> call) {
        if (!(ratePerSecond > 0)) {
            throw new IllegalArgumentException("ratePerSecond " + ratePerSecond);
        }
        this.ratePerSecond = ratePerSecond;
        this.nanoTicker = nanoTicker;
        this.call = call;
    }

    /** Runs for a while, and until the last call has been answered. */
    public LoopOutcome run(Duration duration) throws InterruptedException {
        return run(duration, Runnable::run);
    }

    /**
     * The same, with the calls that are due made together by a sender. On the event loop of their connections they go
     * out in one write each, where a thread of its own would wake that loop call by call, and take its processor.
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
