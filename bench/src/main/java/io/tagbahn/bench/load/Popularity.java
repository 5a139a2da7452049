// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.load;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** A uniform or Zipf distribution over indexes. Index 0 is the most popular. */
final class Popularity {

    private final int count;

    /** Cumulative probabilities; empty for a uniform distribution. */
    private final double[] ends;

    private Popularity(int count, double[] ends) {
        this.count = count;
        this.ends = ends;
    }

    /**
     * Zipf's law: the n-th item has a probability proportional to 1 / n^exponent.
     *
     * @param exponent 0 for uniform; about 1 for typical traffic
     */
    static Popularity zipf(int count, double exponent) {
        if (count < 1 || !(exponent >= 0)) {
            throw new IllegalArgumentException(
                    "count must be at least 1 and exponent at least 0, got " + count + " and " + exponent);
        }
        if (exponent == 0) {
            return new Popularity(count, new double[0]);
        }
        double[] ends = new double[count];
        double sum = 0;
        for (int i = 0; i < count; i++) {
            sum += Math.pow(i + 1.0, -exponent);
            ends[i] = sum;
        }
        for (int i = 0; i < count; i++) {
            ends[i] /= sum;
        }
        return new Popularity(count, ends);
    }

    /** Draws up to {@code wanted} distinct indexes. A duplicate is replaced by the next unused index. */
    List<Integer> distinct(int wanted, RandomGenerator random) {
        if (wanted == 1) {
            return List.of(next(random));
        }
        List<Integer> drawn = new ArrayList<>(wanted);
        BitSet taken = new BitSet();
        while (drawn.size() < Math.min(wanted, count)) {
            int free = taken.nextClearBit(next(random));
            free = free < count ? free : taken.nextClearBit(0);
            taken.set(free);
            drawn.add(free);
        }
        return Collections.unmodifiableList(drawn);
    }

    int next(RandomGenerator random) {
        if (ends.length == 0) {
            return random.nextInt(count);
        }
        int found = Arrays.binarySearch(ends, random.nextDouble());
        return Math.min(found < 0 ? -found - 1 : found + 1, count - 1);
    }
}
