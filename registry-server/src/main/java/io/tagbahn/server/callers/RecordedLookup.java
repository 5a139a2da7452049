// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import java.util.List;

/**
 * One row of the record: a query that a caller has asked, once or many times.
 *
 * @param network a hash of the address from which it first came, by which a flood is told from other callers
 * @param lastFound the services in the last result that had any; empty if there has been none
 */
public record RecordedLookup(
        Caller caller,
        RecordedQuery query,
        int network,
        long firstSeenMillis,
        long lastSeenMillis,
        boolean watching,
        List<String> lastFound,
        LookupOutcome outcome) {

    public RecordedLookup {
        lastFound = List.copyOf(lastFound);
    }

    /** Merges two nodes' rows for the same caller and query. */
    public RecordedLookup merge(RecordedLookup other) {
        boolean isLater = lastSeenMillis >= other.lastSeenMillis;
        return new RecordedLookup(
                caller,
                query,
                network,
                Math.min(firstSeenMillis, other.firstSeenMillis),
                Math.max(lastSeenMillis, other.lastSeenMillis),
                watching || other.watching,
                other.lastFound.isEmpty() || (isLater && !lastFound.isEmpty()) ? lastFound : other.lastFound,
                isLater ? other.outcome.then(outcome) : outcome.then(other.outcome));
    }

    /** Returns true if the caller misses the instances of a query that has had some, and has none now. */
    public boolean showsDemand() {
        return outcome != LookupOutcome.NOTHING && (watching || outcome != LookupOutcome.FOUND);
    }
}
