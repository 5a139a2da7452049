// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.compare;

/**
 * The comparison of two commits on one benchmark.
 *
 * @param unit the unit of the medians
 * @param ratio the second median divided by the first; above 1 if the second commit is slower
 * @param low lower bound of the ratio's 95% bootstrap interval
 * @param high upper bound of that interval
 * @param probability the p-value, corrected for the number of benchmarks
 */
public record Difference(
        String benchmark,
        String unit,
        double firstMedian,
        double secondMedian,
        double ratio,
        double low,
        double high,
        double probability,
        Verdict verdict) {

    /** How the second commit compares with the first. */
    public enum Verdict {
        SAME,
        FASTER,
        SLOWER
    }
}
