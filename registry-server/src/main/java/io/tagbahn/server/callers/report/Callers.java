// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.model.CallerList;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.ClusterLookups;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.RowSelection;
import io.tagbahn.server.listing.RegistrationFilter;
import io.tagbahn.server.listing.RegistrationReader;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.RecordFilter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Lists callers for one authorized request. */
public final class Callers {

    /** A caller that has not asked for this long, and does not watch, is no longer harmed. */
    private static final Duration HARM_WINDOW = Duration.ofMinutes(5);

    /** How long the rows of the other nodes may take to arrive, unless that is more than half of the request's time. */
    private static final Duration LISTING_PATIENCE = Duration.ofSeconds(30);

    private static final Duration SCRAPE_PATIENCE = Duration.ofSeconds(2);

    private final CallerRecord record;
    private final Principal reader;
    private final RegistrationFilter visibility;

    public Callers(CallerRecord record, Principal reader, RegistrationFilter visibility) {
        this.record = record;
        this.reader = reader;
        this.visibility = visibility;
    }

    /**
     * Lists those who ask in the caller's namespace, and those who reach it through their fallback lists.
     *
     * @param bytesMax the size limit of the rows together
     */
    public CompletionStage<CallerList> list(CallersQuery query, long bytesMax, long deadlineNanos) {
        record.sources().namespaces().checkCaughtUp();
        Set<Namespace> asking = record.sources().namespaces().all().stream()
                .map(NamespaceInfo::name)
                .filter(other -> record.sources().namespaces().fallback(other).contains(reader.namespace()))
                .collect(Collectors.toCollection(HashSet::new));
        asking.add(reader.namespace());
        CallerReport report = new CallerReport(record, reader, visibility, query, bytesMax);
        return record.limited(
                () -> read(asking, query, report, ForkJoinPool.commonPool(), LISTING_PATIENCE, deadlineNanos));
    }

    /** Returns the rows of the programs in the caller's namespace that want something and no longer get it. */
    public CompletionStage<List<CallerRow>> unmet(Executor executor, long deadlineNanos) {
        OptionalLong since = OptionalLong.of(record.local().nowMillis() - HARM_WINDOW.toMillis());
        CallersQuery query =
                new CallersQuery(Optional.empty(), Optional.empty(), since, true, List.of(), CallersQuery.LIMIT_MAX);
        return read(
                        Set.of(reader.namespace()),
                        query,
                        new CallerReport(record, reader, visibility, query, Long.MAX_VALUE),
                        executor,
                        SCRAPE_PATIENCE,
                        deadlineNanos)
                .thenApply(list -> list.callers().stream()
                        .filter(row -> !row.interactive())
                        .toList());
    }

    /** Returns whether any caller in the reader's namespace has reported a question, with whatever values. */
    public CompletionStage<Boolean> hasReport(SelectionReport.Question question, long deadlineNanos) {
        Optional<Set<Integer>> digests = Optional.of(Set.of(RowSelection.digest(question.text())));
        return record.collect(
                        new RowSelection(Set.of(reader.namespace()), OptionalLong.empty(), digests, false),
                        deadlineNanos)
                .thenApply(rows -> rows.lookups().stream()
                        .anyMatch(row -> row.query() instanceof RecordedQuery.Inferred inferred
                                && inferred.report().question().id() == question.id()));
    }

    private CompletionStage<CallerList> read(
            Set<Namespace> asking,
            CallersQuery query,
            CallerReport report,
            Executor executor,
            Duration patience,
            long deadlineNanos) {
        if (reader.id().equals(Access.ANONYMOUS)) {
            return CompletableFuture.completedFuture(new CallerList(
                    List.of(),
                    0,
                    record.local().nowMillis(),
                    List.of("Callers are listed only to requests with a token.")));
        }
        Runnable checkDeadline = () -> record.sources().deadlineCheck().accept(deadlineNanos);
        LongSupplier rowsDeadline = () -> {
            long nowNanos = record.sources().ticker().getAsLong();
            return nowNanos + Math.min(patience.toNanos(), (deadlineNanos - nowNanos) / 2);
        };
        Scans scans = new Scans(executor, deadlineNanos);
        return firstRows(asking, query, scans, rowsDeadline)
                .thenComposeAsync(
                        recorded -> query.unmet()
                                ? readUnanswered(recorded, report, scans, checkDeadline)
                                        .thenCompose(samples -> allRowsLike(samples, asking, rowsDeadline))
                                        .thenAcceptAsync(report::expand, executor)
                                : scans.read(report.begin(recorded), report::add),
                        executor)
                .thenComposeAsync(done -> CallerNames.read(record, report.rows(), executor, deadlineNanos), executor)
                .thenApplyAsync(names -> report.finish(scans.reason, names, checkDeadline), executor);
    }

