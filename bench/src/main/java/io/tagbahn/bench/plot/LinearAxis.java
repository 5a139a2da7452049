// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.plot;

import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** A linear axis from zero, with up to five steps of a round size. */
final class LinearAxis implements Axis {

    private static final int STEPS_MAX = 5;

    private final int top;
    private final int bottom;
    private final double step;
    private final int steps;

    LinearAxis(int top, int bottom, DoubleStream values) {
        this.top = top;
        this.bottom = bottom;
        double highest = values.filter(value -> value > 0).max().orElse(1);
        double power = Math.pow(10, Math.floor(Math.log10(highest / STEPS_MAX)));
        this.step = DoubleStream.of(power, 2 * power, 5 * power)
                .filter(size -> size * STEPS_MAX >= highest)
                .findFirst()
                .orElse(10 * power);
        this.steps = (int) Math.ceil(highest / step);
    }

    @Override
    public double y(double value) {
        return bottom - (bottom - top) * value / (step * steps);
    }

    /** Returns the value at each step, from zero. */
    double[] ticks() {
        return IntStream.rangeClosed(0, steps)
                .mapToDouble(index -> index * step)
                .toArray();
    }

    @Override
    public void draw(Svg svg, double left, double right, String unit) {
        for (double tick : ticks()) {
            double y = y(tick);
            svg.line(left, y, right, y, "#dddddd");
            svg.text(left - 6, y + 4, "end", Figure.of(tick) + " " + unit);
        }
    }
}
