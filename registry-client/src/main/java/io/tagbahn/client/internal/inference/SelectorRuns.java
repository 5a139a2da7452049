// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.FactGraph;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.Providers;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.rules.PredicateSet;
import io.tagbahn.semantics.sparql.Budget;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the queries of selectors over the graph of one namespace, and keeps each result until the graph changes. Queries run in
 * the background and beside each other, so that a slow one delays no other. Confined to the thread of its {@link NamespaceTags}.
 */
final class SelectorRuns {

    private static final Logger log = LoggerFactory.getLogger(SelectorRuns.class);

    /** Limits on the cached results. A result stays valid for a selection that still refers to it. */
    static final int RESULTS_MAX = 1_000;

    private static final int PROVIDERS_MAX = 1_000_000;

    private static final int RUNNING_MAX = 32;

    /** Keeps the many values of one slow query from taking all threads. */
    static final int RUNNING_PER_TEXT_MAX = 4;

    /** @param graph the one that the run is for; if the run has to wait, it may read a later one */
    private record Run(Result result, Backlog backlog, ReasonerRuns.Graph graph, CompletableFuture<Void> done) {}

    private final ClientContext client;
    private final OwnerThread thread;
    private final ExecutorService workers;
    private final ReasonerRuns reasoner;
    private final Consumer<SparqlSelector> listener;
    private final Runnable closeAction = this::close;

    /** Least recently used first. */
    private final Map<SparqlSelector, Result> results = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<String, Deque<Run>> waitingByText = new LinkedHashMap<>();
    private final List<String> runningTexts = new ArrayList<>();

    /** The size of the largest result so far, by which the memory of all is estimated. */
    private int largestResult = 1;

    /** @param listener called with a selector whose result should be read again */
    SelectorRuns(
            ClientContext client,
            OwnerThread thread,
            ExecutorService workers,
            ReasonerRuns reasoner,
            Consumer<SparqlSelector> listener) {
        this.client = client;
        this.thread = thread;
        this.workers = workers;
        this.reasoner = reasoner;
        this.listener = listener;
    }

