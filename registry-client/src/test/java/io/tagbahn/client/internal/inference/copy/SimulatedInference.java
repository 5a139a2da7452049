// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SimulatedClient;
import io.tagbahn.client.SteppedTimer;
import io.tagbahn.client.TokenSource;
import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.cache.MissingHosts;
import io.tagbahn.client.internal.inference.index.RegistryIndex;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.OntologySource;
import io.tagbahn.client.internal.inference.mirror.OwnerThread;
import io.tagbahn.client.internal.inference.reports.QueryReports;
import io.tagbahn.client.internal.transport.Callbacks;
import io.tagbahn.client.internal.transport.ClientCounters;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.NodePicker;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.transport.RestartDetector;
import io.tagbahn.client.internal.transport.Timing;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.client.internal.watches.WatchDelivery;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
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

    /** Follows a query as a copy does, and returns once it has a result or has failed. */
    public LiveQuery follow(HostQuery query) {
        if (data == null) {
            Runnable refresh = () -> queries.forEach(LiveQuery::refreshSoon);
            data = new RegistryCopy(
                    this,
                    ontologies,
                    tags,
                    changed -> refresh.run(),
                    refresh,
                    cause -> warnings.add(cause.getMessage()));
            started = data.start();
        }
        LiveQuery live = new LiveQuery(
                this,
                query,
                ontologies.cacheKey(query),
                data,
                newCache(),
                new QueryReports(this, ontologies),
                tags.thread());
        queries.add(live);
        live.refreshSoon();
        await(CompletableFuture.allOf(started, live.loaded()));
        return live;
    }

    /** Follows a selector as a caller does, and returns its last update. */
    public AtomicReference<LiveQuery.Update> watch(SparqlSelector selector) {
        AtomicReference<LiveQuery.Update> last = new AtomicReference<>();
        WatchDelivery<LiveQuery.Update> delivery =
                new WatchDelivery<>(new Callbacks(timer), timer, poll -> Optional.empty(), last::set);
        follow(selector).addFollower(new LiveQuery.Follower(delivery, Duration.ofSeconds(30)));
        timer.run(Duration.ofMillis(1));
        return last;
    }

    /** Answers a selector from the state alone. Some query must be followed already. */
    public CompletableFuture<Optional<LiveQuery.Update>> selectOnce(SparqlSelector selector) {
        QueryReports reports = new QueryReports(this, ontologies);
        RecentValues recent = new RecentValues(this, reports, reviewed -> new CompletableFuture<>());
        return new NewValues(this, ontologies, Objects.requireNonNull(data), reports, recent)
                .select(selector, new Lag());
    }

    /** Answers a selector by following it for a moment. The result is empty if it fails. */
    public Optional<LiveQuery.Update> followBriefly(SparqlSelector selector) {
        Optional<LiveQuery.Update> first = Optional.ofNullable(watch(selector).get());
        LiveQuery live = queries.remove(queries.size() - 1);
        live.close();
        tags.thread().execute(() -> Objects.requireNonNull(data).release(selector));
        return first.map(update -> new LiveQuery.Update(answer(live), update.ranking(), update.rejected()));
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

    public static SemanticAnswer answer(LiveQuery live) {
        return live.answer(Optional.empty()).orElseThrow();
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
