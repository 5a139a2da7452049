// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import java.util.Arrays;

/**
 * The classes reachable from one class in one direction, with their distances. Excludes the start class.
 */
public final class ReachableClasses {

    static final ReachableClasses NOTHING = new ReachableClasses(new int[0], new IntMap(0));

    private final int[] classes;
    private final IntMap distances;

    ReachableClasses(int[] classes, IntMap distances) {
        this.classes = classes;
        this.distances = distances;
    }

    int size() {
        return classes.length;
    }

    int classAt(int i) {
        return classes[i];
    }

    /** Returns the steps to a class, or -1 if it is not reachable. */
    public int distance(int toClass) {
        return distances.get(toClass);
    }

    /** Collects classes with their distances. */
    static final class Builder {

        private int[] found = new int[16];
        private final IntMap distances = new IntMap(16);
        private int size;

        boolean add(int reached, int distance) {
            if (distances.get(reached) != IntMap.ABSENT) {
                return false;
            }
            if (size == found.length) {
                found = Arrays.copyOf(found, size * 2);
            }
            found[size++] = reached;
            distances.put(reached, distance);
            return true;
        }

        /** Adds a class, or lowers its distance. */
        void addNearest(int reached, int distance) {
            if (!add(reached, distance) && distances.get(reached) > distance) {
                distances.put(reached, distance);
            }
        }

        int size() {
            return size;
        }

        int classAt(int i) {
            return found[i];
        }

        int distance(int reached) {
            return distances.get(reached);
        }

        /** Adds the classes that are reachable from a class at this distance. */
        void addAll(ReachableClasses further, int distance) {
            for (int reached : further.classes) {
                addNearest(reached, distance + further.distance(reached));
            }
        }

        ReachableClasses build() {
            return new ReachableClasses(Arrays.copyOf(found, size), distances);
        }

        /** Builds the result, omitting the start class. */
        ReachableClasses withoutFirst() {
            if (size <= 1) {
                return NOTHING;
            }
            IntMap others = new IntMap(size);
            for (int i = 1; i < size; i++) {
                others.put(found[i], distances.get(found[i]));
            }
            return new ReachableClasses(Arrays.copyOfRange(found, 1, size), others);
        }
    }
}