    static ExecutorService newWorkers() {
        return new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                1,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                task -> Threads.daemon("tagbahn-client-sparql", FactGraph.STACK_BYTES, task));
    }

    /** Returns the result of a query if it is a selector, and makes the reasoner keep its graph from then on. */
    Optional<Result> of(HostQuery query) {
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

    /** Like {@link #of}, for a new selection, whose first answer must not come from an earlier graph. */
    Optional<Result> follow(HostQuery query) {
        if (query instanceof SparqlSelector selector) {
            results.computeIfPresent(selector, (same, result) -> result.graphRun == presentRun() ? result : null);
        }
        return of(query);
    }

    private long presentRun() {
        return reasoner.graph().map(ReasonerRuns.Graph::run).orElse(Result.NO_RUN);
    }

    /** Frees the graph and the results, unless a query is running. Returns whether it did. */
    boolean release() {
        if (runningTexts.isEmpty()) {
            results.clear();
            reasoner.dropGraph();
        }
        return runningTexts.isEmpty();
    }

    private void startWaiting() {
        waitingByText.forEach((text, waiting) -> {
            while (!waiting.isEmpty()
                    && !workers.isShutdown()
                    && runningTexts.size() < RUNNING_MAX
                    && Collections.frequency(runningTexts, text) < RUNNING_PER_TEXT_MAX) {
                start(waiting.remove());
            }
        });
        waitingByText.values().removeIf(Deque::isEmpty);
        if (runningTexts.isEmpty()) {
            client.removeCloseAction(closeAction);
        }
    }

    private void start(Run run) {
        SparqlSelector selector = run.result().selector;
        ReasonerRuns.Graph graph = run.result().graph().orElse(run.graph());
        Budget budget = budget(run, graph.facts().limits());
        long beganNanos = client.nanos().getAsLong();
        if (runningTexts.isEmpty()) {
            client.addCloseAction(closeAction); // only during runs, because nobody closes an index
        }
        runningTexts.add(selector.text());
        CompletionStage<Providers> work = CompletableFuture.supplyAsync(
                () -> graph.facts().select(selector, budget, reasoner.factTerms()), workers);
        work.whenComplete((providers, error) -> runOnThread(() -> {
            runningTexts.remove(selector.text());
            run.result().finish(graph.run(), beganNanos, providers, error);
            startWaiting();
            run.done().complete(null);
            listener.accept(selector);
        }));
    }

    /**
     * The time includes the wait for a thread, which bounds the queues. It ends before a lookup would time out, because that
     * would hide the cause and look like an outage of the registry.
     */
    private Budget budget(Run run, ReasoningLimits limits) {
        Duration ofLookup = client.config().inference().timeout().dividedBy(2);
        Duration time = Collections.min(List.of(limits.time(), ofLookup));
        Duration left =
                time.minusNanos(client.nanos().getAsLong() - run.backlog().sinceNanos());
        return new Budget(
                limits.size(),
                client.nanos(),
                left,
                () -> new InvalidArgument(
                        ReasoningLimits.TIME,
                        "the query " + run.result().selector + " did not finish within " + time.toMillis()
                                + " ms and was stopped; put its most selective pattern first, or raise "
                                + (time.equals(ofLookup)
                                        ? "the lookup's timeout (inference.timeout), of which a query may take half"
                                        : "the limit")));
    }

    private void runOnThread(Runnable task) {
        new CoalescingTask(thread, client.timer(), task).request();
    }

    /** Cancels the running queries. Thread-safe. */
    void close() {
        workers.shutdownNow();
        client.removeCloseAction(closeAction);
    }

    /** The providers of one selector. Reading an outdated result starts the query again. */
    final class Result {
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

        private Optional<ReasonerRuns.Graph> graph() {
            return reasoner.graphWith(predicates);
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
        Optional<Providers> latest(Lag lag) {
            update();
            Optional<InvalidArgument> cause =
                    graph().isPresent() ? failure : graphFailure().or(() -> failure);
            if (providers.isEmpty() && cause.isPresent()) {
                throw cause.get();
            }
            cause.ifPresent(lag::reasoningFailed);
            if (pending != null) {
                lag.lacksChange(pending.graph().changedNanos());
            }
            return providers;
        }

        /** Returns the providers only if they reflect the last run of the reasoner. */
        Optional<Providers> current() {
            update();
            return pending == null && failure.isEmpty() && graph().isPresent() ? providers : Optional.empty();
        }

        /** Completes when the query has read the present graph. If there is an earlier result, it gives up after a moment. */
        CompletableFuture<Void> await(Lag lag) {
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
            if (run == null || graphRun >= wantedRun) {
                return CompletableFuture.completedFuture(null);
            }
            return (providers.isEmpty() ? run.done() : run.backlog().await(run.done(), lag))
                    .thenComposeAsync(
                            done -> run.done().isDone()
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
                pending = new Run(this, new Backlog(client.polling()), graph, new CompletableFuture<>());
                waitingByText
                        .computeIfAbsent(selector.text(), first -> new ArrayDeque<>())
                        .add(pending);
                startWaiting();
            }
        }

        private void finish(long run, long beganNanos, @Nullable Providers found, @Nullable Throwable error) {
            pending = null;
            graphRun = run;
            if (found != null) {
                providers = Optional.of(found);
                failure = Optional.empty();
                largestResult = Math.max(largestResult, found.iris().size());
            } else if (error != null && !workers.isShutdown()) {
                fail(Futures.cause(error), beganNanos);
            }
        }

        private void setFailure(InvalidArgument reason) {
            if (providers.isPresent() && failure.isEmpty()) {
                log.warn("{} keeps its last providers: {}", selector, reason.getMessage());
            }
            failure = Optional.of(reason);
        }

        /** A failing query pauses before it reads the next change. It is also repeated later, because the machine may have been busy. */
        private void fail(Throwable cause, long beganNanos) {
            InvalidArgument reason = cause instanceof InvalidArgument invalid
                    ? invalid
                    : new InvalidArgument("query", "Jena failed: " + Causes.describe(cause));
            setFailure(reason);
            long nowNanos = client.nanos().getAsLong();
            pace.charge(beganNanos, nowNanos);
            client.polling().after(pace.delay(nowNanos), () -> runOnThread(() -> listener.accept(selector)));
            client.polling()
                    .after(
                            OntologyMirror.REASONING_RETRY,
                            () -> runOnThread(() -> {
                                if (failure.equals(Optional.of(reason))) {
                                    graphRun = NO_RUN;
                                    listener.accept(selector);
                                }
                            }));
        }
    }
}
