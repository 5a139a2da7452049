// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.Replay;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.RecordFilter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The queries for which a scan has not yet found an instance. One instance settles a query, so the scan's filter narrows with every batch, and a
 * healthy service costs about one record. A query that is open at the end has been given all records that it can find. Not thread-safe.
 */
final class OpenQueries {

    private static final Optional<RecordFilter> NOTHING = new RecordFilter.Builder(Namespace.DEFAULT).build();

    private final CallerRecord record;
    private final TermClosure closure;
    private final Runnable checkDeadline;
    private final List<RegistrationView> read = new ArrayList<>();
    private List<RecordedLookup> open;
    private Map<Namespace, Optional<RecordFilter>> filters;

    /** The number of registrations in {@link #read} that the open queries have been asked against. */
    private int examined;

    /** @param rows one for each query; those of whole listings are never unmet */
    OpenQueries(CallerRecord record, TermClosure closure, List<RecordedLookup> rows, Runnable checkDeadline) {
        this.record = record;
        this.closure = closure;
        this.checkDeadline = checkDeadline;
        this.open = rows.stream()
                .filter(row -> !(row.query() instanceof RecordedQuery.Everything))
                .toList();
        this.filters = findable(open);
    }

    /** Returns the namespaces to scan. */
    Set<Namespace> namespaces() {
        return Set.copyOf(filters.keySet());
    }

    void add(RegistrationView registration) {
        read.add(registration);
    }

    /** Returns the filter for the next batch of a namespace. */
    Optional<RecordFilter> filter(Namespace namespace) {
        settle();
        return filterOf(filters, namespace);
    }

    List<RecordedLookup> rows() {
        settle();
        return open;
    }

    /** Returns the registrations that the open queries can find. */
    List<RegistrationView> registrations() {
        settle();
        return selected(filters, read);
    }

    private void settle() {
        List<RegistrationView> batch = read.subList(examined, read.size());
        if (batch.isEmpty()) {
            return;
        }
        // A query by concept has to index its records, so it is not given those of the queries by name.
        List<RecordedLookup> left = new ArrayList<>();
        open.stream()
                .collect(Collectors.partitioningBy(row -> row.query() instanceof RecordedQuery.Entries
                        || row.query().base() instanceof RecordedQuery.Service))
                .values()
                .forEach(rows -> left.addAll(unanswered(rows, batch)));
        examined = read.size();
        if (left.size() < open.size()) {
            open = left;
            filters = findable(open);
        }
    }

    private List<RecordedLookup> unanswered(List<RecordedLookup> rows, List<RegistrationView> batch) {
        CallerReplay replay = new CallerReplay(record, closure, rows);
        for (RegistrationView registration : selected(findable(rows), batch)) {
            if (registration.status() == InstanceStatus.UP) {
                replay.add(registration, Replay.Standing.AVAILABLE);
            }
        }
        // The nodes' rows of one query may differ in the meanings that they keep, and stand or fall together.
        Set<CallerReplay.Topic> topics = new HashSet<>();
        for (RecordedLookup row : rows) {
            checkDeadline.run();
            if (!replay.staysAnswered(row)) {
                topics.add(replay.topic(row));
            }
        }
        return rows.stream().filter(row -> topics.contains(replay.topic(row))).toList();
    }

    private Map<Namespace, Optional<RecordFilter>> findable(List<RecordedLookup> rows) {
        return new CallerReplay(record, closure, List.of()).findable(rows, List.of());
    }

    private static List<RegistrationView> selected(
            Map<Namespace, Optional<RecordFilter>> filters, List<RegistrationView> registrations) {
        return registrations.stream()
                .filter(each -> FindableRecords.selects(
                        filterOf(filters, each.instance().namespace()), each.instance(), each.tags()))
                .toList();
    }

    private static Optional<RecordFilter> filterOf(
            Map<Namespace, Optional<RecordFilter>> filters, Namespace namespace) {
        return filters.getOrDefault(namespace, NOTHING);
    }
}
