// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CallerKind;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Origin;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.CallerIdentity;
import io.tagbahn.server.callers.CallerLog;
import io.tagbahn.server.callers.ClusterLookups;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.Replay;
import io.tagbahn.server.callers.RowSelection;
import io.tagbahn.server.callers.cluster.ClusterRecord;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.namespace.Namespaces;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The record of callers. Every read of instances through a gateway or the mirror passes it, including those
 * that a cache answers. A request without an {@link Origin} is the node's own, and is not recorded. Thread-safe.
 */
public final class CallerRecord {

    private static final Logger log = LoggerFactory.getLogger(CallerRecord.class);

    /** Naming callers by their addresses takes a count at the homes, which gets at most a hundredth of the time. */
    private static final int REST_PER_NAMING = 100;

    private static final Duration NAMING_REST_MIN = Duration.ofSeconds(10);
    private static final Duration NAMING_REST_MAX = CallerLog.ADDRESS_TRUST.dividedBy(2);

    private static final Duration NAMING_TIMEOUT = Duration.ofSeconds(30);

    /** The most listings of callers at once, because each merges the record in memory. */
    private static final int LISTINGS_MAX = 4;

    /** What reports read besides the record. */
    public record Sources(
            Access access,
            Namespaces namespaces,
            Supplier<Cluster> cluster,
            Supplier<TermClosure> closure,
            LongSupplier ticker,
            LongConsumer deadlineCheck) {}

    private final CallerLog lookups;
    private final Sources sources;
    private final LongSupplier ticker;
    private final Semaphore listings = new Semaphore(LISTINGS_MAX);
    private volatile @Nullable ClusterRecord cluster;
    private volatile Function<RegistrationView, Replay.ForeignView> foreignViews = any -> Replay.ForeignView.ANY;
    private volatile Set<String> monitors = Set.of();

    public CallerRecord(Sources sources) {
        this.sources = sources;
        this.ticker = sources.ticker();
        this.lookups = new CallerLog(
                sources.access()::epochMillis, Runtime.getRuntime().maxMemory());
    }

    Sources sources() {
        return sources;
    }

    /** Returns this node's part, for the composition root. */
    public CallerLog local() {
        return lookups;
    }

    /** Sets how rows are interpreted. Call it before the node serves requests. */
    public void configure(Function<RegistrationView, Replay.ForeignView> views, List<String> monitorNames) {
        foreignViews = views;
        monitors = Set.copyOf(monitorNames);
    }

    /** Returns true if a caller only observes instances, so that it blocks no change and raises no alert. */
    public boolean isMonitor(CallerIdentity caller) {
        return caller.name().equals(CallerRow.PROMETHEUS) || (!monitors.isEmpty() && monitors.contains(caller.label()));
    }

    public Replay.ForeignView foreignView(RegistrationView registration) {
        return foreignViews.apply(registration);
    }

    /**
     * Joins the parts of the other nodes, and starts to name callers.
     *
     * @param thread the one that sweeps the {@link #local} part
     */
    public void start(ClusterRecord record, Scheduler thread) {
        cluster = record;
        thread.after(NAMING_REST_MIN, () -> nameCallers(thread, NAMING_REST_MIN));
    }

    // ------------------------------------------------------------ recording

    /** Runs and records a lookup, whether or not it succeeds. */
    public <T> CompletionStage<T> lookUp(
            Principal principal,
            CallContext context,
            RecordedQuery base,
            Supplier<CompletionStage<T>> lookup,
            Function<T, Stream<Instance>> found) {
        if (context.origin().isEmpty()) {
            return lookup.get();
        }
        Origin origin = context.origin().get();
        RecordedQuery query = origin.port().isEmpty() ? base : new RecordedQuery.AtPort(base, origin.port());
        CallerIdentity caller = caller(principal, context, origin, MeaningSince.EVER);
        CompletionStage<T> result;
        try {
            result = lookup.get();
        } catch (RegistryException e) {
            lookups.lookedUp(caller, query, network(origin), origin.family(), Stream::empty);
            throw e;
        }
        if (result instanceof CompletableFuture<T> done && done.isDone() && !done.isCompletedExceptionally()) {
            lookups.lookedUp(
                    caller,
                    query,
                    network(origin),
                    origin.family(),
                    () -> found.apply(done.join())); // saves a stage in local lookups
            return result;
        }
        return result.whenComplete((value, error) -> lookups.lookedUp(
                caller,
                query,
                network(origin),
                origin.family(),
                () -> error == null ? found.apply(value) : Stream.empty()));
    }

