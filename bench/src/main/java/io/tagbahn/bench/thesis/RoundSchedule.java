// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.bench.harness.Progress;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;

/** Decides how many rounds {@link RegisterBench} runs. Progress is reported as a share of both phases together. */
public sealed interface RoundSchedule permits FixedSchedule, AdaptiveSchedule {

    /** A measurement has at least this many rounds, however long they take. */
    int ROUNDS_MIN = 5;

    /** How a warm-up ended. */
    enum WarmUp {
        COMPLETE,
        TIMED_OUT
    }

    /** Runs the rounds of the warm-up, at least one. */
    WarmUp warmUp(Runnable round, Progress progress);

    /**
     * Runs the rounds of the measurement.
     *
     * @param ratios the ratios of the rounds measured so far
     */
    void measure(Runnable round, Supplier<DoubleStream> ratios, Progress progress);
}
