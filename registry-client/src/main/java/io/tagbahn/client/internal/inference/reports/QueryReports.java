// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.reports;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.OntologyMirror;
import io.tagbahn.client.internal.inference.mirror.OntologySource;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.ranking.SelectionReports.Content;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the registry which queries the client answers itself, so that the record of callers has the application's
 * question. A query that is in use is sent once per interval. With a reasoner, it is sent as a {@link SelectionReport},
 * and again whenever that changes. Reports go out in rounds, one round at a time, and only closing the client waits for
 * them. Thread-safe.
 */
public final class QueryReports {

    private static final Logger log = LoggerFactory.getLogger(QueryReports.class);

    private static final Duration INTERVAL = Duration.ofMinutes(1);

    /** Shortens each interval at random, so that callers that start together drift apart. */
    private static final Duration JITTER = Duration.ofSeconds(10);

    /** The pause after an outage, and between two reports that differ only in the judged descriptions. */
    private static final Duration PAUSE = Duration.ofSeconds(5);

    /** The changes of a selection within this time share one report. */
    private static final Duration CHANGE_DELAY = Duration.ofMillis(500);

    /**
     * Beyond this number of queries, those that have been sent are forgotten, and are thus sent again at their next
     * use.
     */
    private static final int QUERIES_MAX = 2_000;

    private static final int CALLS_MAX = 16;

    /** The matches of an answer, and what was consulted for it. */
    public record Selected(List<SemanticMatch> matches, Lag lag) {

        /** An invalid query selects nothing. Any other failure says nothing about the selection. */
        public static Optional<Selected> after(Throwable failure) {
            return Failures.isInvalidRequest(Failures.of(failure))
                    ? Optional.of(new Selected(List.of(), new Lag()))
                    : Optional.empty();
        }
    }

    /** Returns the newest answer to a query, or empty if there is none yet. */
    public interface Source extends Supplier<Optional<Selected>> {}

    /** What is known about one query. */
    private static final class Usage {
        volatile long usedNanos;
        volatile long dueNanos;
        volatile long sentNanos;
        volatile boolean wasEverSent;
        final AtomicLong reportMillis = new AtomicLong();

        /** What the registry has; empty if a report is due even without a change. */
        volatile Optional<Content> sent = Optional.empty();
    }

    private record Pending(HostQuery query, Usage usage, Source source) {}

    private final ClientContext runtime;
    private final ClientContext reader;
    private final OntologySource ontologies;
    private final ReportWriter writer;
    private final RepeatedSelections repeated;
    private final CoalescingTask sendTask;
    private final Map<HostQuery, Usage> usages = new ConcurrentHashMap<>();

    /** The greatest lead of a node's clock over the client's ticker, by which reports stay in order on all nodes. */
    private final AtomicLong clockOffsetMillis = new AtomicLong(Long.MIN_VALUE);

    @GuardedBy("this")
    private final Map<HostQuery, Pending> pending = new LinkedHashMap<>();

    /** Completes when nothing is pending or on its way. */
    @GuardedBy("this")
    private CompletableFuture<Void> flushed = CompletableFuture.completedFuture(null);

    /** Starts the next round, which otherwise waits for its delay. */
    @GuardedBy("this")
    private CompletableFuture<Void> nextRound = new CompletableFuture<>();

    @GuardedBy("this")
    private boolean isInOutage;

    public QueryReports(ClientContext runtime, OntologySource ontologies) {
        this.runtime = runtime;
        this.ontologies = ontologies;
        this.reader = reportsQueries() ? runtime.unrecorded() : runtime;
        this.writer = new ReportWriter(ontologies, runtime::sharedSecret);
        this.repeated = new RepeatedSelections(ontologies::registryMentions);
        this.sendTask = new CoalescingTask(runtime.inference(), runtime.timer(), this::runRound);
    }

    private boolean reportsQueries() {
        return ontologies instanceof OntologyMirror || ontologies.readsTags();
    }

    /** Returns the view that reads tags and hosts. Its reads of hosts are recorded only if the queries are not. */
    public ClientContext reader() {
        return reader;
    }

