// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/** An immutable set of hash codes. A scan tests a million codes, nearly all absent, so a bitmap rejects most of them before the search. */
public final class HashCodes {
    private static final int BITS_PER_CODE = 64;

    private final int[] sorted;
    private final int mask;
    private final BitSet lowBits = new BitSet();

    public HashCodes(Collection<Integer> codes) {
        this.sorted =
                codes.stream().mapToInt(Integer::intValue).sorted().distinct().toArray();
        this.mask = BITS_PER_CODE * Integer.highestOneBit(1 + Math.min(sorted.length, RecordFilter.HASHES_MAX)) - 1;
        for (int code : sorted) {
            lowBits.set(code & mask);
        }
    }

    boolean contains(int code) {
        return lowBits.get(code & mask) && Arrays.binarySearch(sorted, code) >= 0;
    }

    boolean isEmpty() {
        return sorted.length == 0;
    }

    public int size() {
        return sorted.length;
    }

    public List<Integer> toList() {
        return Arrays.stream(sorted).boxed().toList();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof HashCodes codes && Arrays.equals(sorted, codes.sorted);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(sorted);
    }

    @Override
    public String toString() {
        return Arrays.toString(sorted);
    }
}
