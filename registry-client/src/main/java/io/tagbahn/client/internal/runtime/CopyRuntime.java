// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.inference.copy.LiveQuery;
import io.tagbahn.client.internal.inference.copy.QueryCache;
import io.tagbahn.client.internal.inference.copy.RecentValues;
import io.tagbahn.client.internal.inference.copy.RegistryCopy;
import io.tagbahn.client.internal.inference.copy.SelectedHosts;
import io.tagbahn.client.internal.inference.copy.SelectionMemory;
import io.tagbahn.client.internal.inference.copy.SelectionPipeline;
import io.tagbahn.client.internal.inference.copy.SelectorWatch;
import io.tagbahn.client.internal.inference.index.LookupQueue;
import io.tagbahn.client.internal.inference.index.RegistryIndex;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.OntologySource;
import io.tagbahn.client.internal.inference.mirror.OwnerThread;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.inference.reports.QueryReports;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.QueryDeadline;
import io.tagbahn.client.internal.watches.Poll;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a {@code SemanticCopy}: the mirrored tags and ontologies, and the queries that it follows. Thread-safe.
 */
public final class CopyRuntime implements CopyEngine {

    private static final Logger log = LoggerFactory.getLogger(CopyRuntime.class);

    /** Queue capacity of the thread: a few tasks per query and per namespace, and one per pending lookup. */
    private static final int WAITING_MAX = 10 * QueryCache.LIVE_QUERIES_MAX + LookupQueue.PENDING_MAX;

    /** How often a followed query counts as asked, so that it stays in the record of callers. */
    private static final Duration FOLLOWER_USE_INTERVAL = Duration.ofSeconds(10);

    /** How often {@link #awaitReady} checks whether the registry has refused the copy. */
    private static final Duration REFUSAL_CHECK = Duration.ofMillis(100);

    /** The least pause between two {@linkplain #review reviews}. */
    private static final Duration REVIEW_PAUSE = Duration.ofSeconds(30);

    private final ClientRuntime runtime;
    private final OntologySource ontologies;
    private final ThreadPoolExecutor executor = new ThreadPoolExecutor(
            0,
            1,
            OwnerThread.IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(WAITING_MAX),
            Threads.daemon("tagbahn-client-copy"));
    private final OwnerThread thread;

    private final QueryReports reports;
    private final RecentValues recentValues;
    private final SelectionPipeline selections;
    private final SelectionMemory memory;
    private final Set<SelectorWatch> watches = ConcurrentHashMap.newKeySet();
    private final NamespaceTags tags;
    private final RegistryCopy data;
    private final DiscoveryCache cache;
    /** Runs the queries that have no result in memory because the copy is failing. The registry may be back already. */
    private final RegistryIndex direct;

    private final QueryCache liveQueries = new QueryCache(this::newLiveQuery, this::release);
    private final CompletableFuture<Void> ready;
    private final Runnable closing = this::close;
    private volatile boolean closed;
    private volatile Scheduler.Scheduled nextReview = () -> {};

    public CopyRuntime(ClientRuntime runtime, OntologySource ontologies) {
        this.runtime = runtime;
        this.ontologies = ontologies;
        this.thread = new OwnerThread(runtime.executor(executor));
        this.reports = new QueryReports(runtime, ontologies);
        this.recentValues = new RecentValues(runtime, reports, this::selectForReport);
        this.tags = new NamespaceTags(reports.reader(), ontologies, thread);
        this.data = new RegistryCopy(
                reports.reader(),
                ontologies,
                tags,
                this::refresh,
                () -> liveQueries.all().forEach(LiveQuery::refreshSoon),
                this::refreshSelections,
                this::logFailure);
        this.cache = runtime.newCache();
        this.selections = new SelectionPipeline(runtime, ontologies, data, cache, reports, recentValues);
        this.memory = new SelectionMemory(selections, data);
        this.direct = new RegistryIndex(reports.reader(), ontologies, tags, cache);
        this.ready = data.start();
        runtime.addCloseAction(closing);
        if (ontologies.readsTags()) {
            reviewAfter(REVIEW_PAUSE);
        }
    }

    public SemanticAnswer discover(MatchQuery query) {
        return runtime.awaitQuery(resolve(query));
    }

    public CompletionStage<SemanticAnswer> discoverAsync(MatchQuery query) {
        return runtime.callbacks().on(resolve(query));
    }

    public SemanticAnswer select(SparqlSelector selector) {
        return runtime.awaitQuery(lookUp(selector, Urgency.AWAITED));
    }

    public CompletionStage<SemanticAnswer> selectAsync(SparqlSelector selector) {
        return runtime.callbacks().on(lookUp(selector, Urgency.AWAITED));
    }

    public Optional<InvalidArgument> reasoningFailure() {
        return tags.reasoningFailure();
    }

    @Override
    public ClientEngine client() {
        return runtime;
    }

