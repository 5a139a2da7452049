// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Origin;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Finds the reports that would add nothing to the record of callers, because a report costs more than its selection.
 * The record has a row for each of the first values of a caller's query, and later values share a row if they have the
 * same outcome. This class keeps only hashes of the values. Thread-safe.
 */
final class RecentReports {

    /** The number of values of one query for which the record has separate rows. */
    private static final int SEPARATE_VALUES = 100;

    /** Beyond this number of rows, all are forgotten, which only causes more reports. */
    private static final int ROWS_MAX = 2_000;

    /** A row is reported again after this time, so that it does not expire. */
    private static final Duration REPEAT_AFTER = Duration.ofSeconds(30);

    private record Query(List<Object> caller, int textHash, boolean hasTies) {}

    /** @param hash of the values, or of the outcome if the row is shared */
    private record Row(Query query, boolean isShared, int hash) {}

    private record Sent(int outcomeHash, long atNanos) {}

    private final Predicate<String> isProtected;
    private final Map<Query, Integer> separateRows = new HashMap<>();
    private final Map<Row, Sent> sent = new HashMap<>();

    /** @param isProtected tests whether a change of the ontologies could remove a term, whose use must be reported */
    RecentReports(Predicate<String> isProtected) {
        this.isProtected = isProtected;
    }

    /**
     * Runs a report unless its row has recently got the same one.
     *
     * @param selectionHash covers the hosts, the graph and the providers that were found
     */
    void reportIfNew(SparqlSelector selector, int selectionHash, CallContext context, long nowNanos, Runnable report) {
        Query query = new Query(callerOf(context), selector.text().hashCode(), selector.hasTies());
        // The record also protects the terms of the ontologies that are among the values.
        int outcomeHash = Objects.hash(
                selectionHash,
                selector.boundTerms().values().stream()
                        .filter(value -> value instanceof Iri iri && isProtected.test(iri.value()))
                        .toList());
        Row row = rowOf(query, selector.hashCode(), outcomeHash);
        if (!isRecent(row, outcomeHash, nowNanos)) {
            report.run();
            note(row, new Sent(outcomeHash, nowNanos));
        }
    }

    /** Returns the parts of a context that tell callers apart. */
    static List<Object> callerOf(CallContext context) {
        return List.of(
                context.token(),
                context.caller(),
                context.callerKind(),
                context.origin().map(Origin::api),
                context.origin().flatMap(Origin::address),
                context.namespace(),
                context.fallback());
    }

    private synchronized Row rowOf(Query query, int valuesHash, int outcomeHash) {
        Row separate = new Row(query, /* isShared= */ false, valuesHash);
        return sent.containsKey(separate) || separateRows.getOrDefault(query, 0) < SEPARATE_VALUES
                ? separate
                : new Row(query, /* isShared= */ true, outcomeHash);
    }

    private synchronized boolean isRecent(Row row, int outcomeHash, long nowNanos) {
        Sent last = sent.get(row);
        return last != null && last.outcomeHash() == outcomeHash && nowNanos - last.atNanos() < REPEAT_AFTER.toNanos();
    }

    private synchronized void note(Row row, Sent report) {
        if (sent.size() >= ROWS_MAX) {
            sent.clear();
            separateRows.clear();
        }
        if (sent.put(row, report) == null && !row.isShared()) {
            separateRows.merge(row.query(), 1, Integer::sum);
        }
    }
}
