// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SimulatedClient;
import io.tagbahn.client.SteppedTimer;
import io.tagbahn.client.TokenSource;
import io.tagbahn.client.WatchListener;
import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.cache.MissingHosts;
import io.tagbahn.client.internal.inference.index.RegistryIndex;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.OntologySource;
import io.tagbahn.client.internal.inference.mirror.OwnerThread;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.inference.reports.QueryReports;
import io.tagbahn.client.internal.transport.Callbacks;
import io.tagbahn.client.internal.transport.ClientCounters;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.NodePicker;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.transport.RestartDetector;
import io.tagbahn.client.internal.transport.Timing;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.client.internal.watches.WatchDelivery;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The inference of one client over an {@link InMemoryNamespace}. The real reasoner runs, but on the test's thread and in virtual time. */
public final class SimulatedInference implements ClientContext {

    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    public final SteppedTimer timer = new SteppedTimer();
    public final InMemoryNamespace node = new InMemoryNamespace(timer);
    public final NamespaceTags tags;
    final List<String> warnings = new ArrayList<>();

    /** How long each run of the reasoner takes. */
    public Duration runTime = Duration.ofMillis(100);

    /** How long each query takes that starts from now on. */
    public Duration queryTime = Duration.ofMillis(10);

    /** How long each run of the reasoner also waits for a core. */
    public Duration runStall = Duration.ZERO;

    public int runsStarted;
    public int queriesStarted;
    public TokenSource token = TokenSource.NONE;

    private final RegistryClientConfig config = RegistryClientConfig.defaults().withFallback(false);
    private final PollingContext polling;
    private final MissingHosts missingHosts;
    private final OntologySource ontologies;
    private final List<LiveQuery> queries = new ArrayList<>();
    private final List<SelectorWatch> watches = new ArrayList<>();
    private @Nullable SelectionPipeline selections;
    private long cpuNanos;
    private Duration cpuOfTask = Duration.ZERO;
    private @Nullable RegistryCopy data;
    private CompletableFuture<Void> started = new CompletableFuture<>();

    public SimulatedInference(Reasoning reasoning) {
        this(reasoning, List.of());
    }

    public SimulatedInference(Reasoning reasoning, List<Ontology> documents) {
        SplittableRandom random = new SplittableRandom(1);
        NodePicker picker = new NodePicker(
                Map.of(node.address(), 0), address -> node, Duration.ZERO, Duration.ofSeconds(1), timer, random);
        RegistryCalls calls = new RegistryCalls(
                picker,
                config.call(),
                timeout -> SimulatedClient.contextsOf(config.withToken(token)).next(timeout),
                new RestartDetector(picker, config.kept().refillTime(), timer),
                new Timing(timer, timer, random),
                new ClientCounters());
        polling = new PollingContext(calls, timer, timer, random, () -> false);
        missingHosts = new MissingHosts(polling);
        ontologies = new OntologySource.Fixed(documents, reasoning.withTags());
        tags = new NamespaceTags(this, ontologies, new OwnerThread(timer));
    }

