// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;
import java.util.Optional;

/**
 * How to upload or remove an ontology.
 *
 * @param dryRun report the impact without changing anything
 * @param ifSafe refuse the change unless its impact is {@linkplain OntologyImpact#isSafe safe}
 * @param callersSince how far back recorded lookups count in the impact, at most 35 days; one day if empty
 */
public record ChangeOptions(boolean dryRun, boolean ifSafe, Optional<Duration> callersSince) {

    public static final ChangeOptions APPLY = new ChangeOptions(false, false);
    public static final ChangeOptions DRY_RUN = new ChangeOptions(true, false);
    public static final ChangeOptions IF_SAFE = new ChangeOptions(false, true);

    /** The registry forgets older lookups. */
    private static final int CALLERS_DAYS_MAX = 35;

    /** @throws InvalidArgument if {@code callersSince} is out of range */
    public ChangeOptions {
        if (callersSince
                .filter(period -> period.isNegative() || period.compareTo(Duration.ofDays(CALLERS_DAYS_MAX)) > 0)
                .isPresent()) {
            throw new InvalidArgument(
                    "callersSinceMillis",
                    "must be a duration between 0 and " + CALLERS_DAYS_MAX + " days, got "
                            + callersSince.get().toMillis() + " ms");
        }
    }

    /** Creates options with which the lookups of the last day count. */
    public ChangeOptions(boolean dryRun, boolean ifSafe) {
        this(dryRun, ifSafe, Optional.empty());
    }

    /** Returns whether a change with this impact is refused. */
    public boolean refuses(OntologyImpact impact) {
        return ifSafe && !impact.isSafe();
    }
}
