// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ring;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Queue;

/**
 * Sorted points on the ring, each with the index of its member. Members are indexed in id order, which also orders
 * equal points.
 */
final class Points {

    static final Points NONE = new Points(new long[0], new int[0]);

    /** Ascending as unsigned numbers. */
    private final long[] at;

    private final int[] holders;

    /** Where a search starts in each equal slice of the ring. Points are hashes, so a slice has about one. */
    private final int[] firstOfSlice;

    private Points(long[] at, int[] holders) {
        this.at = at;
        this.holders = holders;
        this.firstOfSlice = new int[at.length + 1];
        int index = 0;
        for (int slice = 0; slice < firstOfSlice.length; slice++) {
            while (index < at.length && slice(at[index]) < slice) {
                index++;
            }
            firstOfSlice[slice] = index;
        }
    }

    int count() {
        return at.length;
    }

    long at(int place) {
        return at[place];
    }

    int holder(int place) {
        return holders[place];
    }

    /** Creates the points of one member from hashes in any order. */
    static Points of(int holder, long[] points) {
        long[] at = new long[points.length];
        for (int i = 0; i < at.length; i++) {
            at[i] = points[i] ^ Long.MIN_VALUE;
        }
        // Sort primitives with the sign bit flipped instead of boxing them: many members can join at once, with
        // thousands of points.
        Arrays.sort(at);
        for (int i = 0; i < at.length; i++) {
            at[i] ^= Long.MIN_VALUE;
        }
        int[] holders = new int[at.length];
        Arrays.fill(holders, holder);
        return new Points(at, holders);
    }

    /** Merges all parts. No member may have points in two of them. */
    static Points merged(Collection<Points> parts) {
        Queue<Points> left = new ArrayDeque<>(parts);
        while (left.size() > 1) {
            left.add(left.remove().with(left.remove()));
        }
        return left.isEmpty() ? NONE : left.remove();
    }

    /**
     * Returns the points of the remaining members.
     *
     * @param places the new index of each member; negative if it is removed
     * @param count the number of remaining points
     */
    Points kept(int[] places, int count) {
        long[] keptAt = new long[count];
        int[] keptHolders = new int[count];
        int n = 0;
        for (int i = 0; i < at.length; i++) {
            int place = places[holders[i]];
            if (place >= 0) {
                keptAt[n] = at[i];
                keptHolders[n++] = place;
            }
        }
        return new Points(keptAt, keptHolders);
    }

    /** Returns the index of the first point at or after a hash, or {@link #count} if there is none. */
    int firstFrom(long hash) {
        int index = firstOfSlice[slice(hash)];
        while (index < at.length && Long.compareUnsigned(at[index], hash) < 0) {
            index++;
        }
        return index;
    }

    private int slice(long hash) {
        return (int) (((hash >>> Integer.SIZE) * firstOfSlice.length) >>> Integer.SIZE);
    }

    /** Merges these points with those of other members. */
    Points with(Points others) {
        if (others.at.length == 0) {
            return this;
        }
        int total = Math.addExact(at.length, others.at.length);
        long[] allAt = new long[total];
        int[] allHolders = new int[total];
        int mine = 0;
        int theirs = 0;
        for (int n = 0; n < total; n++) {
            if (theirs == others.at.length || (mine < at.length && isBefore(mine, others, theirs))) {
                allAt[n] = at[mine];
                allHolders[n] = holders[mine++];
            } else {
                allAt[n] = others.at[theirs];
                allHolders[n] = others.holders[theirs++];
            }
        }
        return new Points(allAt, allHolders);
    }

    private boolean isBefore(int place, Points other, int otherPlace) {
        int order = Long.compareUnsigned(at[place], other.at[otherPlace]);
        return order < 0 || (order == 0 && holders[place] < other.holders[otherPlace]);
    }
}