    @Override
    public ExecutorService workers(Job job, ExecutorService real) {
        return new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new SynchronousQueue<>()) {
            @Override
            public void execute(Runnable task) {
                if (job == Job.REASONER) {
                    runsStarted++;
                    timer.after(runTime.plus(runStall), costing(runTime, task));
                } else {
                    queriesStarted++;
                    timer.after(queryTime, costing(queryTime, task));
                }
            }
        };
    }

    private Runnable costing(Duration cpuTime, Runnable task) {
        return () -> {
            cpuOfTask = cpuTime;
            task.run();
        };
    }

    /** Any two consecutive readings differ by the CPU time of the current task. */
    @Override
    public long threadCpuNanos() {
        cpuNanos += cpuOfTask.toNanos();
        return cpuNanos;
    }

    private RegistryCopy data() {
        if (data == null) {
            Runnable refresh = () -> queries.forEach(LiveQuery::refreshSoon);
            data = new RegistryCopy(
                    this,
                    ontologies,
                    tags,
                    changed -> refresh.run(),
                    refresh,
                    () -> watches.forEach(SelectorWatch::refreshSoon),
                    cause -> warnings.add(cause.getMessage()));
            started = data.start();
        }
        return data;
    }

    private SelectionPipeline selections() {
        if (selections == null) {
            QueryReports reports = new QueryReports(this, ontologies);
            RecentValues recent = new RecentValues(this, reports, reviewed -> new CompletableFuture<>());
            selections = new SelectionPipeline(this, ontologies, data(), newCache(), reports, recent);
        }
        return selections;
    }

    /** Follows a query as a copy does, and returns once it has a result or has failed. */
    public Supplier<SemanticAnswer> follow(HostQuery query) {
        if (query instanceof SparqlSelector selector) {
            SelectorWatch watch = startWatch(selector, Duration.ZERO, update -> {});
            return () -> markedAnswer(watch.last().orElseThrow());
        }
        LiveQuery live = new LiveQuery(
                this,
                (MatchQuery) query,
                ontologies.cacheKey(query),
                data(),
                newCache(),
                new QueryReports(this, ontologies),
                tags.thread());
        queries.add(live);
        live.refreshSoon();
        await(CompletableFuture.allOf(started, live.loaded()));
        return () -> live.answer(Optional.empty()).orElseThrow();
    }

    /** Watches a selector as a caller does, and returns its last update. */
    public AtomicReference<LiveQuery.Update> watch(SparqlSelector selector) {
        AtomicReference<LiveQuery.Update> last = new AtomicReference<>();
        startWatch(selector, Duration.ofSeconds(30), last::set);
        return last;
    }

    /** Returns once the watch has a result or has failed. */
    public SelectorWatch startWatch(SparqlSelector selector, Duration gracePeriod, Consumer<LiveQuery.Update> updates) {
        CompletableFuture<Void> first = new CompletableFuture<>();
        WatchListener<LiveQuery.Update> listener = new WatchListener<>() {
            @Override
            public void changed(LiveQuery.Update update) {
                updates.accept(update);
                first.complete(null);
            }

            @Override
            public void failed(RegistryException error) {
                first.complete(null);
            }
        };
        WatchDelivery<LiveQuery.Update> delivery =
                new WatchDelivery<>(new Callbacks(timer), timer, poll -> Optional.empty(), listener);
        SelectorWatch watch =
                new SelectorWatch(selector, new LiveQuery.Follower(delivery, gracePeriod), data(), selections());
        watches.add(watch);
        watch.refreshSoon();
        await(CompletableFuture.allOf(started, first));
        return watch;
    }

    QueryReports.Selected selectForReport(SparqlSelector selector) {
        return await(selections().selectForReport(selector));
    }

    /** Selects for values that are new. The result is empty if that fails. */
    public CompletableFuture<Optional<LiveQuery.Update>> selectOnce(SparqlSelector selector) {
        return new SelectionMemory(selections(), data())
                .select(selector, Duration.ZERO, Urgency.AWAITED, false)
                .thenApply(hosts -> Optional.of(new LiveQuery.Update(markedAnswer(hosts), hosts.ranking(), Set.of())))
                .exceptionally(error -> {
                    if (Failures.of(error) instanceof InvalidArgument invalid && Failures.isInvalidRequest(invalid)) {
                        throw invalid;
                    }
                    return Optional.empty();
                });
    }

    public SemanticAnswer markedAnswer(SelectedHosts hosts) {
        return hosts.lag().mark(hosts.answer(), Optional.empty(), this);
    }

    public RegistryIndex newIndex() {
        return new RegistryIndex(this, ontologies, tags, newCache());
    }

    public <T> T await(CompletableFuture<T> result) {
        timer.runUntil(Duration.ofMinutes(1), result::isDone);
        return result.join();
    }

    /** Advances the time, and runs a check every 10 ms. */
    public void throughout(Duration time, Runnable check) {
        for (long millis = 0; millis < time.toMillis(); millis += 10) {
            timer.run(Duration.ofMillis(10));
            check.run();
        }
    }

    public static SemanticAnswer answer(Supplier<SemanticAnswer> watched) {
        return watched.get();
    }

    @Override
    public RegistryClientConfig config() {
        return config;
    }

    @Override
    public String sharedSecret() {
        return "";
    }

    @Override
    public RegistryCalls calls() {
        return polling.calls();
    }

    @Override
    public Scheduler timer() {
        return timer;
    }

    @Override
    public InstantSource clock() {
        return () -> START.plusNanos(timer.getAsLong());
    }

    @Override
    public LongSupplier nanos() {
        return timer;
    }

    @Override
    public PollingContext polling() {
        return polling;
    }

    @Override
    public Executor inference() {
        return timer;
    }

    @Override
    public ClientContext inNamespace(Namespace namespace) {
        return this;
    }

    @Override
    public ClientContext withoutFallback() {
        return this;
    }

    @Override
    public ClientContext unrecorded() {
        return this;
    }

    @Override
    public <A> Optional<DiscoveryCache.CachedResult<A>> cached(LookupQuery<A> query) {
        return Optional.empty();
    }

    @Override
    public <A> void save(LookupQuery<A> query, A result, Duration age) {}

    @Override
    public MissingHosts missingHosts() {
        return missingHosts;
    }

    @Override
    public DiscoveryCache newCache() {
        return new DiscoveryCache(polling, config.kept(), missingHosts);
    }

    @Override
    public void addCloseAction(Runnable action) {}

    @Override
    public void finishOnClose(CompletionStage<Void> work, Runnable hurry) {
        // A simulated client never closes.
    }

    @Override
    public void removeCloseAction(Runnable action) {}

    @Override
    public boolean isClosed() {
        return false;
    }
}