    /** Runs and records a long poll. One without an origin serves event streams, whose callers were recorded when they opened them. */
    public <T> CompletionStage<T> watch(
            Principal principal,
            CallContext context,
            RecordedQuery query,
            MeaningSince since,
            boolean isFirst,
            Supplier<CompletionStage<T>> poll,
            Function<T, Stream<Instance>> found) {
        Optional<CallerLog.OpenPoll> open = context.origin()
                .map(origin ->
                        lookups.watching(caller(principal, context, origin, since), query, network(origin), isFirst));
        Runnable end = () -> open.ifPresent(CallerLog.OpenPoll::end);
        CompletionStage<T> result;
        try {
            result = poll.get();
        } catch (RuntimeException e) {
            end.run();
            throw e;
        }
        return result.whenComplete((value, error) -> {
            Optional<CompletionStage<?>> stream = context.origin().flatMap(Origin::stream);
            if (error == null && stream.isPresent()) {
                stream.get().thenRun(end);
            } else {
                end.run();
            }
            if (error == null && open.isPresent()) {
                open.get().answered(() -> found.apply(value));
            } else if (error == null) {
                found(principal, context, query, () -> found.apply(value));
            }
        });
    }

    /** Records a query whose result is either irrelevant or passed to {@link #found}. See {@link CallerLog#asked}. */
    public Runnable asked(Principal principal, CallContext context, RecordedQuery query) {
        return context.origin()
                .map(origin ->
                        lookups.asked(caller(principal, context, origin, MeaningSince.EVER), query, network(origin)))
                .orElse(() -> {});
    }

    public void reported(Principal principal, CallContext context, SelectionReport.Delivery delivery) {
        context.origin()
                .ifPresent(origin -> lookups.reported(
                        caller(principal, context, origin, MeaningSince.EVER),
                        network(origin),
                        delivery,
                        sources.closure().get()::mentions));
    }

    /** See {@link CallerLog#outdate}. */
    public void outdate(Principal principal, CallContext context, long query, long sinceMillis, long untilMillis) {
        context.origin()
                .ifPresent(origin -> lookups.outdate(
                        caller(principal, context, origin, MeaningSince.EVER), query, sinceMillis, untilMillis));
    }

    public void found(Principal principal, CallContext context, RecordedQuery query, Supplier<Stream<Instance>> found) {
        lookups.found(principal.namespace(), context.fallback(), query, found);
    }

    private static CallerIdentity caller(Principal principal, CallContext context, Origin origin, MeaningSince since) {
        return new CallerIdentity(
                context.caller().orElse(""),
                false,
                context.caller().isPresent() ? null : origin.address().orElse(null),
                principal.id(),
                origin.api(),
                principal.namespace(),
                context.fallback(),
                context.callerKind() == CallerKind.PERSON,
                since);
    }

    private static int network(Origin origin) {
        return origin.address().hashCode();
    }

    // ------------------------------------------------------------ naming

    private void nameCallers(Scheduler thread, Duration lastRest) {
        long beganNanos = ticker.getAsLong();
        CompletionStage<Void> all = CompletableFuture.completedFuture(null);
        for (Namespace namespace : lookups.takeNamespacesToName()) {
            Set<InetAddress> addresses = lookups.addressesToName(namespace);
            all = all.thenCompose(before -> CallerNames.servicesAt(
                            sources.cluster().get(),
                            namespace,
                            addresses,
                            thread,
                            ticker.getAsLong() + NAMING_TIMEOUT.toNanos()))
                    .thenAcceptAsync(
                            found -> found.ifPresent(
                                    services -> lookups.name(namespace, services, lastRest.multipliedBy(2))),
                            thread);
        }
        all.whenComplete((done, error) -> {
            if (error != null) {
                log.debug("cannot name callers by their addresses", error);
            }
            Duration due = Duration.ofNanos(ticker.getAsLong() - beganNanos).multipliedBy(REST_PER_NAMING);
            Duration rest = Collections.max(List.of(NAMING_REST_MIN, Collections.min(List.of(due, NAMING_REST_MAX))));
            thread.after(rest, () -> nameCallers(thread, rest));
        });
    }

    // ------------------------------------------------------------ reading

    /**
     * Merges the rows of all nodes. Never fails.
     *
     * @param namespaces empty for all
     */
    public CompletionStage<ClusterLookups> collect(
            Set<Namespace> namespaces, OptionalLong sinceMillis, long deadlineNanos) {
        return collect(new RowSelection(namespaces, sinceMillis), deadlineNanos);
    }

    /** Returns at least the rows that may find one of the instances, and those of whole listings. Never fails. */
    public CompletionStage<ClusterLookups> concerning(
            Set<Namespace> namespaces,
            OptionalLong sinceMillis,
            List<RegistrationView> instances,
            TermClosure closure,
            long deadlineNanos) {
        return concerning(namespaces, sinceMillis, new ConcernedQueries(instances, List.of(), closure), deadlineNanos);
    }

