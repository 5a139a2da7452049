// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.ArrayList;
import java.util.List;

/** The writes to one instance, as two independent registers: its registration and its status override. */
final class InstanceHistory {

    /** What a result must say about the instance. */
    enum Expected {
        PRESENT,
        /** Present, although it was hidden earlier. */
        SHOWN_AGAIN,
        UNREGISTERED,
        HIDDEN,
        EITHER
    }

    /**
     * A write as the checker sees it.
     *
     * @param effective when it took effect; longer than the call if it overlaps a partition
     * @param lostNanos when a fault beyond the model may have destroyed it
     */
    private record Step(Write write, Interval effective, long lostNanos, long liveUntilNanos) {}

    private final List<Step> registrations = new ArrayList<>();
    private final List<Step> overrides = new ArrayList<>();
    private final List<Write> writes = new ArrayList<>();

    void add(Write write, Interval effective, long lostNanos) {
        writes.add(write);
        boolean isOverride = write.kind == Write.Kind.HIDE || write.kind == Write.Kind.SHOW;
        (isOverride ? overrides : registrations)
                .add(new Step(write, effective, lostNanos, write.liveUntilNanos(Interval.NEVER)));
    }

    List<Write> writes() {
        return writes;
    }

    /** @param renewedBeforeNanos later heartbeats may not have reached the nodes that answered */
    Expected expected(String entry, Interval read, long renewedBeforeNanos) {
        List<Step> registered = possiblyLast(registrations, read);
        if (registered.stream().noneMatch(step -> step.write().entries.contains(entry))) {
            return Expected.UNREGISTERED;
        }
        List<Step> overridden = possiblyLast(overrides, read);
        if (anyPrecedes(overrides, read) && overridden.stream().allMatch(InstanceHistory::hides)) {
            return Expected.HIDDEN;
        }
        boolean live = anyPrecedes(registrations, read)
                && registered.stream().allMatch(step -> isLive(step, entry, read, renewedBeforeNanos));
        if (!live || overridden.stream().anyMatch(InstanceHistory::hides)) {
            return Expected.EITHER;
        }
        return overridden.isEmpty() ? Expected.PRESENT : Expected.SHOWN_AGAIN;
    }

    private static boolean hides(Step step) {
        return step.write().kind == Write.Kind.HIDE;
    }

    private static boolean isLive(Step step, String entry, Interval read, long renewedBeforeNanos) {
        long untilNanos = renewedBeforeNanos == Interval.NEVER
                ? step.liveUntilNanos()
                : step.write().liveUntilNanos(renewedBeforeNanos);
        return step.write().entries.contains(entry) && read.endNanos() < Math.min(untilNanos, step.lostNanos());
    }

    private static boolean anyPrecedes(List<Step> steps, Interval read) {
        return steps.stream().anyMatch(step -> step.effective().precedes(read));
    }

    /** Returns the writes that a read may see: those not followed by another that ended before the read began. */
    private static List<Step> possiblyLast(List<Step> steps, Interval read) {
        long lastStartNanos = Long.MIN_VALUE;
        for (Step step : steps) {
            if (step.effective().precedes(read)) {
                lastStartNanos = Math.max(lastStartNanos, step.effective().startNanos());
            }
        }
        List<Step> possible = new ArrayList<>();
        for (Step step : steps) {
            if (!read.precedes(step.effective()) && step.effective().endNanos() >= lastStartNanos) {
                possible.add(step);
            }
        }
        return possible;
    }
}
