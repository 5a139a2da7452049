// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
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

    private record Lot<T>(double key, T of) {}

    private WeightedShuffle() {}

    /** @param most maximum number of items to return; the rest are discarded */
    static <T> List<T> of(Map<T, Integer> weights, int most, RandomGenerator random) {
        PriorityQueue<Lot<T>> first =
                new PriorityQueue<>(Comparator.<Lot<T>>comparingDouble(Lot::key).reversed());
        weights.forEach((thing, weight) -> {
            double chance = random.nextDouble();
            double key = weight > 0 ? -Math.log1p(-chance) / weight : LAST * (1 + chance);
            first.add(new Lot<>(key, thing));
            if (first.size() > most) {
                first.poll();
            }
        });
        List<T> drawn = new ArrayList<>(first.size());
        for (Lot<T> lot = first.poll(); lot != null; lot = first.poll()) {
            drawn.add(lot.of());
        }
        Collections.reverse(drawn);
        return drawn;
    }
}