    /** Reads one row of each query, and then all rows of the queries that matter. */
    CompletionStage<ClusterLookups> concerning(
            Set<Namespace> namespaces, OptionalLong sinceMillis, ConcernedQueries concerned, long deadlineNanos) {
        // A node that hangs must leave time for the second round.
        long halfwayNanos = deadlineNanos - (deadlineNanos - ticker.getAsLong()) / 2;
        return collect(
                        new RowSelection(namespaces, sinceMillis, Optional.of(concerned.nameDigests()), true),
                        halfwayNanos)
                .thenComposeAsync(
                        samples -> rowsLike(
                                        concerned.among(samples.lookups(), this::foreignView),
                                        namespaces,
                                        sinceMillis,
                                        deadlineNanos)
                                .thenApply(rows -> withGapsOf(samples, rows)),
                        ForkJoinPool.commonPool());
    }

    private static ClusterLookups withGapsOf(ClusterLookups samples, ClusterLookups rows) {
        return new ClusterLookups(
                rows.lookups(),
                Math.max(samples.knownSinceMillis(), rows.knownSinceMillis()),
                Stream.concat(samples.incomplete().stream(), rows.incomplete().stream())
                        .distinct()
                        .toList());
    }

    /** Returns at least the rows that have the query of one of the samples. */
    CompletionStage<ClusterLookups> rowsLike(
            List<RecordedLookup> samples, Set<Namespace> namespaces, OptionalLong sinceMillis, long deadlineNanos) {
        Set<Integer> digests =
                samples.stream().map(row -> RowSelection.digest(row.query())).collect(Collectors.toSet());
        return collect(new RowSelection(namespaces, sinceMillis, Optional.of(digests), false), deadlineNanos);
    }

    CompletionStage<ClusterLookups> collect(RowSelection selection, long deadlineNanos) {
        ClusterRecord record = cluster;
        // A node starts the record before it serves its first request, so until then nobody has asked.
        return record == null
                ? CompletableFuture.completedFuture(new ClusterLookups(List.of(), lookups.nowMillis(), List.of()))
                : record.collect(selection, deadlineNanos).thenApply(this::withoutReplacedReports);
    }

    /**
     * A caller stays the same when its address changes or its token ends. Two valid tokens keep their own reports, because they may
     * see different providers, and because a name is only a claim.
     */
    private ClusterLookups withoutReplacedReports(ClusterLookups merged) {
        record Asker(
                String label, Namespace namespace, boolean fallback, boolean interactive, RecordedQuery question) {}
        Map<Boolean, List<RecordedLookup>> byInfers = merged.lookups().stream()
                .collect(Collectors.partitioningBy(row -> row.query() instanceof RecordedQuery.Inferred));
        List<RecordedLookup> newestFirst = new ArrayList<>(byInfers.getOrDefault(true, List.of()));
        newestFirst.sort(
                Comparator.comparingLong(RecordedLookup::answeredMillis).reversed());
        Map<Asker, Map<String, RecordedLookup>> reports = new HashMap<>();
        for (RecordedLookup row : newestFirst) {
            CallerIdentity caller = row.caller();
            Asker asker = new Asker(
                    caller.label(),
                    caller.namespace(),
                    caller.fallback(),
                    caller.interactive(),
                    row.query().key());
            Map<String, RecordedLookup> byToken = reports.computeIfAbsent(asker, first -> new LinkedHashMap<>());
            boolean hasSuccessor = !byToken.isEmpty()
                    && sources.access().byId(caller.tokenId()).isEmpty();
            byToken.merge(
                    hasSuccessor ? byToken.keySet().iterator().next() : caller.tokenId(), row, RecordedLookup::merge);
        }
        List<RecordedLookup> rows = new ArrayList<>(byInfers.getOrDefault(false, List.of()));
        rows.addAll(QuestionVersions.current(
                reports.values().stream()
                        .flatMap(byToken -> byToken.values().stream())
                        .toList(),
                token -> sources.access().byId(token).isPresent(),
                lookups.nowMillis()));
        return new ClusterLookups(rows, merged.knownSinceMillis(), merged.incomplete());
    }

    /** @throws Overloaded if too many listings are in progress */
    public <T> CompletionStage<T> limited(Supplier<CompletionStage<T>> listing) {
        if (!listings.tryAcquire()) {
            throw new Overloaded(
                    "too many concurrent listings of callers (limit " + LISTINGS_MAX + ")",
                    Signal.RETRY_AFTER,
                    Optional.of(Duration.ofMillis(200)));
        }
        return CompletableFuture.completedFuture(listing)
                .thenCompose(Supplier::get)
                .whenComplete((result, error) -> listings.release());
    }

    /** See {@link ClusterRecord#noteRestore}. */
    public void noteRestore() {
        Optional.ofNullable(cluster).ifPresent(ClusterRecord::noteRestore);
    }
}
