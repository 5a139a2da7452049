// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.paired;

import java.util.stream.DoubleStream;

/** The median and range of some values. All three are NaN if there is no finite value. */
public record Spread(double median, double min, double max) {

    public static Spread of(DoubleStream values) {
        double[] sorted = values.filter(Double::isFinite).sorted().toArray();
        int count = sorted.length;
        return count == 0
                ? new Spread(Double.NaN, Double.NaN, Double.NaN)
                : new Spread((sorted[(count - 1) / 2] + sorted[count / 2]) / 2, sorted[0], sorted[count - 1]);
    }
}
