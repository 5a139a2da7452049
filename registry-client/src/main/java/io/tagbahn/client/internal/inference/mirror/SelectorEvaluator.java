// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.OntologyBudget;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.Providers;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.sparql.CheckedQuery;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the queries of selectors over the graph of one namespace. It keeps the results of an index until the graph
 * changes; a copy keeps its own. Confined to the thread of its {@link NamespaceTags}, except where noted.
 */
public final class SelectorEvaluator {

    private static final Logger log = LoggerFactory.getLogger(SelectorEvaluator.class);

    /** Limits on the results that an index caches. */
    static final int RESULTS_MAX = 1_000;

    private static final int PROVIDERS_MAX = 1_000_000;

    /** The thread of a call may be an event loop. */
    private static final Duration FILTER_TIME_MAX = Duration.ofMillis(10);

    /** The queue in which rows are stored. It is separate, so that storing does not wait behind whole runs. */
    private static final String STORING = "";

    private record Run(Backlog backlog, ReasonerRuns.Graph graph, CompletableFuture<Void> done) {}

    private final ClientContext client;
    private final OwnerThread thread;
    private final QueryQueue queue;
    private final ReasonerRuns reasoner;
    private final AnsweredQueries answered;

    /** Least recently used first. */
    private final Map<SparqlSelector, Result> results = new LinkedHashMap<>(16, 0.75f, true);

    /** The number of values in the largest result so far, by which the memory of all is estimated. */
    private int largestResult = 1;

    SelectorEvaluator(ClientContext client, OwnerThread thread, ReasonerRuns reasoner, AnsweredQueries answered) {
        this.answered = answered;
        this.client = client;
        this.thread = thread;
        this.queue = new QueryQueue(client);
        this.reasoner = reasoner;
    }

    /** Returns the result of a query if it is a selector, and makes the reasoner keep its graph from then on. */
    public Optional<Result> of(HostQuery query) {
        thread.assertCurrent();
        if (!(query instanceof SparqlSelector selector)) {
            reasoner.request(PredicateSet.NONE);
            return Optional.empty();
        }
        Result result = results.computeIfAbsent(selector, Result::new);
        reasoner.keepGraph(result.predicates);
        while (results.size() > Math.min(RESULTS_MAX, 1 + PROVIDERS_MAX / largestResult)) {
            results.remove(results.keySet().iterator().next());
        }
        return Optional.of(result);
    }

    private long presentRun() {
        return reasoner.graph().map(ReasonerRuns.Graph::run).orElse(Result.NO_RUN);
    }

    /** Frees the graph and the results, unless a query is running. Returns whether it did. */
    public boolean release() {
        boolean isIdle = queue.isIdle();
        if (isIdle) {
            results.clear();
            reasoner.dropGraph();
        }
        return isIdle;
    }

    /** Thread-safe. */
    public QueryQueue queue() {
        return queue;
    }

    /**
     * Runs a query on the calling thread, which must be one of a {@link QueryQueue}. Thread-safe.
     *
     * @throws InvalidArgument if the query fails
     */
    public Providers select(SparqlSelector selector, FactGraph graph, long askedNanos) {
        try {
            answered.check(selector, graph, reasoner.factTerms());
            SparqlSelector timed = selector.at(client.clock());
            return graph.select(
                    timed,
                    budget(selector, askedNanos, graph.limits()),
                    reasoner.factTerms(),
                    () -> storeLater(timed, graph));
        } catch (RuntimeException | StackOverflowError e) {
            throw asInvalidQuery(selector, e);
        }
    }

    /** No call waits for this. If it fails, the query goes on running for each value. */
    private void storeLater(SparqlSelector selector, FactGraph graph) {
        long askedNanos = client.nanos().getAsLong();
        var _ = queue.submit(STORING, Urgency.REFRESH, () -> {
            graph.store(selector, budget(selector, askedNanos, graph.limits()), OntologyBudget.REASONER_BYTES_MAX);
            return selector;
        });
    }

