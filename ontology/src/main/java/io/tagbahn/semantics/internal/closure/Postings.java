// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import java.util.Arrays;
import java.util.BitSet;

/** The posting lists of one position: for each class, the ids of its tags in ascending order. */
final class Postings {

    /**
     * A hash index of the classes known to ontologies. A query looks up thousands of these, but at most one unknown
     * class.
     */
    private final IntMap slotOfKnown = new IntMap(4);

    private final int known;
    /** Ascending. */
    private final int[] classes;

    private final int[] starts;
    private final int[] tags;

    /**
     * @param classOfTag each tag's class at this position; negative if the tag has no such position
     * @param known class numbers below this one belong to ontologies
     */
    Postings(int[] classOfTag, int known) {
        this.known = known;
        long[] pairs = new long[classOfTag.length];
        int total = 0;
        for (int tag = 0; tag < classOfTag.length; tag++) {
            if (classOfTag[tag] >= 0) {
                pairs[total++] = (long) classOfTag[tag] << 32 | tag;
            }
        }
        Arrays.sort(pairs, 0, total);
        tags = new int[total];
        BitSet firsts = new BitSet();
        for (int i = 0; i < total; i++) {
            tags[i] = (int) pairs[i];
            firsts.set(i, i == 0 || classOfTag[tags[i]] != classOfTag[tags[i - 1]]);
        }
        firsts.set(total);
        starts = firsts.stream().toArray();
        classes = new int[starts.length - 1];
        for (int slot = 0; slot < classes.length; slot++) {
            classes[slot] = classOfTag[tags[starts[slot]]];
            if (classes[slot] < known) {
                slotOfKnown.put(classes[slot], slot);
            }
        }
    }

    /** Returns the number of distinct classes. */
    int slots() {
        return classes.length;
    }

    int classAt(int slot) {
        return classes[slot];
    }

    /** Returns a class's slot, or a negative number if it does not occur. */
    int slotOf(int someClass) {
        return someClass < known ? slotOfKnown.get(someClass) : Arrays.binarySearch(classes, someClass);
    }

    int count(int slot) {
        return starts[slot + 1] - starts[slot];
    }

    int tag(int slot, int i) {
        return tags[starts[slot] + i];
    }
}
