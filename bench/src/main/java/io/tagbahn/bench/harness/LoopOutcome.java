// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * The result of a load run.
 *
 * @param failures calls that completed exceptionally; not included in {@code calls}
 * @param latencyNanos latencies of the successful calls
 */
public record LoopOutcome(long calls, long failures, double callsPerSecond, Histogram latencyNanos) {

    /** Longer latencies are recorded as this value. */
    public static final long LATENCY_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** A one-line, human-readable summary. */
    public String summary() {
        return String.format(
                "%,.0f calls/s, %d failures, p50 %.0f µs, p99 %.0f µs, p99.9 %.0f µs",
                callsPerSecond,
                failures,
                latencyNanos.getValueAtPercentile(50) / 1e3,
                latencyNanos.getValueAtPercentile(99) / 1e3,
                latencyNanos.getValueAtPercentile(99.9) / 1e3);
    }
}
