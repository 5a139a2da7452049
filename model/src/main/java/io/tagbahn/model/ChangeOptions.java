// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * How to upload or remove an ontology.
 *
 * @param dryRun report the impact without changing anything
 * @param ifSafe refuse the change unless its impact is {@linkplain OntologyImpact#isSafe safe}
 * @param callersSince how far back recorded lookups count in the impact, at most 35 days; one day if empty
 * @param ignoredCallers the names of at most 1,000 callers whose lookups and watches do not count
 * @param allowIncomplete accept gaps in the record of callers; the known callers are still checked
 */
public record ChangeOptions(
        boolean dryRun,
        boolean ifSafe,
        Optional<Duration> callersSince,
        Set<String> ignoredCallers,
        boolean allowIncomplete) {

    public static final ChangeOptions APPLY = new ChangeOptions(false, false);
    public static final ChangeOptions DRY_RUN = new ChangeOptions(true, false);
    public static final ChangeOptions IF_SAFE = new ChangeOptions(false, true);

    /** The registry forgets older lookups. */
    private static final int CALLERS_DAYS_MAX = 35;

    private static final int IGNORED_CALLERS_MAX = 1_000;

    /** @throws InvalidArgument if a field is out of range */
    public ChangeOptions {
        if (ignoredCallers.size() > IGNORED_CALLERS_MAX) {
            throw new InvalidArgument(
                    "ignoreCaller",
                    "must have at most " + IGNORED_CALLERS_MAX + " names, got " + ignoredCallers.size());
        }
        ignoredCallers.forEach(name -> Text.checked("ignoreCaller", name, Tag.BYTES_MAX));
        ignoredCallers = Set.copyOf(ignoredCallers);
        if (callersSince
                .filter(period -> period.isNegative() || period.compareTo(Duration.ofDays(CALLERS_DAYS_MAX)) > 0)
                .isPresent()) {
            throw new InvalidArgument(
                    "callersSinceMillis",
                    "must be a duration between 0 and " + CALLERS_DAYS_MAX + " days, got "
                            + callersSince.get().toMillis() + " ms");
        }
    }

    /** Creates options that waive nothing. */
    public ChangeOptions(boolean dryRun, boolean ifSafe, Optional<Duration> callersSince) {
        this(dryRun, ifSafe, callersSince, Set.of(), false);
    }

    /** Creates options with which the lookups of the last day count. */
    public ChangeOptions(boolean dryRun, boolean ifSafe) {
        this(dryRun, ifSafe, Optional.empty());
    }

    /** Returns whether a change with this impact is refused. */
    public boolean refuses(OntologyImpact impact) {
        return ifSafe && !impact.isSafe();
    }

    /** Returns how far back recorded lookups count. */
    public Duration callersWindow() {
        return callersSince.orElse(Duration.ofDays(1));
    }

    /** Returns true if the options set a time for lookups, or waive anything. */
    public boolean adjustsCheck() {
        return callersSince.isPresent() || !ignoredCallers.isEmpty() || allowIncomplete;
    }
}
