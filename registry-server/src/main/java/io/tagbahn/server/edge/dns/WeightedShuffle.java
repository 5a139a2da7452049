// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.random.RandomGenerator;

/**
 * Weighted random sampling without replacement (Efraimidis and Spirakis, 2006). An item comes first with a probability
 * proportional to its weight. Items of weight 0 come last.
 */
final class WeightedShuffle {

    private static final double LAST = 1e300;

    /** Sorts by descending key, so that the head of a queue is the item to discard. */
    private record Keyed<T>(double key, T of) implements Comparable<Keyed<T>> {
        @Override
        public int compareTo(Keyed<T> other) {
            return Double.compare(other.key, key);
        }
    }

    private WeightedShuffle() {}

    /** @param max maximum number of items to return; the rest are discarded */
    static <T> List<T> of(Map<T, Integer> weights, int max, RandomGenerator random) {
        PriorityQueue<Keyed<T>> first = new PriorityQueue<>();
        for (Map.Entry<T, Integer> item : weights.entrySet()) {
            int weight = item.getValue();
            double uniform = random.nextDouble();
            double key = weight > 0 ? -Math.log(1 - uniform) / weight : LAST * (1 + uniform);
            first.add(new Keyed<>(key, item.getKey()));
            if (first.size() > max) {
                first.poll();
            }
        }
        List<T> drawn = new ArrayList<>(first.size());
        for (Keyed<T> keyed = first.poll(); keyed != null; keyed = first.poll()) {
            drawn.add(keyed.of());
        }
        Collections.reverse(drawn);
        return drawn;
    }
}