    /** Notes that the application asks a query. */
    public void used(HostQuery query, Source source) {
        long nowNanos = runtime.nanos().getAsLong();
        Usage usage = usages.get(query);
        if (usage != null && nowNanos - usage.dueNanos < 0) {
            usage.usedNanos = nowNanos;
        } else if (reportsQueries() && !runtime.isClosed()) {
            renew(query, source, nowNanos);
        }
    }

    /**
     * Notes a new selection. Most of those for new values repeat one that the registry already has.
     *
     * @param isRepeated whether the values had an earlier one, whose report this one must replace
     */
    public void selected(SparqlSelector selector, Selected selected, boolean isRepeated) {
        Source source = () -> Optional.of(selected);
        if ((isRepeated && usages.containsKey(selector))
                || !repeated.isRedundant(selector, selected, runtime.nanos().getAsLong())) {
            synchronized (this) {
                used(selector, source);
                Optional.ofNullable(usages.get(selector)).ifPresent(usage -> usage.wasEverSent = true);
                answered(selector, source);
            }
        } else if (usages.containsKey(selector)) {
            used(selector, source);
        }
    }

    private synchronized void renew(HostQuery query, Source source, long nowNanos) {
        // While a burst keeps all queries pending, there is nothing to forget.
        if (usages.size() >= QUERIES_MAX && pending.size() < QUERIES_MAX) {
            usages.keySet().retainAll(pending.keySet());
        }
        if (usages.size() < QUERIES_MAX) {
            Usage usage = usages.computeIfAbsent(query, first -> new Usage());
            usage.usedNanos = nowNanos;
            usage.dueNanos =
                    nowNanos + INTERVAL.toNanos() - runtime.polling().random().nextLong(JITTER.toNanos());
            usage.sent = Optional.empty();
            enqueue(pending.getOrDefault(query, new Pending(query, usage, source)));
        }
    }

    /**
     * Notes a new answer to a query. Call it before the application gets the answer, because it may then close the
     * client.
     */
    public void answered(HostQuery query, Source source) {
        Usage usage = usages.get(query);
        if (usage != null && !ontologies.infersLikeTheRegistry() && !runtime.isClosed()) {
            enqueue(new Pending(query, usage, source));
        }
    }

    private synchronized void enqueue(Pending report) {
        pending.put(report.query(), report);
        if (flushed.isDone()) {
            flushed = new CompletableFuture<>();
            runtime.finishOnClose(flushed, this::hurry);
            schedule(CHANGE_DELAY);
        }
        if (report.usage().sent.isEmpty() && !isInOutage) {
            hurry();
        }
    }

    private synchronized void hurry() {
        nextRound.complete(null);
    }

    private synchronized void schedule(Duration delay) {
        CompletableFuture<Void> start = nextRound;
        runtime.polling().after(delay, () -> start.complete(null));
        CompletionStage<Void> due = start;
        due.thenRun(sendTask::request);
    }

    private void runRound() {
        Deque<Pending> round;
        synchronized (this) {
            round = new ArrayDeque<>(pending.values());
            pending.clear();
            nextRound = new CompletableFuture<>();
        }
        sendAll(round).whenComplete((done, error) -> endRound(round, error != null));
    }

    /** Removes the reports from the queue as they are sent, and fails at the first outage. */
    private CompletionStage<Void> sendAll(Deque<Pending> round) {
        CompletableFuture<?>[] calls =
                round.stream().limit(CALLS_MAX).map(this::sendUnlessRefused).toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(calls)
                .thenComposeAsync(
                        done -> {
                            Stream.of(calls).forEach(call -> round.remove());
                            return round.isEmpty() ? CompletableFuture.completedFuture(null) : sendAll(round);
                        },
                        runtime.inference());
    }

    private synchronized void endRound(Deque<Pending> unsent, boolean hasFailed) {
        isInOutage = hasFailed;
        unsent.forEach(this::postpone);
        if (pending.isEmpty() || (hasFailed && runtime.isClosed())) {
            flushed.complete(null);
        } else if (runtime.isClosed()) {
            sendTask.request();
        } else {
            schedule(hasFailed ? PAUSE : CHANGE_DELAY);
        }
    }