    /**
     * Returns the result of {@link #select}, or empty if that would take too long for the thread of a call.
     * Thread-safe.
     */
    public Optional<Providers> filterStoredRows(SparqlSelector selector, FactGraph graph) {
        Budget budget = new Budget(
                graph.limits().size(),
                client.nanos(),
                FILTER_TIME_MAX,
                () -> new InvalidArgument(ReasoningLimits.TIME, "filtering the stored rows takes too long"));
        try {
            return queue.isClosed()
                    ? Optional.empty()
                    : graph.filterStoredRows(selector.at(client.clock()), budget, reasoner.factTerms());
        } catch (RuntimeException e) {
            return Optional.empty(); // the whole query then runs, and reports the failure
        }
    }

    public static InvalidArgument asInvalidQuery(SparqlSelector selector, Throwable cause) {
        return cause instanceof InvalidArgument invalid
                ? invalid
                : CheckedQuery.failedWith(selector.values().keySet(), cause);
    }

    /**
     * The time includes the wait for a thread, which bounds the queues. It ends before a lookup would time out, because
     * that would hide the cause and look like an outage of the registry.
     */
    public Budget budget(SparqlSelector selector, long askedNanos, ReasoningLimits limits) {
        Duration ofLookup = client.config().inference().timeout().dividedBy(2);
        Duration time = Collections.min(List.of(limits.time(), ofLookup));
        Duration left = time.minusNanos(client.nanos().getAsLong() - askedNanos);
        return new Budget(
                limits.size(),
                client.nanos(),
                left,
                () -> new InvalidArgument(
                        ReasoningLimits.TIME,
                        "the query " + selector + " did not finish within " + time.toMillis()
                                + " ms and was stopped; make its patterns more selective, or raise "
                                + (time.equals(ofLookup)
                                        ? "the lookup's timeout (inference.timeout), of which a query may take half"
                                        : "the limit")));
    }

    private void runOnThread(Runnable task) {
        new CoalescingTask(thread, client.timer(), task).request();
    }

    /** Cancels the running queries. Thread-safe. */
    void close() {
        queue.close();
    }

    /** The providers of one selector of an index. Reading an outdated result starts the query again. */
    public final class Result {
        private static final long NO_RUN = -1;

        private final SparqlSelector selector;
        private final PredicateSet predicates;
        private final ReasonerPace pace = new ReasonerPace(client.nanos().getAsLong());
        private Optional<Providers> providers = Optional.empty();
        private Optional<InvalidArgument> failure = Optional.empty();

        /** The run of the reasoner on whose graph the query last ended. */
        private long graphRun = NO_RUN;

        private @Nullable Run pending;

        private Result(SparqlSelector selector) {
            this.selector = selector;
            this.predicates = selector.predicates();
        }

        /** Returns the graph if it has all statements with the query's predicates. */
        private Optional<ReasonerRuns.Graph> graph() {
            return reasoner.graph().filter(built -> built.queried().containsAll(predicates));
        }

        /** Returns why no run has built a graph for this query, unless that is only a matter of time. */
        private Optional<InvalidArgument> graphFailure() {
            return reasoner.refusal(predicates).or(reasoner::failure);
        }

        /**
         * Returns the last providers, or empty until there are any, and notes in the lag why they may be outdated.
         *
         * @throws InvalidArgument if the query or the reasoner has failed, and has never succeeded
         */
        public Optional<Providers> latest(Lag lag) {
            update();
            Optional<InvalidArgument> cause =
                    graph().isPresent() ? failure : graphFailure().or(() -> failure);
            if (providers.isEmpty() && cause.isPresent()) {
                throw cause.get();
            }
            cause.ifPresent(lag::reasoningFailed);
            if (pending != null && readsNewGraph()) {
                lag.lacksChange(pending.graph().changedNanos());
            }
            return providers;
        }

        private boolean readsNewGraph() {
            return pending != null && pending.graph().run() != graphRun;
        }