    /** Begins the report with the queries that may find nothing, and returns those that do. */
    private CompletionStage<List<RecordedLookup>> readUnanswered(
            ClusterLookups samples, CallerReport report, Scans scans, Runnable checkDeadline) {
        OpenQueries open = new OpenQueries(record, report.closure(), samples.lookups(), checkDeadline);
        return scans.read(open.namespaces(), open::filter, open::add)
                .thenApplyAsync(
                        done -> {
                            report.begin(
                                    new ClusterLookups(open.rows(), samples.knownSinceMillis(), samples.incomplete()));
                            open.registrations().forEach(report::add);
                            return report.unanswered(checkDeadline);
                        },
                        scans.executor);
    }

    /** Reads the rows that a query may select. For unmet callers, one row of each query tells which others are needed. */
    private CompletionStage<ClusterLookups> firstRows(
            Set<Namespace> asking, CallersQuery query, Scans scans, LongSupplier deadlineNanos) {

        if (query.unmet() || (query.service().isEmpty() && query.without().isEmpty())) {
            return record.collect(
                    new RowSelection(asking, query.sinceMillis(), Optional.empty(), query.unmet()),
                    deadlineNanos.getAsLong());
        }
        Set<Namespace> answering = new HashSet<>(record.sources().namespaces().fallback(reader.namespace()));
        answering.add(reader.namespace());
        Set<InstanceId> without = new HashSet<>(query.without());
        List<RegistrationView> instances = new ArrayList<>();
        Consumer<RegistrationView> select = each -> {
            if (query.service()
                    .map(each.instance().serviceName().value()::equals)
                    .orElseGet(() -> without.contains(each.instance().id()))) {
                instances.add(each);
            }
        };
        return scans.read(answering, namespace -> subject(query, namespace), select)
                .thenComposeAsync(
                        done -> record.concerning(
                                asking,
                                query.sinceMillis(),
                                new ConcernedQueries(
                                        instances,
                                        query.service().stream().toList(),
                                        record.sources().closure().get()),
                                deadlineNanos.getAsLong()),
                        scans.executor);
    }

    /** Returns the filter for the instances whose callers are sought. */
    private static Optional<RecordFilter> subject(CallersQuery query, Namespace namespace) {
        RecordFilter.Builder filter = new RecordFilter.Builder(namespace);
        query.service()
                .ifPresentOrElse(filter::addService, () -> query.without().forEach(filter::addId));
        return filter.build();
    }

    /** Includes old rows, because a caller may have found its instances long ago through another node. */
    private CompletionStage<List<RecordedLookup>> allRowsLike(
            List<RecordedLookup> samples, Set<Namespace> asking, LongSupplier deadlineNanos) {
        return samples.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : record.rowsLike(samples, asking, OptionalLong.empty(), deadlineNanos.getAsLong())
                        .thenApply(ClusterLookups::lookups);
    }

    /** The reads of registrations for one listing, which run one at a time. */
    private final class Scans {
        final Executor executor;
        final long deadlineNanos;
        DegradedReason reason = DegradedReason.NONE;

        Scans(Executor executor, long deadlineNanos) {
            this.executor = executor;
            this.deadlineNanos = deadlineNanos;
        }

        CompletionStage<Void> read(Map<Namespace, Optional<RecordFilter>> filters, Consumer<RegistrationView> visitor) {
            return read(filters.keySet(), namespace -> filters.getOrDefault(namespace, Optional.empty()), visitor);
        }

        /** @param filter is asked before each batch, on the executor */
        CompletionStage<Void> read(
                Set<Namespace> namespaces,
                Function<Namespace, Optional<RecordFilter>> filter,
                Consumer<RegistrationView> visitor) {
            CompletionStage<Void> all = CompletableFuture.completedFuture(null);
            for (Namespace namespace : namespaces) {
                all = all.thenComposeAsync(
                                before -> RegistrationReader.filtered(
                                                record.sources().cluster(), namespace, () -> filter.apply(namespace))
                                        .forEach(visitor, executor, deadlineNanos),
                                executor)
                        .thenAccept(scanned -> reason = reason.worst(scanned));
            }
            return all;
        }
    }
}
