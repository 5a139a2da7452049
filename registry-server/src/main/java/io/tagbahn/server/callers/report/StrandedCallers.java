// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.model.CallerRow;
import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.semantics.internal.selection.SelectionReport.Question;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The callers that a change leaves with no instance, in one row for each caller and query, however many values it has bound. Not thread-safe. */
final class StrandedCallers {

    private record Key(String caller, String query, String api, Namespace namespace) {}

    private final Map<Key, CallerRow> rows = new TreeMap<>(Comparator.comparing(Key::caller)
            .thenComparing(Key::query)
            .thenComparing(Key::api)
            .thenComparing(Key::namespace));

    static RecordedLookup withoutValues(RecordedLookup row) {
        if (!(row.query() instanceof RecordedQuery.Inferred inferred)) {
            return row;
        }
        SelectionReport report = inferred.report();
        Question asked = report.question();
        Question unbound = new Question(asked.id(), 0, asked.text(), "", asked.concept());
        return row.as(
                row.caller(),
                new RecordedQuery.Inferred(
                        new SelectionReport(unbound, report.tags(), report.terms(), report.judged()),
                        inferred.atMillis()));
    }

    /** @param query the row's query {@linkplain #withoutValues without values}, which is shown unless all its rows have the same ones */
    void add(CallerRow row, String query) {
        rows.merge(
                new Key(row.caller(), query, row.api(), row.namespace()),
                row,
                (one, other) -> merge(one, other, query));
    }

    private static CallerRow merge(CallerRow one, CallerRow other, String query) {
        List<String> services = Stream.concat(one.services().stream(), other.services().stream())
                .distinct()
                .sorted()
                .toList();
        int listed = Math.min(services.size(), CallerRow.SERVICES_MAX);
        return new CallerRow(
                one.caller(),
                one.namespace(),
                one.api(),
                one.query().equals(other.query()) ? one.query() : query,
                services.subList(0, listed),
                one.unavailableServices(),
                Math.max(services.size() - listed, Math.max(one.servicesOmitted(), other.servicesOmitted())),
                Math.max(one.lastSeenMillis(), other.lastSeenMillis()),
                one.watching() || other.watching(),
                one.unmet(),
                one.interactive(),
                one.monitor(),
                one.infers(),
                List.of());
    }

    int size() {
        return rows.size();
    }

    List<CallerRow> first(int max) {
        return rows.values().stream().limit(max).toList();
    }
}
