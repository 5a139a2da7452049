// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import java.util.Arrays;

/** The query's condition on one position of a tag: a wildcard, or a class with its narrower and broader classes. */
final class PositionFilter {

    /** The wildcard. */
    static final PositionFilter ANYTHING =
            new PositionFilter(IntMap.ABSENT, ReachableClasses.NOTHING, ReachableClasses.NOTHING);

    private final int exact;
    private final ReachableClasses narrower;
    private final ReachableClasses broader;

    /** @param exact the requested class; negative if no tag of the segment can have it */
    PositionFilter(int exact, ReachableClasses narrower, ReachableClasses broader) {
        this.exact = exact;
        this.narrower = narrower;
        this.broader = broader;
    }

    boolean isAnything() {
        return this == ANYTHING;
    }

    boolean isExact(int advertised) {
        return this == ANYTHING || advertised == exact;
    }

    /** Returns the steps from an advertised class up to the requested one, or -1 if it is not narrower. */
    int stepsUp(int advertised) {
        return narrower.distance(advertised);
    }

    /** Returns the steps from the requested class up to an advertised one, or -1 if it is not broader. */
    int stepsDown(int advertised) {
        return broader.distance(advertised);
    }

    /** Returns the slots of all classes in the postings that may match. */
    int[] slots(Postings postings, WorkLimit work) {
        int reach = 1 + narrower.size() + broader.size();
        work.spend(Math.min(reach, postings.slots()));
        int[] slots = new int[Math.min(reach, postings.slots())];
        int count = 0;
        if (reach > postings.slots()) {
            for (int slot = 0; slot < postings.slots(); slot++) {
                int c = postings.classAt(slot);
                if (c == exact || stepsUp(c) >= 0 || stepsDown(c) >= 0) {
                    slots[count++] = slot;
                }
            }
            return Arrays.copyOf(slots, count);
        }
        int slot = exact < 0 ? -1 : postings.slotOf(exact);
        if (slot >= 0) {
            slots[count++] = slot;
        }
        for (int i = 0; i < narrower.size(); i++) {
            slot = postings.slotOf(narrower.classAt(i));
            if (slot >= 0) {
                slots[count++] = slot;
            }
        }
        for (int i = 0; i < broader.size(); i++) {
            slot = postings.slotOf(broader.classAt(i));
            // A term can be both an instance of a class and broader than it. Add it only once.
            if (slot >= 0 && narrower.distance(broader.classAt(i)) < 0) {
                slots[count++] = slot;
            }
        }
        return Arrays.copyOf(slots, count);
    }
}
