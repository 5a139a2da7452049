// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.resilience;

import io.tagbahn.annotation.Internal;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Chooses among items in proportion to their weights. The items divide the range from 0 to 1, and turn {@code n} goes to
 * the item at the fractional part of {@code n} times the golden ratio (a Weyl sequence).
 *
 * <p>Any run of consecutive turns therefore gives each item its share to within a few turns, and random turns give a
 * random choice. The only state is the user's counter, which can carry over when the items change. Immutable.
 *
 * @param <T> the type of the items
 * @hidden
 */
@Internal
public final class WeightedChoice<T> {

    /** The fractional part of the golden ratio, in units of 2 to the power of -64. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final List<T> items;
    /** The sum of the weights up to and including each item. */
    private final long[] sums;

    /** A weight below 1 counts as 1, so leave out the items that must not be chosen. */
    public WeightedChoice(List<T> items, ToIntFunction<? super T> weightOf) {
        this.items = List.copyOf(items);
        this.sums = new long[this.items.size()];
        long sum = 0;
        for (int i = 0; i < sums.length; i++) {
            sum += Math.max(1, weightOf.applyAsInt(this.items.get(i)));
            sums[i] = sum;
        }
    }

    public List<T> items() {
        return items;
    }

    public long totalWeight() {
        return sums.length == 0 ? 0 : sums[sums.length - 1];
    }

    /** Returns the item whose turn it is. There must be at least one item. */
    public T at(long turn) {
        double fraction = ((turn * GOLDEN_RATIO) >>> 11) * 0x1p-53;
        int found = Arrays.binarySearch(sums, (long) (fraction * totalWeight()) + 1);
        return items.get(Math.min(found < 0 ? -found - 1 : found, sums.length - 1));
    }
}
