// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import static io.tagbahn.semantics.internal.selection.SelectionReport.Question.OTHER_VALUES;

import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Limits the rows that one caller's query takes with its different values. The first values get a row each. Later ones share a row if they
 * select the same providers, and in the end if they have the same best provider. A shared row can only make a change look less safe.
 *
 * <p>A shared selection has the terms of only its last values, so each of the ontologies' terms also gets a row, which selects nothing. Thread-safe.
 */
public final class ValueRows {

    /** The rows for single values, and again the rows for whole selections. */
    static final int ROWS_MAX = 100;

    /** The rows for single terms, including those of the query itself. One further row stands for all terms. */
    static final int TERM_ROWS_MAX = 1_000 + SelectionReport.ENTRIES_MAX;

    /** Once a query has too many values, a row makes room after this time without use. */
    private static final Duration RETENTION = Duration.ofDays(1);

    /** The rows that count against one limit. */
    private record Query(CallerIdentity caller, long id, boolean hasOnlyTerms) {}

    private final Map<Query, Integer> counts = new ConcurrentHashMap<>();

    private static Optional<Query> queryOf(Row row) {
        return row.query() instanceof RecordedQuery.Inferred inferred
                ? Optional.of(new Query(row.caller, inferred.report().question().id(), hasOnlyTerms(inferred)))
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

    /** Returns the rows with a query's selections, unless each of its values has a row of its own. */
    List<Row> rowsIfMany(CallerIdentity caller, long id, Collection<Row> all) {
        Optional<Query> query = Optional.of(new Query(caller, id, /* hasOnlyTerms= */ false));
        List<Row> own = all.stream().filter(row -> queryOf(row).equals(query)).toList();
        boolean hasShared = own.stream()
                .anyMatch(row -> row.query() instanceof RecordedQuery.Inferred inferred
                        && inferred.report().question().values().equals(OTHER_VALUES));
        return hasShared || own.size() >= ROWS_MAX ? own : List.of();
    }

    boolean hasExpired(Row row, long nowMillis) {
        return nowMillis - row.lastSeenMillis(nowMillis) > RETENTION.toMillis()
                && queryOf(row).map(counts::get).orElse(0) > ROWS_MAX;
    }

    /** Returns the form in which the selection of a report is recorded. */
    SelectionReport fit(CallerIdentity caller, SelectionReport report, Predicate<SelectionReport> hasRow) {
        int rows = counts.getOrDefault(new Query(caller, report.question().id(), /* hasOnlyTerms= */ false), 0);
        if (rows < ROWS_MAX || report.question().isCutoff() || hasRow.test(report)) {
            return report;
        }
        SelectionReport whole = share(report, report.tags());
        return rows < 2 * ROWS_MAX || hasRow.test(whole)
                ? whole
                : share(report, report.tags().stream().limit(1).toList());
    }

    /** Returns the form in which one term of a report is recorded if its selection is shared. */
    SelectionReport fitTerm(
            CallerIdentity caller, SelectionReport report, String term, Predicate<SelectionReport> hasRow) {
        int rows = counts.getOrDefault(new Query(caller, report.question().id(), /* hasOnlyTerms= */ true), 0);
        SelectionReport single = onlyTerms(report, List.of(term));
        return rows < TERM_ROWS_MAX || hasRow.test(single) ? single : onlyTerms(report, SelectionReport.ALL_TERMS);
    }

    /**
     * Drops the selections that a {@linkplain SelectionReport.Question#CUTOFF cutoff} has outdated, but keeps their terms. No other report can replace a shared row, or the row of a value that
     * its copy has forgotten. A query with few values has neither, so its cutoff is dropped instead. It then outdates only
     * the hidden values that an upgraded caller seems to have reported again.
     */
    public static List<RecordedLookup> withoutOutdated(List<RecordedLookup> reports) {
        record Asker(
                String label, String token, Namespace namespace, boolean fallback, boolean interactive, long query) {}
        Map<Boolean, List<RecordedLookup>> byKind =
                reports.stream().collect(Collectors.partitioningBy(row -> hasOnlyTerms(row.query())));
        Map<Asker, List<RecordedLookup>> byAsker = byKind.getOrDefault(false, List.of()).stream()
                .collect(Collectors.groupingBy(row -> {
                    CallerIdentity caller = row.caller();
                    return new Asker(
                            caller.label(),
                            caller.tokenId(),
                            caller.namespace(),
                            caller.fallback(),
                            caller.interactive(),
                            questionOf(row).id());
                }));
        List<RecordedLookup> current = new ArrayList<>(byKind.getOrDefault(true, List.of()));
        for (List<RecordedLookup> rows : byAsker.values()) {
            boolean hasManyValues = rows.size() > ROWS_MAX
                    || rows.stream().anyMatch(row -> questionOf(row).values().equals(OTHER_VALUES));
            long cutoffMillis = rows.stream()
                    .filter(row -> questionOf(row).isCutoff())
                    .mapToLong(RecordedLookup::answeredMillis)
                    .max()
                    .orElse(Long.MIN_VALUE);
            for (RecordedLookup row : rows) {
                boolean isBeforeCutoff = row.answeredMillis() < cutoffMillis;
                if (hasManyValues && isBeforeCutoff) {
                    withoutSelection(row).ifPresent(current::add);
                } else if (hasManyValues
                        || !(questionOf(row).isCutoff() || (isBeforeCutoff && hasSuccessor(row, rows, cutoffMillis)))) {
                    current.add(row);
                }
            }
        }
        return current;
    }

    /** An upgraded caller reports a hidden value under a new id, so only the selections show whether it is still in use. */
    private static boolean hasSuccessor(RecordedLookup row, List<RecordedLookup> rows, long cutoffMillis) {
        return questionOf(row).hidesValues()
                && rows.stream()
                        .filter(later -> later.answeredMillis() >= cutoffMillis)
                        .map(ValueRows::reportOf)
                        .anyMatch(later -> !later.tags().isEmpty() && mayHaveSameValues(reportOf(row), later));
    }

    /** Returns false if the values that are shown differ, or if the reports disagree on a description that both have judged. */
    private static boolean mayHaveSameValues(SelectionReport earlier, SelectionReport later) {
        String[] words = earlier.question().values().split("[ =]", -1);
        String[] laterWords = later.question().values().split("[ =]", -1);
        return words.length <= laterWords.length
                && IntStream.range(0, words.length)
                        .allMatch(i -> words[i].equals(SparqlSelector.HIDDEN) || words[i].equals(laterWords[i]))
                && !rejectsAnyOf(earlier, later)
                && !rejectsAnyOf(later, earlier);
    }

    private static boolean rejectsAnyOf(SelectionReport report, SelectionReport other) {
        Set<String> selected = Set.copyOf(report.tags());
        return other.tags().stream()
                .filter(tag ->
                        !selected.contains(tag) && OwnedIri.subjectOf(tag).isPresent())
                .anyMatch(tag -> !report.judged().lacksAnyOf(List.of(tag)));
    }

    static Optional<RecordedLookup> withoutSelection(RecordedLookup row) {
        return Optional.of(onlyTerms(reportOf(row), reportOf(row).terms()))
                .filter(report -> !report.terms().isEmpty())
                .map(terms -> new RecordedLookup(
                        row.caller(),
                        new RecordedQuery.Inferred(terms, row.answeredMillis()),
                        row.network(),
                        row.firstSeenMillis(),
                        row.lastSeenMillis(),
                        /* watching= */ false,
                        List.of(),
                        LookupOutcome.NOTHING,
                        row.family(),
                        /* foundMillis= */ 0,
                        row.waivedMillis()));
    }

    /** Returns the question of a row that is a report. */
    public static SelectionReport.Question questionOf(RecordedLookup row) {
        return reportOf(row).question();
    }

    private static SelectionReport reportOf(RecordedLookup row) {
        return ((RecordedQuery.Inferred) row.query()).report();
    }

    /** Returns whether a row stands only for terms, and so finds nothing even if its caller does. */
    public static boolean hasOnlyTerms(RecordedQuery query) {
        return query instanceof RecordedQuery.Inferred inferred
                && inferred.report().question().values().equals(OTHER_VALUES)
                && inferred.report().tags().isEmpty()
                && inferred.report().judged().equals(JudgedDescriptions.NOT_READ);
    }

    private static SelectionReport onlyTerms(SelectionReport report, List<String> terms) {
        return new SelectionReport(shared(report, "terms " + terms), List.of(), terms, JudgedDescriptions.NOT_READ);
    }

    private static SelectionReport share(SelectionReport report, List<String> tags) {
        return new SelectionReport(
                shared(report, new TreeSet<>(tags).toString()),
                tags,
                report.terms(),
                report.judged(),
                report.patterns());
    }

    /** Returns the question of all values that have this in common. */
    private static SelectionReport.Question shared(SelectionReport report, String common) {
        SelectionReport.Question asked = report.question();
        return new SelectionReport.Question(
                asked.id(), SelectionReport.digest(common), asked.text(), OTHER_VALUES, asked.concept());
    }
}