    @Override
    public Optional<RegistryException> refusal() {
        return data.refusal().or(this::reasoningFailure);
    }

    @Override
    public boolean hasArrived(Instance host, long afterNanos) {
        return data.hasArrived(host.id(), afterNanos);
    }

    @Override
    public boolean lists(Instance host) {
        return data.lists(host);
    }

    @Override
    public boolean matches(MatchQuery query, String entry) {
        return data.matches(query, entry);
    }

    @Override
    public Subscription followCandidates(
            SparqlSelector selector, Duration gracePeriod, CompletableFuture<Void> prepared) {
        data.retainFor(gracePeriod);
        RegistryCopy.Preparation preparation = new RegistryCopy.Preparation(selector, prepared);
        ontologies.requireFacts();
        data.runOnThread(() -> data.prepare(preparation));
        return () -> data.runOnThread(() -> data.endPreparation(preparation));
    }

    @Override
    public CompletableFuture<SelectedHosts> select(
            SparqlSelector selector, Duration gracePeriod, Urgency urgency, boolean isRetry) {
        return memory.select(selector, gracePeriod, urgency, isRetry);
    }

    @Override
    public CompletableFuture<Optional<SelectedHosts>> warmUp(SparqlSelector selector) {
        return selections.warmUp(selector);
    }

    @Override
    public CompletableFuture<SemanticAnswer> lookUp(SparqlSelector selector, Urgency urgency) {
        requireRunnable(selector);
        if (closed) {
            return CompletableFuture.failedFuture(closedFailure());
        }
        CompletableFuture<SelectedHosts> selected = select(selector, Duration.ZERO, urgency, /* isRetry= */ false);
        CompletableFuture<SelectedHosts> inTime = selected.isDone()
                ? selected
                : new QueryDeadline(runtime.nanos(), runtime.config().inference()).limit(selected, runtime.timer());
        CompletableFuture<SemanticAnswer> answer = inTime.thenApply(this::answerOf)
                .exceptionallyCompose(error -> closed
                                || Failures.isInvalidRequest(Failures.of(error))
                                || Failures.of(error).isDueTo(ErrorCause.TIMEOUT)
                        ? CompletableFuture.failedFuture(error)
                        : runtime.whileOpen(() -> direct.answer(selector)));
        return Futures.cancelling(selected, answer);
    }

    /** Unlike a call, a lookup fails if the registry refuses the copy. */
    private SemanticAnswer answerOf(SelectedHosts hosts) {
        hosts.lag().registryFailure().ifPresent(failure -> {
            if (!Failures.isOutage(failure) && !Failures.isTooLarge(failure)) {
                throw failure;
            }
        });
        if (hosts.answer().freshness().stale()) {
            runtime.calls().counters().servedStale(hosts.answer().freshness().age());
        }
        return hosts.lag().mark(hosts.answer(), reasoningFailure(), runtime);
    }

    @Override
    public boolean isCatchingUp(HostQuery query, long nanos) {
        return !closed
                && (query instanceof MatchQuery match
                        ? liveQueries
                                .find(match)
                                .filter(live -> live.isCatchingUp(nanos))
                                .isPresent()
                        : watches.stream()
                                .anyMatch(watch -> watch.selector().equals(query) && watch.isCatchingUp(nanos)));
    }

    private CompletableFuture<SemanticAnswer> resolve(MatchQuery query) {
        if (closed) {
            return CompletableFuture.failedFuture(closedFailure());
        }
        LiveQuery live = liveQueries.findOrStart(query);
        reports.used(query, live::selected);
        return onceLoaded(live);
    }

    private CompletableFuture<SemanticAnswer> onceLoaded(LiveQuery live) {
        if (!live.loaded().isDone()) {
            return new QueryDeadline(runtime.nanos(), runtime.config().inference())
                    .limit(live.loaded().thenCompose(done -> result(live)), runtime.timer());
        }
        return result(live);
    }

    private static Unreachable closedFailure() {
        return new Unreachable("the semantic copy or its client is closed");
    }

    private CompletableFuture<SemanticAnswer> result(LiveQuery live) {
        if (closed) {
            return CompletableFuture.failedFuture(closedFailure());
        }
        Optional<SemanticAnswer> answer = live.answer(reasoningFailure());
        if (answer.isPresent()) {
            return CompletableFuture.completedFuture(answer.get());
        }
        try {
            ontologies
                    .latest()
                    .closure()
                    .ifPresent(
                            closure -> closure.concepts().resolve(live.query().pattern()));
        } catch (InvalidArgument e) {
            return CompletableFuture.failedFuture(e); // an unknown name needs no call
        }
        return runtime.whileOpen(() -> direct.answer(live.query()));
    }

    @Override
    public void requireRunnable(HostQuery query) {
        ontologies.requireRunnable(query);
    }

    @Override
    public Subscription follow(HostQuery query, LiveQuery.Follower follower) {
        if (closed) {
            throw closedFailure();
        }
        return query instanceof SparqlSelector selector
                ? watch(selector, follower)
                : watch((MatchQuery) query, follower);
    }

