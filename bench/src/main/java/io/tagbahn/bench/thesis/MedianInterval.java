// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.bench.paired.Spread;
import java.util.Arrays;
import java.util.stream.DoubleStream;

/** A median and its 95% confidence interval, which spans the square root of the number of samples in ranks on each side. */
record MedianInterval(double median, double low, double high) {

    /** Summarizes at least one sample. */
    static MedianInterval of(DoubleStream samples) {
        double[] sorted = samples.sorted().toArray();
        int outside = Math.max(0, (int) (sorted.length / 2.0 - Math.sqrt(sorted.length)));
        return new MedianInterval(
                Spread.of(Arrays.stream(sorted)).median(), sorted[outside], sorted[sorted.length - 1 - outside]);
    }

    /** Returns true if neither end differs from the median by more than this share of it. */
    boolean isWithin(double share) {
        return low >= median * (1 - share) && high <= median * (1 + share);
    }
}