        /** Runs a query that has {@code NOW()} on the same graph again. */
        private void repeatAtPresentTime() {
            if (selector.needsCurrentTime() && pending == null && failure.isEmpty()) {
                graph().filter(graph -> graph.run() == graphRun).ifPresent(this::start);
            }
        }

        /** Returns the providers only if they reflect the last run of the reasoner. */
        public Optional<Providers> current() {
            update();
            return !readsNewGraph() && failure.isEmpty() && graph().isPresent() ? providers : Optional.empty();
        }

        /**
         * Completes when the query has read the present graph. If there is an earlier result, it gives up after a
         * moment.
         */
        public CompletableFuture<Void> await(Lag lag) {
            repeatAtPresentTime();
            update();
            if (graph().isPresent()
                    || reasoner.refusal(predicates).isPresent()
                    || reasoner.backlog().isEmpty()) {
                return await(presentRun(), lag);
            }
            return reasoner.awaitAll()
                    .thenComposeAsync(
                            done -> graphFailure().isPresent() || reasoner.isClosed()
                                    ? await(presentRun(), lag)
                                    : await(lag),
                            thread);
        }

        private CompletableFuture<Void> await(long wantedRun, Lag lag) {
            update();
            Run run = pending;
            if (run == null || (graphRun >= wantedRun && readsNewGraph())) {
                return CompletableFuture.completedFuture(null);
            }
            return (providers.isEmpty() ? run.done() : run.backlog().await(run.done(), lag))
                    .thenComposeAsync(
                            done -> run.done().isDone() && graphRun < wantedRun
                                    ? await(wantedRun, lag)
                                    : CompletableFuture.completedFuture(null),
                            thread);
        }

        private void update() {
            reasoner.request(predicates);
            ReasonerRuns.Graph graph = graph().orElse(null);
            if (graph == null && providers.isPresent()) {
                reasoner.refusal(predicates).ifPresent(this::setFailure);
            }
            if (pending == null
                    && graph != null
                    && graph.run() != graphRun
                    && pace.delay(client.nanos().getAsLong()).isZero()) {
                start(graph);
            }
        }

        private void start(ReasonerRuns.Graph graph) {
            Backlog backlog = new Backlog(client.polling());
            RunCost cost = new RunCost(client);
            CompletableFuture<Providers> work = queue.submit(
                    selector.text(),
                    Urgency.AWAITED,
                    () -> cost.measure(() -> select(selector, graph.facts(), backlog.sinceNanos())));
            Run run = new Run(backlog, graph, new CompletableFuture<>());
            pending = run;
            CompletionStage<Providers> ended = work;
            ended.whenComplete((found, error) -> runOnThread(() -> {
                finish(graph.run(), cost, found, error);
                run.done().complete(null);
            }));
        }

        private void finish(long run, RunCost cost, @Nullable Providers found, @Nullable Throwable error) {
            pending = null;
            graphRun = run;
            if (found != null) {
                providers = Optional.of(found);
                failure = Optional.empty();
                largestResult = Math.max(
                        largestResult,
                        found.iris().size()
                                + found.columns().stream().mapToInt(List::size).sum());
            } else if (error != null && !queue.isClosed()) {
                fail(Futures.cause(error), cost);
            }
        }

        private void setFailure(InvalidArgument reason) {
            if (providers.isPresent() && failure.isEmpty()) {
                log.warn("{} keeps its last providers: {}", selector, reason.getMessage());
            }
            failure = Optional.of(reason);
        }

        /**
         * A failing query pauses before it reads the next change. It is repeated later even without a change, because
         * the machine may have been busy.
         */
        private void fail(Throwable cause, RunCost cost) {
            InvalidArgument reason = asInvalidQuery(selector, cause);
            setFailure(reason);
            cost.chargeTo(pace);
            client.polling()
                    .after(
                            OntologyMirror.REASONING_RETRY,
                            () -> runOnThread(() -> {
                                if (failure.equals(Optional.of(reason))) {
                                    graphRun = NO_RUN;
                                }
                            }));
        }
    }
}
