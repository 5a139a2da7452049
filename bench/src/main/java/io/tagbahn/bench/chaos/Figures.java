// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import java.util.LinkedHashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Collects named values in report order. */
final class Figures {

    private static final double NANOS_PER_MILLI = 1e6;
    private static final long NANOS_PER_MICRO = 1_000;

    private final Map<String, Object> byName = new LinkedHashMap<>();

    Figures with(String name, long value) {
        byName.put(name, value);
        return this;
    }

    Figures with(String name, String value) {
        byName.put(name, value);
        return this;
    }

    Figures withMillis(String name, long nanos) {
        return with(name, Math.round(nanos / NANOS_PER_MILLI));
    }

    /** Adds the median, p99 and maximum in milliseconds, unless the histogram is empty. */
    Figures withTimes(String name, Histogram nanos) {
        if (nanos.getTotalCount() > 0) {
            withMillis(name + "P50Millis", nanos.getValueAtPercentile(50));
            withMillis(name + "P99Millis", nanos.getValueAtPercentile(99));
            withMillis(name + "MaxMillis", nanos.getMaxValue());
        }
        return this;
    }

    /** Adds the median and p99 in microseconds, unless the histogram is empty. */
    Figures withShortTimes(String name, Histogram nanos) {
        if (nanos.getTotalCount() > 0) {
            with(name + "P50Micros", nanos.getValueAtPercentile(50) / NANOS_PER_MICRO);
            with(name + "P99Micros", nanos.getValueAtPercentile(99) / NANOS_PER_MICRO);
        }
        return this;
    }

    Map<String, Object> asMap() {
        return byName;
    }
}
