// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Origin.Family;
import java.util.Comparator;
import java.util.List;

/**
 * One row of the record: a query that a caller has asked, once or many times.
 *
 * @param network a hash of the address from which it first came, by which a flood is told from other callers
 * @param lastFound the services in the last result that had any; empty if there has been none
 * @param family the addresses that the caller has asked for
 * @param foundMillis when the query last found an instance, for any caller
 * @param waivedMillis when a conditional change last ignored the caller and left it without an instance, or else 0
 */
public record RecordedLookup(
        CallerIdentity caller,
        RecordedQuery query,
        int network,
        long firstSeenMillis,
        long lastSeenMillis,
        boolean watching,
        List<String> lastFound,
        LookupOutcome outcome,
        Family family,
        long foundMillis,
        long waivedMillis) {

    /** A node whose copy lags, or whose clock is ahead, may still find the withdrawn instances this long after a change. */
    private static final long WAIVER_LAG_MILLIS = 5_000;

    // Each order breaks ties by the value that it chooses.
    private static final Comparator<RecordedLookup> BY_FIRST_LOOKUP =
            Comparator.comparingLong(RecordedLookup::firstSeenMillis).thenComparingInt(RecordedLookup::network);
    private static final Comparator<RecordedLookup> BY_LAST_LOOKUP = Comparator.comparingLong(
                    RecordedLookup::answeredMillis)
            .thenComparing(row -> row.outcome == LookupOutcome.FOUND)
            .thenComparing(row -> row.query instanceof RecordedQuery.Inferred ? row.query.toString() : "");
    private static final Comparator<RecordedLookup> BY_LAST_FIND = Comparator.comparingLong(RecordedLookup::foundMillis)
            .thenComparing(row -> String.join("\n", row.lastFound));

    public RecordedLookup {
        lastFound = List.copyOf(lastFound);
    }

    /** Returns when the caller last got a result. A copy also gets one while nobody asks it. */
    public long answeredMillis() {
        return query instanceof RecordedQuery.Inferred inferred ? inferred.atMillis() : lastSeenMillis;
    }

    /** Merges two nodes' rows for the same caller and query, and keeps the newer report. Any number of rows give the same result in every order. */
    public RecordedLookup merge(RecordedLookup other) {
        boolean isLater = BY_LAST_LOOKUP.compare(this, other) >= 0;
        return new RecordedLookup(
                caller,
                isLater ? query : other.query,
                BY_FIRST_LOOKUP.compare(this, other) <= 0 ? network : other.network,
                Math.min(firstSeenMillis, other.firstSeenMillis),
                Math.max(lastSeenMillis, other.lastSeenMillis),
                watching || other.watching,
                BY_LAST_FIND.compare(this, other) >= 0 ? lastFound : other.lastFound,
                isLater ? other.outcome.then(outcome) : outcome.then(other.outcome),
                family.or(other.family),
                Math.max(foundMillis, other.foundMillis),
                Math.max(waivedMillis, other.waivedMillis));
    }

    /** Returns the same history under another key. */
    public RecordedLookup as(CallerIdentity newCaller, RecordedQuery newQuery) {
        return new RecordedLookup(
                newCaller,
                newQuery,
                network,
                firstSeenMillis,
                lastSeenMillis,
                watching,
                lastFound,
                outcome,
                family,
                foundMillis,
                waivedMillis);
    }

    /** Returns true if the caller misses the instances of a query that has had some, and has none now. */
    public boolean showsDemand() {
        return outcome != LookupOutcome.NOTHING && (watching || outcome != LookupOutcome.FOUND) && !isWaived();
    }

    /** Traefik, for example, polls a drained service whether or not anybody uses it. A waiver ends when the query finds instances again. */
    public boolean isWaived() {
        return waivedMillis > 0 && foundMillis <= waivedMillis + WAIVER_LAG_MILLIS;
    }
}
