// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.ArrayList;
import java.util.List;

/** The writes to one value, of which the last wins. Overlapping writes may take effect in either order. */
final class Register {

    /**
     * A write as the checker sees it.
     *
     * @param effective when it took effect; longer than the call if it overlaps a partition
     * @param lostNanos when a fault beyond the model may have destroyed it
     */
    record Step(Write write, Interval effective, long lostNanos, long liveUntilNanos) {}

    private final List<Step> steps = new ArrayList<>();

    void add(Step step) {
        steps.add(step);
    }

    /** Returns true if some write has certainly taken effect before a read. */
    boolean isWrittenBefore(Interval read) {
        for (Step step : steps) {
            if (step.effective().precedes(read)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the writes that a read may see: those not followed by another that ended before the read began. */
    List<Step> possiblyLast(Interval read) {
        long lastStartNanos = Long.MIN_VALUE;
        for (Step step : steps) {
            if (step.effective().precedes(read)) {
                lastStartNanos = Math.max(lastStartNanos, step.effective().startNanos());
            }
        }
        List<Step> possible = new ArrayList<>(2);
        for (Step step : steps) {
            if (!read.precedes(step.effective()) && step.effective().endNanos() >= lastStartNanos) {
                possible.add(step);
            }
        }
        return possible;
    }
}
