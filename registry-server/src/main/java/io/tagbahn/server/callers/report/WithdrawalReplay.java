// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Origin.Family;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.Replay.Group;
import io.tagbahn.server.callers.Replay.Standing;
import io.tagbahn.server.listing.RegistrationView;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Asks recorded queries before and after instances are withdrawn. What leaves counts in any status, and what remains counts only if it can
 * take calls and is confirmed. Add all registrations first. Not thread-safe.
 */
final class WithdrawalReplay {
    private static final Set<Standing> WITH_LEAVING =
            Set.of(Standing.AVAILABLE, Standing.UNCONFIRMED, Standing.LEAVING);
    private static final Set<Standing> REMAINING = Set.of(Standing.AVAILABLE, Standing.UNCONFIRMED);

    /**
     * What a caller loses for one of its queries.
     *
     * @param used the leaving groups that get its calls today
     * @param kept the groups that get its calls afterwards; empty if it is stranded
     */
    record Loss(RecordedLookup row, List<Group> used, List<Group> kept) {}

    private final InstanceChange.Action action;
    private final CallerReplay before;
    private final CallerReplay after;

    /** The families of the addresses in each group that leaves or remains. A host name has none. */
    private final Map<Group, Set<Family>> families = new HashMap<>();

    WithdrawalReplay(
            CallerRecord record, TermClosure closure, List<RecordedLookup> rows, InstanceChange.Action action) {
        this.action = action;
        this.before = new CallerReplay(record, closure, rows);
        this.after = new CallerReplay(record, closure, rows);
    }

    /** Returns true if the instance counts as remaining. */
    boolean add(RegistrationView registration, boolean isTarget) {
        Instance instance = registration.instance();
        if (isTarget && action.withdraws(instance.weight())) {
            noteFamily(before.add(registration.asIfAvailable(), Standing.LEAVING), instance);
            // A withdrawn service still hides the concept of its name.
            if (!(action instanceof InstanceChange.Deregister)) {
                after.add(registration, Standing.UNAVAILABLE);
            }
            return false;
        }
        Standing standing = standing(registration);
        before.add(registration, standing);
        RegistrationView changed = isTarget ? registration.withWeight(instance.weight()) : registration;
        Group group = after.add(changed, standing);
        boolean counts = standing == Standing.AVAILABLE && changed.effective().canTakeCalls();
        if (counts) {
            noteFamily(group, instance);
        }
        return counts;
    }

    static boolean isAvailable(RegistrationView registration) {
        return standing(registration) == Standing.AVAILABLE;
    }

    private static Standing standing(RegistrationView registration) {
        if (registration.status() != InstanceStatus.UP) {
            return Standing.UNAVAILABLE;
        }
        return registration.isConfirmed() ? Standing.AVAILABLE : Standing.UNCONFIRMED;
    }

    private void noteFamily(Group group, Instance instance) {
        Set<Family> known = families.computeIfAbsent(group, first -> EnumSet.noneOf(Family.class));
        instance.host().address().map(Family::of).ifPresent(known::add);
    }

    /**
     * Returns true if an instance that has not been added could take away what a caller keeps. It might hide a concept, end the fallback
     * or the search for substitutes, or replace a DNS alias. Any other missing instance can only make a change look worse than it is.
     */
    boolean reliesOnAbsence(RecordedLookup row) {
        if (row.query() instanceof RecordedQuery.Compound compound
                && compound.query().substitutes()) {
            return true;
        }
        return losses(row).stream()
                .map(Loss::kept)
                .filter(kept -> !kept.isEmpty())
                .anyMatch(kept -> CallerReplay.mayBeHidden(row.query(), kept)
                        || !kept.get(0).namespace().equals(row.caller().namespace())
                        || (row.family() != Family.ANY && familiesOf(kept).isEmpty()));
    }

    /** Returns true if a query finds no instance to call even before the change. */
    boolean findsNothing(RecordedLookup row) {
        return before.called(row, WITH_LEAVING).isEmpty();
    }

    boolean mayReadDescription(RecordedLookup row, RegistrationView registration) {
        return before.mayReadDescription(row, registration);
    }

    /** Returns the namespaces that may answer a query. */
    List<Namespace> namespaces(RecordedLookup row) {
        return before.topic(row).namespaces();
    }

    /** Returns nothing if the caller uses none of the leaving instances. */
    List<Loss> losses(RecordedLookup row) {
        return byEntry(row).flatMap(part -> loss(part).stream()).toList();
    }

    /** A lookup of several names has a result for each, so one name does not stand in for another. */
    private static Stream<RecordedLookup> byEntry(RecordedLookup row) {
        if (!(row.query() instanceof RecordedQuery.Entries exact)) {
            return Stream.of(row);
        }
        return exact.entries().stream()
                .map(entry -> row.as(row.caller(), new RecordedQuery.Entries(List.of(entry), exact.where())));
    }

    /** Returns the groups that get a row's calls afterwards. */
    List<Group> kept(RecordedLookup row) {
        return after.called(row, REMAINING).stream()
                .filter(group -> group.standing() == Standing.AVAILABLE)
                .toList();
    }

    private Optional<Loss> loss(RecordedLookup row) {
        List<Group> used = before.called(row, WITH_LEAVING).stream()
                .filter(group -> group.standing() == Standing.LEAVING)
                .toList();
        if (used.isEmpty()) {
            return Optional.empty();
        }
        List<Group> kept = kept(row);
        boolean losesFamily = row.family() != Family.ANY && answers(used, row.family()) && !answers(kept, row.family());
        return Optional.of(new Loss(row, used, losesFamily ? List.of() : kept));
    }

    /** Returns true if DNS has a record for an A or AAAA question. It answers with an alias only if no instance has an address. */
    private boolean answers(List<Group> groups, Family wanted) {
        Set<Family> found = familiesOf(groups);
        return found.isEmpty() || found.contains(wanted);
    }

    private Set<Family> familiesOf(List<Group> groups) {
        Set<Family> found = EnumSet.noneOf(Family.class);
        groups.forEach(group -> found.addAll(families.getOrDefault(group, Set.of())));
        return found;
    }
}
