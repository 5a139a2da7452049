// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.bench.harness.Progress;
import java.time.Duration;
import java.util.function.DoubleConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;

/** Warms up for a given time, and then measures for as long. */
public record FixedSchedule(LongSupplier nanos, Duration duration) implements RoundSchedule {

    @Override
    public WarmUp warmUp(Runnable round, Progress progress) {
        repeat(round, 1, share -> progress.at(share / 2, "warming up"));
        return WarmUp.COMPLETE;
    }

    @Override
    public void measure(Runnable round, Supplier<DoubleStream> ratios, Progress progress) {
        repeat(round, ROUNDS_MIN, share -> progress.at((1 + share) / 2, "measuring"));
    }

    private void repeat(Runnable round, int roundsMin, DoubleConsumer progress) {
        long startNanos = nanos.getAsLong();
        double share = 0;
        for (int rounds = 1; share < 1; rounds++) {
            progress.accept(share);
            round.run();
            double elapsedNanos = nanos.getAsLong() - startNanos;
            share = Math.min((double) rounds / roundsMin, elapsedNanos / duration.toNanos());
        }
    }
}
