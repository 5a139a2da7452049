// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.server.callers.LookupOutcome;
import io.tagbahn.server.callers.RecordedLookup;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Recognizes the demand of callers that have never found an instance themselves, such as jobs that each run at a new address. Misses
 * from one address may be somebody's experiment, so they show no demand.
 */
final class NewcomerDemand {

    /** How long after a query last found instances a newcomer can miss them. It covers a daily job. */
    private static final Duration SINCE_FOUND_MAX = Duration.ofDays(2);

    /** The time within which a second address must have missed. */
    private static final Duration BETWEEN_MISSES_MAX = Duration.ofHours(2);

    private NewcomerDemand() {}

    /** Returns those of one query's rows whose misses show demand. */
    static List<RecordedLookup> among(List<RecordedLookup> rows, Predicate<RecordedLookup> isProgram) {
        long foundMillis =
                rows.stream().mapToLong(RecordedLookup::foundMillis).max().orElse(0);
        List<RecordedLookup> misses = rows.stream()
                .filter(row -> row.outcome() == LookupOutcome.NOTHING && isProgram.test(row))
                .filter(row -> row.lastSeenMillis() > foundMillis
                        && row.firstSeenMillis() - foundMillis <= SINCE_FOUND_MAX.toMillis())
                .toList();
        long latestMillis =
                misses.stream().mapToLong(RecordedLookup::lastSeenMillis).max().orElse(0);
        long addresses = misses.stream()
                .filter(row -> latestMillis - row.lastSeenMillis() <= BETWEEN_MISSES_MAX.toMillis())
                .mapToInt(RecordedLookup::network)
                .distinct()
                .count();
        return foundMillis > 0 && addresses > 1 ? misses : List.of();
    }
}
