// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.local;

import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import java.util.Arrays;
import java.util.List;

/**
 * A counting Bloom filter, which yields {@link JudgedDescriptions} without hashing the unchanged descriptions again.
 * Not thread-safe.
 */
public final class JudgedCounts {

    private List<PersistentMap<String, String>> counted = List.of();
    private int[] counts = {};
    private long[] words = {};
    private JudgedDescriptions filter = JudgedDescriptions.NOT_READ;

    /**
     * Returns the filter of these descriptions.
     *
     * @param sets one set of descriptions for each namespace
     */
    public JudgedDescriptions update(List<PersistentMap<String, String>> sets) {
        if (sets.equals(counted)) {
            return filter;
        }
        int size = JudgedDescriptions.wordsFor(
                sets.stream().mapToInt(PersistentMap::size).sum());
        if (size != words.length) {
            counted = List.of();
            counts = new int[size * Long.SIZE];
            words = new long[size];
        }
        for (int i = 0; i < Math.max(sets.size(), counted.size()); i++) {
            PersistentMap<String, String> before = i < counted.size() ? counted.get(i) : PersistentMap.empty();
            PersistentMap<String, String> after = i < sets.size() ? sets.get(i) : PersistentMap.empty();
            after.forEachDifference(
                    before, description -> count(description, before.containsKey(description) ? -1 : 1));
        }
        counted = sets;
        filter = new JudgedDescriptions(Arrays.stream(words).boxed().toList());
        return filter;
    }

    private void count(String description, int change) {
        JudgedDescriptions.bits(description, words.length).forEach(bit -> {
            counts[bit] += change;
            if (counts[bit] > 0) {
                words[bit / Long.SIZE] |= 1L << bit;
            } else {
                words[bit / Long.SIZE] &= ~(1L << bit);
            }
        });
    }
}
