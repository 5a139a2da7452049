// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.bench.plot.Figure;
import java.util.Arrays;

/**
 * Summary statistics of a set of timings.
 *
 * @param stdevMillis the sample standard deviation; 0 for a single timing
 */
public record Summary(
        int samples,
        double meanMillis,
        double medianMillis,
        double p95Millis,
        double stdevMillis,
        double minMillis,
        double maxMillis) {

    private static final double NANOS_PER_MILLI = 1e6;

    /** Summarizes at least one timing. */
    static Summary ofNanos(long[] nanos) {
        if (nanos.length == 0) {
            throw new IllegalArgumentException("no timings");
        }
        double[] millis = Arrays.stream(nanos)
                .sorted()
                .mapToDouble(each -> each / NANOS_PER_MILLI)
                .toArray();
        int count = millis.length;
        double mean = Arrays.stream(millis).average().orElseThrow();
        double squares =
                Arrays.stream(millis).map(each -> (each - mean) * (each - mean)).sum();
        return new Summary(
                count,
                mean,
                (millis[(count - 1) / 2] + millis[count / 2]) / 2,
                millis[(int) Math.ceil(0.95 * count) - 1],
                count == 1 ? 0 : Math.sqrt(squares / (count - 1)),
                millis[0],
                millis[count - 1]);
    }

    /** Formats the shortest and the longest timing. */
    String range() {
        return Figure.of(minMillis) + " to " + Figure.of(maxMillis);
    }
}