    private synchronized void postpone(Pending report) {
        if (pending.size() < QUERIES_MAX) {
            pending.putIfAbsent(report.query(), report);
        }
    }

    private CompletableFuture<?> sendUnlessRefused(Pending report) {
        CompletableFuture<?> call;
        try {
            call = send(report);
        } catch (RuntimeException e) {
            log.debug(
                    "cannot write the report of {}", report.query(), e); // for example, its name has just been removed
            return CompletableFuture.completedFuture(null);
        }
        return call.exceptionally(error -> {
            if (Failures.isOutage(Failures.of(error))) {
                report.usage().sent = Optional.empty();
                throw Failures.of(error);
            }
            log.debug("the registry has refused the report of {}", report.query(), error);
            return null;
        });
    }

    private CompletableFuture<?> send(Pending report) {
        if (ontologies.infersLikeTheRegistry() && report.query() instanceof MatchQuery query) {
            MatchQuery unexplained =
                    new MatchQuery(query.pattern(), query.mode(), query.subjects(), false, query.limit());
            return runtime.calls().read(new LookupQuery.Semantic(unexplained, Optional.empty())::send);
        }
        Usage usage = report.usage();
        long nowNanos = runtime.nanos().getAsLong();
        // A value that was sent may have a row of its own, which only its next report replaces.
        Optional<Content> content = report.source()
                .get()
                .filter(selected -> usage.wasEverSent
                        || !(report.query() instanceof SparqlSelector selector
                                && repeated.isRedundant(selector, selected, nowNanos)))
                .map(selected -> writer.write(report.query(), selected));
        if (content.isEmpty() || content.equals(usage.sent)) {
            return CompletableFuture.completedFuture(null);
        }
        if (usage.sent.filter(content.get()::selectsLike).isPresent()
                && nowNanos - usage.sentNanos < PAUSE.toNanos()
                && !runtime.isClosed()) {
            postpone(report);
            return CompletableFuture.completedFuture(null);
        }
        usage.sentNanos = nowNanos;
        return deliver(content.get(), usage, Duration.ofNanos(Math.max(0, nowNanos - usage.usedNanos)));
    }

    /** Sends a selection even if it has not changed. Call it on the client's inference thread. */
    public CompletableFuture<Void> resend(SparqlSelector selector, Selected selected, Duration idle) {
        Usage usage = usages.getOrDefault(selector, new Usage());
        return deliver(writer.write(selector, selected), usage, idle);
    }

    private CompletableFuture<Void> deliver(Content content, Usage usage, Duration idle) {
        usage.sent = Optional.of(content);
        usage.wasEverSent = true;
        return deliver(
                new SelectionReport.Delivery(content.report(), content.services(), idle, nextReportMillis(usage)));
    }

    /**
     * Tells the registry that the reports of a selector's values from before a {@linkplain #nodeMillis time} no longer
     * count.
     */
    public CompletableFuture<Void> cutOff(SparqlSelector selector, long atMillis, Duration idle) {
        return deliver(
                new SelectionReport.Delivery(writer.cutoff(selector), List.of(), idle, OptionalLong.of(atMillis)));
    }

    /** Returns the time by the nodes' clocks, once a node has taken a report. */
    public OptionalLong nodeMillis() {
        return nextReportMillis(new Usage());
    }

    private OptionalLong nextReportMillis(Usage usage) {
        long offsetMillis = clockOffsetMillis.get();
        return offsetMillis == Long.MIN_VALUE
                ? OptionalLong.empty()
                : OptionalLong.of(
                        usage.reportMillis.updateAndGet(last -> Math.max(last, tickerMillis() + offsetMillis) + 1));
    }

    private long tickerMillis() {
        return TimeUnit.NANOSECONDS.toMillis(runtime.nanos().getAsLong());
    }

    private CompletableFuture<Void> deliver(SelectionReport.Delivery delivery) {
        return runtime.calls()
                .read((node, context) -> node.inventory().report(delivery, context))
                .thenAccept(nodeMillis -> clockOffsetMillis.accumulateAndGet(nodeMillis - tickerMillis(), Math::max));
    }
}
