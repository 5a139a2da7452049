// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.compare;

import java.util.Arrays;
import java.util.stream.DoubleStream;

/**
 * The exact two-sided Wilcoxon-Mann-Whitney test. It makes no assumption about the shape of the distribution and is
 * robust to outliers.
 */
final class RankSum {

    /** Maximum sample size. Up to 20 per side, all counts are exact as doubles. */
    static final int SAMPLE_MAX = 20;

    private RankSum() {}

    /** Returns the p-value; 1 if all values are equal. */
    static double twoSided(double[] first, double[] second) {
        if (first.length < 1 || second.length < 1 || first.length > SAMPLE_MAX || second.length > SAMPLE_MAX) {
            throw new IllegalArgumentException("sample sizes must be between 1 and " + SAMPLE_MAX + ", got "
                    + first.length + " and " + second.length);
        }
        double[] all = DoubleStream.concat(Arrays.stream(first), Arrays.stream(second))
                .sorted()
                .toArray();
        int[] doubledRanks =
                Arrays.stream(all).mapToInt(value -> doubledRank(all, value)).toArray();
        int observed =
                Arrays.stream(first).mapToInt(value -> doubledRank(all, value)).sum();
        double[] ways = waysToSum(doubledRanks, first.length);
        double mean = (double) first.length * (all.length + 1);
        double extreme = 0;
        double total = 0;
        for (int sum = 0; sum < ways.length; sum++) {
            total += ways[sum];
            if (Math.abs(sum - mean) >= Math.abs(observed - mean)) {
                extreme += ways[sum];
            }
        }
        return extreme / total;
    }

    /** Twice the rank, so that the mean rank of ties is an integer. */
    private static int doubledRank(double[] sorted, double value) {
        int below = 0;
        int equal = 0;
        for (double each : sorted) {
            if (each < value) {
                below++;
            } else if (each == value) {
                equal++;
            }
        }
        return 2 * below + equal + 1;
    }

    /** For each sum, the number of subsets of the given size with that rank sum. */
    private static double[] waysToSum(int[] ranks, int chosen) {
        int largest = Arrays.stream(ranks).sum();
        double[][] ways = new double[chosen + 1][largest + 1];
        ways[0][0] = 1;
        for (int rank : ranks) {
            for (int count = chosen; count >= 1; count--) {
                for (int sum = largest; sum >= rank; sum--) {
                    ways[count][sum] += ways[count - 1][sum - rank];
                }
            }
        }
        return ways[chosen];
    }
}