    private Subscription watch(SparqlSelector selector, LiveQuery.Follower follower) {
        SelectorWatch watch = new SelectorWatch(selector, follower, data, selections);
        watches.add(watch);
        watch.refreshSoon();
        return () -> {
            watches.remove(watch);
            watch.close();
            follower.delivery().closed();
        };
    }

    private Subscription watch(MatchQuery query, LiveQuery.Follower follower) {
        LiveQuery live = liveQueries.follow(query, follower);
        Poll<Void> use = new Poll<>(
                runtime.polling(), FOLLOWER_USE_INTERVAL, () -> resolve(query).thenRun(() -> {}), thread, () -> {});
        use.start();
        return () -> {
            use.close();
            live.removeFollower(follower);
            follower.delivery().closed();
        };
    }

    private LiveQuery newLiveQuery(MatchQuery query) {
        return new LiveQuery(runtime, query, ontologies.cacheKey(query), data, cache, reports, thread);
    }

    private void release(LiveQuery evicted) {
        data.runOnThread(() -> {
            data.release(evicted.query());
            refresh(evicted.query()); // it may have been asked again meanwhile
        });
    }

    /** Reviews take at most a quarter of the time. */
    private void reviewAfter(Duration pause) {
        if (closed || runtime.isClosed()) {
            return;
        }
        nextReview = runtime.timer()
                .after(
                        pause,
                        () -> data.runOnThread(() -> {
                            long beganNanos = runtime.nanos().getAsLong();
                            review().whenComplete((done, error) -> {
                                if (error != null) {
                                    log.debug("cannot report the recent values of selectors", error);
                                }
                                long tookNanos = runtime.nanos().getAsLong() - beganNanos;
                                reviewAfter(Duration.ofNanos(Math.max(REVIEW_PAUSE.toNanos(), 3 * tookNanos)));
                            });
                        }));
    }

    /** Reports the recent values of selectors again, if the facts have changed. */
    public CompletionStage<Void> review() {
        // Without a selector, selecting for the values would keep the graph alive for nobody.
        return data.hasSelectors() ? recentValues.review(data.graphChanges()) : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<QueryReports.Selected> selectForReport(SparqlSelector selector) {
        return selections.selectForReport(selector);
    }

    private void refreshSelections() {
        if (!closed) {
            watches.forEach(SelectorWatch::refreshSoon);
            memory.refreshSoon();
        }
    }

    private void refresh(MatchQuery query) {
        liveQueries.find(query).ifPresent(LiveQuery::refreshSoon);
    }

    private void logFailure(RegistryException cause) {
        if (!closed && !runtime.isClosed()) {
            log.warn("a semantic copy cannot follow the registry, and keeps trying: {}", cause.getMessage());
        }
    }

    @Override
    public boolean awaitReady(Duration most) throws InterruptedException {
        try {
            if (!awaitLoaded(most)) {
                return false;
            }
            if (closed) {
                throw closedFailure();
            }
            ontologies.latest().requireVersion();
            tags.requireConclusions();
            return true;
        } catch (RegistryException e) {
            throw e.withCurrentStack();
        }
    }

    private boolean awaitLoaded(Duration most) throws InterruptedException {
        long deadlineNanos = runtime.nanos().getAsLong() + Math.max(0, TimeUnit.NANOSECONDS.convert(most));
        while (true) {
            long leftNanos = deadlineNanos - runtime.nanos().getAsLong();
            try {
                ready.get(Math.min(leftNanos, REFUSAL_CHECK.toNanos()), TimeUnit.NANOSECONDS);
                return true;
            } catch (TimeoutException e) {
                Optional<RegistryException> refusal = data.refusal();
                if (refusal.isPresent()) {
                    throw refusal.get();
                }
                if (leftNanos <= REFUSAL_CHECK.toNanos()) {
                    return false;
                }
            } catch (ExecutionException e) {
                throw new IllegalStateException("the ready future never fails", e);
            }
        }
    }

    public int size() {
        return tags.size();
    }

    public String ontologyVersion() {
        OntologySource.Compiled compiled = ontologies.latest();
        return compiled.delegatedVersion()
                .orElseGet(
                        () -> compiled.closure().orElseGet(TermClosure::empty).version());
    }

    public void close() {
        closed = true;
        nextReview.cancel();
        ready.complete(null);
        runtime.removeCloseAction(closing);
        ontologies.close();
        tags.close();
        if (!runtime.isClosed()
                && (!watches.isEmpty() || liveQueries.all().stream().anyMatch(LiveQuery::hasFollowers))) {
            log.warn("a semantic copy was closed before its callers, which keep their last hosts from now on");
        }
        liveQueries.all().forEach(LiveQuery::close);
        watches.forEach(SelectorWatch::close);
        data.runOnThread(data::close);
        executor.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
}
