// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import io.tagbahn.history.Register.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The writes to one instance, as three independent registers: its registration, its status override and the result of its
 * check. A token uses the first of them.
 */
final class InstanceHistory {

    /** What a result must say about the instance. */
    enum Expected {
        PRESENT,
        /** Present, although it was hidden earlier. */
        SHOWN_AGAIN,
        UNREGISTERED,
        /** Absent because of a {@code not} term. */
        EXCLUDED,
        HIDDEN,
        FAILING,
        EITHER;

        boolean isRequired() {
            return this == PRESENT || this == SHOWN_AGAIN;
        }
    }

    /**
     * A read as the checker sees it.
     *
     * @param filters what its query may have meant; several while the taxonomy changes
     * @param renewedBeforeNanos later heartbeats may not have reached the nodes that answered
     */
    record Observation(Result.Kind kind, Interval interval, List<Filter> filters, long renewedBeforeNanos) {}

    final String id;

    private final Register registrations = new Register();
    private final Register overrides = new Register();
    private final Register checks = new Register();
    private final List<Write> writes = new ArrayList<>();
    private long firstNanos = Interval.NEVER;
    private long lastRegisteredNanos = Long.MIN_VALUE;
    private long liveUntilNanos = Long.MIN_VALUE;

    /** The time from which the instance is certainly deregistered for good. */
    private long goneNanos = Interval.NEVER;

    InstanceHistory(String id) {
        this.id = id;
    }

    void add(Write write, Interval effective, long lostNanos) {
        writes.add(write);
        List<Register> registers = switch (write.kind) {
            case REGISTER, DEREGISTER, CREATE_TOKEN, REVOKE_TOKEN -> List.of(registrations);
            case HIDE, SHOW -> List.of(overrides);
            case FAIL_CHECK, PASS_CHECK -> List.of(checks);
            case EMPTY_NAMESPACE -> List.of(registrations, overrides);
        };
        Step step = new Step(
                write, effective, write.isDurable() ? Interval.NEVER : lostNanos, write.liveUntilNanos(Interval.NEVER));
        registers.forEach(register -> register.add(step));
        firstNanos = Math.min(firstNanos, effective.startNanos());
        if (!write.entries.isEmpty()) {
            lastRegisteredNanos = Math.max(lastRegisteredNanos, effective.endNanos());
            liveUntilNanos = Math.max(liveUntilNanos, step.liveUntilNanos());
            goneNanos = Interval.NEVER;
        } else if (registers.contains(registrations) && effective.startNanos() > lastRegisteredNanos) {
            goneNanos = Math.min(goneNanos, effective.endNanos());
        }
    }

    List<Write> writes() {
        return writes;
    }

    /** Returns false if no read at this time can be required to hold the instance. It is a cheap first test. */
    boolean mayBeRequired(Interval read) {
        return mayExist(read) && read.endNanos() < liveUntilNanos;
    }

    /** Returns false if no read within this time can hold the instance. */
    boolean mayExist(Interval time) {
        return time.endNanos() >= firstNanos && !isGone(time);
    }

    boolean isGone(Interval read) {
        return goneNanos < read.startNanos();
    }

    /** Returns true if the same single write is the last one for both reads. */
    boolean isUnchanged(Interval earlier, Interval later) {
        return registrations.isWrittenBefore(earlier)
                && registrations
                                .possiblyLast(new Interval(earlier.startNanos(), later.endNanos()))
                                .size()
                        == 1;
    }

    Expected expected(Observation observation) {
        Interval read = observation.interval();
        List<Step> registered = registrations.possiblyLast(read);
        Expected byContent = byContent(registered, observation.filters());
        if (byContent == Expected.UNREGISTERED || byContent == Expected.EXCLUDED) {
            return byContent;
        }
        boolean live = byContent == Expected.PRESENT && registrations.isWrittenBefore(read);
        for (Step step : registered) {
            live &= isLive(step, read, observation.renewedBeforeNanos());
        }
        if (observation.kind() != Result.Kind.LOOKUP) {
            return live && registered.stream().allMatch(step -> step.write().isDurable())
                    ? Expected.PRESENT
                    : Expected.EITHER;
        }
        List<Step> overridden = overrides.possiblyLast(read);
        int hiding = hiding(overridden);
        if (hiding == overridden.size() && overrides.isWrittenBefore(read)) {
            return Expected.HIDDEN;
        }
        List<Step> checked = checks.possiblyLast(read);
        int failing = hiding(checked);
        if (failing == checked.size() && checks.isWrittenBefore(read)) {
            return Expected.FAILING;
        }
        if (!live || hiding + failing > 0) {
            return Expected.EITHER;
        }
        return overridden.isEmpty() ? Expected.PRESENT : Expected.SHOWN_AGAIN;
    }

    /**
     * A result may hold the instance if one version of its record matches. It must hold it if all versions match. If one
     * of the writes failed or was delayed, it may have reached only some owners, so the versions must match through the same entries.
     */
    private static Expected byContent(List<Step> versions, List<Filter> filters) {
        boolean possible = false;
        boolean excluded = false;
        boolean certain = true;
        Set<String> common = commonEntries(versions);
        boolean areWhole = versions.stream()
                .allMatch(version -> version.effective().endNanos() != Interval.NEVER
                        && version.effective().equals(version.write().interval()));
        for (Filter filter : filters) {
            certain &= filter.hasRequired(common)
                    || (areWhole && versions.stream().allMatch(version -> filter.hasRequired(version.write().entries)));
            for (Step version : versions) {
                Set<String> entries = version.write().entries;
                if (filter.hasRequired(entries)) {
                    boolean excludes = filter.excludes(entries);
                    excluded |= excludes;
                    possible |= !excludes;
                }
            }
        }
        if (!possible) {
            return excluded ? Expected.EXCLUDED : Expected.UNREGISTERED;
        }
        return certain && !excluded ? Expected.PRESENT : Expected.EITHER;
    }

    private static Set<String> commonEntries(List<Step> versions) {
        if (versions.size() < 2) {
            return versions.isEmpty() ? Set.of() : versions.get(0).write().entries;
        }
        Set<String> common = new HashSet<>(versions.get(0).write().entries);
        versions.forEach(version -> common.retainAll(version.write().entries));
        return common;
    }

    private static int hiding(List<Step> steps) {
        int count = 0;
        for (Step step : steps) {
            count += step.write().kind == Write.Kind.HIDE || step.write().kind == Write.Kind.FAIL_CHECK ? 1 : 0;
        }
        return count;
    }

    private static boolean isLive(Step step, Interval read, long renewedBeforeNanos) {
        long untilNanos = renewedBeforeNanos == Interval.NEVER
                ? step.liveUntilNanos()
                : step.write().liveUntilNanos(renewedBeforeNanos);
        return read.endNanos() < Math.min(untilNanos, step.lostNanos());
    }
}
