// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import io.tagbahn.bench.harness.LoopOutcome;
import io.tagbahn.bench.harness.OpenLoop;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/** Sends calls at a fixed rate and records the time until each succeeds or fails. */
final class CallLoad {

    private CallLoad() {}

    /**
     * The result of a run.
     *
     * @param latencyNanos latencies of all calls, including failures, because callers wait for those too
     */
    record Outcome(long requests, long errors, Histogram latencyNanos) {

        Outcome plus(Outcome other) {
            Histogram both = latencyNanos.copy();
            both.add(other.latencyNanos);
            return new Outcome(requests + other.requests, errors + other.errors, both);
        }

        double errorShare() {
            return requests == 0 ? 0 : (double) errors / requests;
        }

        double millis(double percentile) {
            return latencyNanos.getValueAtPercentile(percentile) / 1e6;
        }

        double meanMillis() {
            return latencyNanos.getMean() / 1e6;
        }
    }

    static Outcome offer(double perSecond, Duration duration, Supplier<? extends CompletionStage<?>> call)
            throws InterruptedException {
        LongAdder errors = new LongAdder();
        LoopOutcome outcome = new OpenLoop(
                        perSecond,
                        System::nanoTime,
                        () -> call.get().handle((value, error) -> {
                            if (error != null) {
                                errors.increment();
                            }
                            return true;
                        }))
                .run(duration);
        return new Outcome(outcome.calls(), errors.sum(), outcome.latencyNanos());
    }
}
