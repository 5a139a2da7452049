// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.SelectionReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Limits the rows that one caller's query takes with its different values. The first values get a row each. Later ones share a row if they
 * select the same providers, and in the end if they have the same best provider. A shared row can only make a change look less safe. Thread-safe.
 */
public final class ValueRows {

    /** The rows for single values, and again the rows for whole selections. */
    static final int ROWS_MAX = 100;

    /** Once a query has too many values, a row makes room after this time without use. */
    private static final Duration RETENTION = Duration.ofDays(1);

    private static final String OTHER_VALUES = "(other values)";

    private record Query(CallerIdentity caller, long id) {}

    private final Map<Query, Integer> counts = new ConcurrentHashMap<>();

    private static Optional<Query> queryOf(Row row) {
        return row.topic.query instanceof RecordedQuery.Inferred inferred
                ? Optional.of(new Query(row.caller, inferred.report().question().id()))
                : Optional.empty();
    }

    void add(Row row) {
        queryOf(row).ifPresent(query -> counts.merge(query, 1, Integer::sum));
    }

    void recount(Collection<Row> rows) {
        Map<Query, Integer> current = new HashMap<>();
        rows.forEach(row -> queryOf(row).ifPresent(query -> current.merge(query, 1, Integer::sum)));
        counts.keySet().retainAll(current.keySet());
        counts.putAll(current);
    }

    boolean hasExpired(Row row, long nowMillis) {
        return nowMillis - row.lastSeenMillis(nowMillis) > RETENTION.toMillis()
                && queryOf(row).map(counts::get).orElse(0) > ROWS_MAX;
    }

    /** Returns a report in the form in which it is recorded. */
    SelectionReport fit(CallerIdentity caller, SelectionReport report, Predicate<SelectionReport> hasRow) {
        int rows = counts.getOrDefault(new Query(caller, report.question().id()), 0);
        if (rows < ROWS_MAX || report.question().isCutoff() || hasRow.test(report)) {
            return report;
        }
        SelectionReport whole = share(report, report.tags());
        return rows < 2 * ROWS_MAX || hasRow.test(whole)
                ? whole
                : share(report, report.tags().stream().limit(1).toList());
    }

    /**
     * Drops the reports that a {@linkplain SelectionReport.Question#CUTOFF cutoff} has outdated. No other report can replace a shared row, or the row of a value that
     * its copy has forgotten. A query with few values has neither, so its cutoff is dropped instead.
     */
    public static List<RecordedLookup> withoutOutdated(List<RecordedLookup> reports) {
        record Asker(
                String label, String token, Namespace namespace, boolean fallback, boolean interactive, long query) {}
        Map<Asker, List<RecordedLookup>> byAsker = reports.stream().collect(Collectors.groupingBy(row -> {
            CallerIdentity caller = row.caller();
            return new Asker(
                    caller.label(),
                    caller.tokenId(),
                    caller.namespace(),
                    caller.fallback(),
                    caller.interactive(),
                    questionOf(row).id());
        }));
        List<RecordedLookup> current = new ArrayList<>();
        for (List<RecordedLookup> rows : byAsker.values()) {
            boolean hasManyValues = rows.size() > ROWS_MAX
                    || rows.stream().anyMatch(row -> questionOf(row).values().equals(OTHER_VALUES));
            long cutoffMillis = rows.stream()
                    .filter(row -> questionOf(row).isCutoff())
                    .mapToLong(RecordedLookup::answeredMillis)
                    .max()
                    .orElse(Long.MIN_VALUE);
            rows.stream()
                    .filter(row -> hasManyValues
                            ? row.answeredMillis() >= cutoffMillis
                            : !questionOf(row).isCutoff())
                    .forEach(current::add);
        }
        return current;
    }

    /** Returns the question of a row that is a report. */
    public static SelectionReport.Question questionOf(RecordedLookup row) {
        return ((RecordedQuery.Inferred) row.query()).report().question();
    }

    private static SelectionReport share(SelectionReport report, List<String> tags) {
        SelectionReport.Question asked = report.question();
        long selection = SelectionReport.digest(new TreeSet<>(tags).toString());
        var shared = new SelectionReport.Question(asked.id(), selection, asked.text(), OTHER_VALUES, asked.concept());
        return new SelectionReport(shared, tags, report.terms(), report.judged());
    }
}
