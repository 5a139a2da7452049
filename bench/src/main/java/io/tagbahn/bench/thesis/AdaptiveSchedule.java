// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.bench.harness.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;

/**
 * Warms up until JIT compilation has settled, and then measures until the median's confidence interval is narrow. Both phases have a
 * deadline.
 *
 * @param startNanos when the nodes were launched; the deadlines count from here
 * @param compiled the compilers' work so far, in any unit
 */
public record AdaptiveSchedule(LongSupplier nanos, long startNanos, LongSupplier compiled) implements RoundSchedule {

    private static final Duration WARM_UP_DEADLINE = Duration.ofSeconds(110);

    /** The rest of three minutes is left for the launcher, which creates a class archive before its first run. */
    private static final Duration DEADLINE = Duration.ofSeconds(145);

    /** Compilers never stop entirely. They have settled once a window holds less than this share of all their work. */
    private static final double RECENT_WORK_MAX = 0.03;

    private static final Duration WINDOW = Duration.ofSeconds(10);

    /** Keeps a pause of the machine from filling a window. */
    private static final int WINDOW_ROUNDS_MIN = 10;

    /** Consecutive rounds share the machine's momentary speed, so the interval of a shorter measurement is too optimistic. */
    private static final Duration MEASUREMENT_MIN = Duration.ofSeconds(30);

    private static final double ERROR_TARGET = 0.05;

    private record Reading(Duration elapsed, long compiled) {}

    @Override
    public WarmUp warmUp(Runnable round, Progress progress) {
        List<Reading> readings = new ArrayList<>();
        Duration roundStart;
        do {
            roundStart = elapsed();
            progress.at(share(), "warming up");
            round.run();
            readings.add(new Reading(elapsed(), compiled.getAsLong()));
            if (hasSettled(readings)) {
                return WarmUp.COMPLETE;
            }
        } while (anotherRoundFits(roundStart, WARM_UP_DEADLINE));
        return WarmUp.TIMED_OUT;
    }

    private static boolean hasSettled(List<Reading> readings) {
        Reading last = readings.get(readings.size() - 1);
        Duration windowStart = last.elapsed().minus(WINDOW);
        for (int i = readings.size() - 1 - WINDOW_ROUNDS_MIN; i >= 0; i--) {
            if (readings.get(i).elapsed().compareTo(windowStart) <= 0) {
                return last.compiled() - readings.get(i).compiled() < RECENT_WORK_MAX * last.compiled();
            }
        }
        return false;
    }

    @Override
    public void measure(Runnable round, Supplier<DoubleStream> ratios, Progress progress) {
        Duration earliestEnd = elapsed().plus(MEASUREMENT_MIN);
        int rounds = 0;
        Duration roundStart;
        boolean isPrecise;
        do {
            roundStart = elapsed();
            progress.at(share(), "measuring");
            round.run();
            rounds++;
            isPrecise = elapsed().compareTo(earliestEnd) >= 0
                    && MedianInterval.of(ratios.get()).isWithin(ERROR_TARGET);
        } while (rounds < ROUNDS_MIN || (!isPrecise && anotherRoundFits(roundStart, DEADLINE)));
    }

    private boolean anotherRoundFits(Duration lastRoundStart, Duration deadline) {
        Duration now = elapsed();
        return now.plus(now.minus(lastRoundStart)).compareTo(deadline) <= 0;
    }

    /** Stays below 1, because the minimum of rounds may outlast the deadline. */
    private double share() {
        return Math.min(0.99, (double) elapsed().toNanos() / DEADLINE.toNanos());
    }

    private Duration elapsed() {
        return Duration.ofNanos(nanos.getAsLong() - startNanos);
    }
}
