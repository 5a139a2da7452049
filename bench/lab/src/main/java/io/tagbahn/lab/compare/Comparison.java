// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.compare;

import io.tagbahn.lab.compare.Difference.Verdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Compares the timings of two commits. Each sample is the median of one fork: iterations within a fork are correlated,
 * because they share JIT decisions and memory layout.
 *
 * <p>A benchmark has changed if the {@linkplain RankSum rank-sum test} is significant at a family-wise level of 1%
 * (Holm correction) and the medians differ by a minimum fraction. The ratio's confidence interval, from 10,000
 * bootstrap resamples of the forks, is informational only.
 */
public final class Comparison {

    static final double SIGNIFICANCE = 0.01;
    private static final int RESAMPLES = 10_000;

    private Comparison() {}

    /**
     * The samples of one benchmark.
     *
     * @param first one per fork of the first commit
     * @param second one per fork of the second commit
     */
    public record Times(String benchmark, String unit, List<Double> first, List<Double> second) {

        public Times {
            first = List.copyOf(first);
            second = List.copyOf(second);
        }
    }

    /** @param leastShare the minimum relative difference of the medians, such as 0.02 */
    public static List<Difference> of(List<Times> all, double leastShare, RandomGenerator random) {
        double[] probabilities = all.stream()
                .mapToDouble(times -> RankSum.twoSided(array(times.first()), array(times.second())))
                .toArray();
        double[] corrected = holm(probabilities);
        List<Difference> differences = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            differences.add(difference(all.get(i), corrected[i], leastShare, random));
        }
        return differences;
    }

    /** The smallest p-value possible with this many forks per commit. With too few, no change is significant. */
    public static double leastProbability(int forks) {
        double[] low = new double[forks];
        double[] high = new double[forks];
        Arrays.setAll(low, i -> i);
        Arrays.setAll(high, i -> forks + i);
        return RankSum.twoSided(low, high);
    }

    /** Whether this many forks per commit can detect a change in a single one of the benchmarks. */
    public static boolean isEnough(int forks, int benchmarks) {
        return leastProbability(forks) * benchmarks <= SIGNIFICANCE;
    }

    /** Applies the Holm correction: multiplies the i-th smallest p-value by n - i and keeps the sequence monotonic. */
    static double[] holm(double[] probabilities) {
        Integer[] order = new Integer[probabilities.length];
        Arrays.setAll(order, i -> i);
        Arrays.sort(order, Comparator.comparingDouble(i -> probabilities[i]));
        double[] corrected = new double[probabilities.length];
        double before = 0;
        for (int i = 0; i < order.length; i++) {
            before = Math.max(before, Math.min(1, probabilities[order[i]] * (order.length - i)));
            corrected[order[i]] = before;
        }
        return corrected;
    }

    private static Difference difference(Times times, double probability, double leastShare, RandomGenerator random) {
        double[] firstTimes = array(times.first());
        double[] secondTimes = array(times.second());
        double first = median(firstTimes);
        double second = median(secondTimes);
        double ratio = second / first;
        double[] ratios = new double[RESAMPLES];
        Arrays.setAll(ratios, i -> median(resampled(secondTimes, random)) / median(resampled(firstTimes, random)));
        Arrays.sort(ratios);
        boolean changed = probability <= SIGNIFICANCE && (ratio >= 1 + leastShare || ratio <= 1 / (1 + leastShare));
        Verdict otherwise = ratio > 1 ? Verdict.SLOWER : Verdict.FASTER;
        return new Difference(
                times.benchmark(),
                times.unit(),
                first,
                second,
                ratio,
                ratios[(int) (RESAMPLES * 0.025)],
                ratios[(int) (RESAMPLES * 0.975)],
                probability,
                changed ? otherwise : Verdict.SAME);
    }

    private static double[] array(List<Double> values) {
        return values.stream().mapToDouble(Double::doubleValue).toArray();
    }

    private static double[] resampled(double[] values, RandomGenerator random) {
        double[] drawn = new double[values.length];
        Arrays.setAll(drawn, i -> values[random.nextInt(values.length)]);
        return drawn;
    }

    static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
