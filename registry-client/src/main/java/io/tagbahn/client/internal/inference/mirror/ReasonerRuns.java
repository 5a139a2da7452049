// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.internal.inference.mirror.WithheldDescriptions.Records;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.OntologyBudget;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.description.FactCounts;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.reasoning.IncrementalReasoner;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.selection.Disputes;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the reasoner in the background whenever the ontologies, or the facts of one namespace that it reads, have
 * changed. All changes that arrive during a run share the next one. Confined to the thread of its
 * {@link NamespaceTags}, except where noted.
 */
public final class ReasonerRuns {

    private static final Logger log = LoggerFactory.getLogger(ReasonerRuns.class);

    /**
     * How long a run waits for {@linkplain NamespaceTags#expectsRemovals removals}, so that a changed description needs
     * only one run.
     */
    private static final Duration REMOVAL_WAIT = Duration.ofMillis(100);

    /** @param done completes when the run has ended, even if it has failed */
    private record Run(Backlog backlog, CompletableFuture<Void> done) {}

    /**
     * The graph that a run has built.
     *
     * @param run the number of that run, or a negative number that identifies a graph {@linkplain #with with disputes}
     * @param changedNanos the time from which answers may have lacked the oldest change that this run was the first to
     *     read
     * @param queried the predicates that a query may use on this graph
     */
    public record Graph(FactGraph facts, long run, long changedNanos, PredicateSet queried) {}

    /** @param withheld a tag of each description whose named parts are still unknown */
    private record Result(
            TagIndex index, TagReasoner.Conclusions conclusions, List<String> withheld, Records records) {}

    private final ClientContext client;
    private final OwnerThread thread;
    private final ReasonerPace pace;
    private final NamespaceTags namespaceTags;
    private final FactWarnings warnings;
    private final CoalescingTask startTask;
    private final Runnable closeAction = this::close;

    private final ExecutorService worker;

    /** Belongs to the worker during a run. */
    private final IncrementalReasoner incremental =
            new IncrementalReasoner(Duration.ofSeconds(OwnerThread.IDLE_SECONDS));

    private final FactCounts counts = new FactCounts();
    private final FactDemand demand;
    private final WithheldDescriptions withheld;
    private final Set<String> facts = new HashSet<>();

    /** The facts that have changed since the last run began, and whether each exists now. */
    private Map<String, Boolean> changes = new HashMap<>();

    /** The first change of each fact that was handed to the worker since the last run ended. */
    private Map<String, Boolean> changesInRun = new HashMap<>();

    private @Nullable TagReasoner reasoner;
    private @Nullable TagReasoner lastUsed;
    private @Nullable PredicateSet lastQueried;
    private @Nullable Run running;
    private @Nullable Run queued;
    private long ended;
    private long disputedGraphs;
    private PersistentMap<String, String> descriptions = PersistentMap.empty();
    private boolean keepsGraph;
    private Optional<Graph> graph = Optional.empty();
    private volatile Optional<InvalidArgument> failure = Optional.empty();

    /**
     * The number of a run that reached its time limit and is due to be repeated, or -1. The run may have failed only
     * because the machine was busy.
     */
    private volatile long runToRepeat = -1;

    ReasonerRuns(ClientContext client, OwnerThread thread, ReasonerPace pace, NamespaceTags namespaceTags) {
        this.client = client;
        this.thread = thread;
        this.worker = client.workers(ClientContext.Job.REASONER, newWorker());
        this.pace = pace;
        this.namespaceTags = namespaceTags;
        this.demand = new FactDemand(client.nanos(), counts);
        this.withheld = new WithheldDescriptions(namespaceTags, this::enqueue);
        this.warnings = new FactWarnings(client.polling(), log::warn);
        this.startTask = new CoalescingTask(thread, client.timer(), this::start);
    }

    /** Creates the executor on which the reasoner runs. Its queue holds one task, because runs do not overlap. */
    private static ExecutorService newWorker() {
        return new ThreadPoolExecutor(
                0,
                1,
                OwnerThread.IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Threads.daemon("tagbahn-client-facts"));
    }

    /** Sets the reasoner for the current ontologies. No run starts before the first call. */
    void use(TagReasoner current) {
        thread.assertCurrent();
        demand.use(current);
        applyDemand();
    }

    private void applyDemand() {
        TagReasoner next = demand.reasoner().orElse(null);
        if (next != null && (!next.equals(reasoner) || runToRepeat == ended)) {
            if (reasoner != null && !next.queried().containsAll(reasoner.queried())) {
                failure = Optional.empty(); // the failure now concerns only the queries that are refused
            }
            runToRepeat = -1;
            reasoner = next;
            enqueue();
            startTask.request(); // a run that is queued already may no longer have to wait
        }
    }

    /**
     * Records changed facts, and queues a run if they can affect the conclusions.
     *
     * @param removed any entries, whether or not they state facts
     */
    void change(List<String> addedFacts, List<String> removed) {
        thread.assertCurrent();
        boolean hasChanged = false;
        for (String entry : removed) {
            if (facts.remove(entry)) {
                counts.remove(entry);
                hasChanged |= noteChange(entry, false);
            }
        }
        for (String fact : addedFacts) {
            if (facts.add(fact)) {
                counts.add(fact);
                hasChanged |= noteChange(fact, true);
            }
        }
        demand.factsChanged();
        applyDemand();
        if (hasChanged && reasoner != null) {
            enqueue();
            startTask.request();
        }
    }

    /** Records a change, or cancels the opposite one, and returns whether it needs a run. */
    private boolean noteChange(String fact, boolean exists) {
        if (changes.remove(fact) == null) {
            changes.put(fact, exists);
        }
        return matters(fact);
    }

    /**
     * Returns whether a fact can affect the conclusions. The others are kept too, because new ontologies or selectors
     * may make them matter.
     */
    public boolean matters(String fact) {
        return reasoner == null || reasoner.reads(fact);
    }

    /** Returns whether an entry is a fact that exists and {@link #matters}. */
    public boolean reads(String entry) {
        return facts.contains(entry) && matters(entry);
    }

    /** Makes each run keep a graph with these predicates. Queues a run if no graph was kept so far. */
    public void keepGraph(PredicateSet predicates) {
        thread.assertCurrent();
        if (!keepsGraph && reasoner != null) {
            enqueue();
        }
        keepsGraph = true;
        request(predicates);
    }

    /** See {@link FactDemand#request}. */
    public void request(PredicateSet predicates) {
        thread.assertCurrent();
        demand.request(predicates);
        applyDemand();
    }

    /** See {@link FactDemand#refusal}. */
    public Optional<InvalidArgument> refusal(PredicateSet predicates) {
        thread.assertCurrent();
        return demand.refusal(predicates);
    }

    /** See {@link FactCounts#terms}. Thread-safe. */
    Set<String> factTerms() {
        return counts.terms();
    }

    void dropGraph() {
        thread.assertCurrent();
        keepsGraph = false;
        graph = Optional.empty();
        demand.forgetSelectors(Duration.ZERO);
        applyDemand();
    }

    /** Returns the graph of the last successful run, if it was kept. */
    public Optional<Graph> graph() {
        thread.assertCurrent();
        return graph;
    }

    /** Applies the disputes among hosts to a graph. The result has a new number, so queries run on it again. */
    public Graph with(Graph built, Disputes disputes, long changedNanos) {
        thread.assertCurrent();
        return new Graph(
                built.facts().with(disputes), Long.MIN_VALUE + disputedGraphs++, changedNanos, built.queried());
    }

    public WithheldDescriptions withheld() {
        return withheld;
    }

    /** Returns why the last run failed, if it did. Thread-safe. */
    public Optional<InvalidArgument> failure() {
        return failure;
    }

    /** Returns the descriptions that the last successful run has read. */
    public PersistentMap<String, String> descriptions() {
        thread.assertCurrent();
        return descriptions;
    }

    /** Returns the number of runs that have ended. */
    public long ended() {
        thread.assertCurrent();
        return ended;
    }

    /** Returns the number of runs that have read all facts. Call it only between runs. */
    public long wholeRuns() {
        return incremental.wholeRuns();
    }

    /** Returns whether the last run has read a fact, or had no need to. */
    boolean hasRead(String fact) {
        thread.assertCurrent();
        Boolean firstChange = changesInRun.containsKey(fact) ? changesInRun.get(fact) : changes.get(fact);
        return (firstChange == null ? facts.contains(fact) : !firstChange) || !matters(fact);
    }

    /** Returns whether the ontologies have changed since the last run that has ended. */
    boolean hasUnreadOntologies() {
        thread.assertCurrent();
        return !Objects.equals(reasoner, lastUsed);
    }

    /** Returns the changes that the conclusions lack, if there are any. */
    public Optional<Backlog> backlog() {
        thread.assertCurrent();
        return Optional.ofNullable(running == null ? queued : running).map(Run::backlog);
    }

    /**
     * Completes when a run has read all changes so far. It always waits for the first run, but for later runs only
     * until their {@link Backlog} is overdue.
     */
    public CompletableFuture<Void> await(Lag lag) {
        thread.assertCurrent();
        Run first = running == null ? queued : running;
        if (first == null) {
            return CompletableFuture.completedFuture(null);
        }
        Run last = queued == null ? first : queued;
        return ended == 0
                ? first.done().thenCompose(done -> last.backlog().await(last.done(), lag))
                : first.backlog().await(last.done(), lag);
    }

    /** Like {@link #await}, but never gives up, and completes on the owner thread. */
    public CompletableFuture<Void> awaitAll() {
        thread.assertCurrent();
        Run last = queued == null ? running : queued;
        return last == null ? CompletableFuture.completedFuture(null) : last.done();
    }

    private void enqueue() {
        if (queued == null) {
            queued = new Run(
                    new Backlog(client.polling(), namespaceTags.entries().behindSinceNanos()),
                    new CompletableFuture<>());
            startTask.request();
            namespaceTags.statusChanged();
        }
    }

    private void start() {
        thread.assertCurrent();
        Run run = queued;
        TagReasoner current = reasoner;
        if (running != null || run == null || current == null || worker.isShutdown()) {
            return;
        }
        long beganNanos = client.nanos().getAsLong();
        Duration delay = pace.delay(beganNanos);
        if (namespaceTags.expectsRemovals()) {
            delay = Collections.max(List.of(
                    delay, REMOVAL_WAIT.minusNanos(beganNanos - run.backlog().arrivedNanos())));
        }
        if (isPaced(current) && !delay.isZero()) {
            client.polling().after(delay, startTask::request);
            return;
        }
        running = run;
        queued = null;
        Map<String, Boolean> input = changes;
        input.forEach(changesInRun::putIfAbsent);
        changes = new HashMap<>();
        TagIndex tags = namespaceTags.runStarted();
        boolean withGraph = keepsGraph;
        RunCost cost = new RunCost(client);
        List<InstanceId> moving = namespaceTags.movingHosts();
        Function<Records, Result> conclude = records -> conclude(current, records, tags, withGraph);
        CompletionStage<Result> work = CompletableFuture.completedFuture(input)
                .thenComposeAsync(
                        facts -> cost.<CompletionStage<Result>>measure(() -> {
                            List<String> wanted = incremental.attribute(current, withGraph, facts);
                            return wanted.isEmpty()
                                    ? CompletableFuture.completedFuture(conclude.apply(Records.NONE))
                                    : withheld.read(wanted, moving)
                                            .thenApplyAsync(
                                                    records -> cost.measure(() -> conclude.apply(records)), worker);
                        }),
                        worker);
        client.addCloseAction(closeAction); // only during the run, because nobody closes an index
        work.whenComplete((result, error) -> {
            client.removeCloseAction(closeAction);
            new CoalescingTask(thread, client.timer(), () -> {
                        if (error != null && !isClosed() && demand.shed(current, Futures.cause(error))) {
                            repeat(run);
                            return;
                        }
                        changesInRun = new HashMap<>();
                        if (current.equals(lastUsed) && !input.isEmpty()) {
                            explainDelay(run);
                        }
                        lastUsed = current;
                        finish(run, current, cost, result, error);
                        run.done().complete(null);
                    })
                    .request();
        });
    }

    /**
     * Returns whether a run is subject to the {@link ReasonerPace}. The first run is exempt, because it also loads
     * Jena's classes. So is a run for other predicates, which is rare and has a selector waiting for it.
     */
    private boolean isPaced(TagReasoner next) {
        return next.queried().equals(lastQueried);
    }

    /** Queues a failed run again with fewer predicates, so that the remaining queries never see the failure. */
    private void repeat(Run run) {
        running = null;
        lastQueried = null;
        applyDemand();
        enqueue();
        CompletableFuture<Void> done = Objects.requireNonNull(queued).done();
        done.minimalCompletionStage().thenAccept(run.done()::complete);
        queued = new Run(run.backlog(), done);
        startTask.request();
    }

    private void explainDelay(Run run) {
        Duration delay =
                Duration.ofNanos(client.nanos().getAsLong() - run.backlog().arrivedNanos());
        if (delay.compareTo(Lag.PATIENCE) >= 0) {
            incremental.obstacle().ifPresent(obstacle -> warnings.fellBehind(delay, obstacle));
        }
    }

    private Result conclude(TagReasoner current, Records records, TagIndex tags, boolean withGraph) {
        records.facts().forEach(incremental::learn);
        TagReasoner.Conclusions conclusions = incremental.conclude(current, withGraph, Map.of(), keptBytes -> {
            OntologyBudget memory = OntologyBudget.forTagReasoner();
            memory.keep(keptBytes);
            return memory;
        });
        return new Result(tags.on(conclusions.closure()), conclusions, incremental.awaitedTags(), records);
    }

    private void finish(Run run, TagReasoner used, RunCost cost, @Nullable Result result, @Nullable Throwable error) {
        thread.assertCurrent();
        if (worker.isShutdown()) {
            return;
        }
        running = null;
        if (isPaced(used)) {
            cost.chargeTo(pace);
        }
        ended++;
        lastQueried = used.queried();
        if (result != null) {
            failure = Optional.empty();
            client.calls().counters().failingReasoners.remove(this);
            warnings.update(result.conclusions());
            withheld.update(result.withheld(), result.records());
            descriptions = result.conclusions().descriptions();
            graph = result.conclusions()
                    .graph()
                    .filter(built -> keepsGraph)
                    .map(built -> new Graph(built, ended, run.backlog().sinceNanos(), used.queried()));
            demand.runSucceeded(used);
            applyDemand();
        } else if (error != null) {
            fail(Futures.cause(error));
        }
        namespaceTags.runEnded(Optional.ofNullable(result).map(Result::index));
        startTask.request();
    }

    private void fail(Throwable cause) {
        InvalidArgument reason = cause instanceof InvalidArgument invalid
                ? invalid
                : new InvalidArgument("reasoner", Causes.describe(cause));
        if (failure.filter(last -> last.field().equals(reason.field())).isEmpty()) {
            log.warn("cannot infer from the current tags: {}", reason.getMessage());
        }
        client.calls().counters().failingReasoners.add(this);
        failure = Optional.of(reason);
        if (reason.field().equals(ReasoningLimits.TIME) || OntologyBudget.isRefusal(reason)) {
            long number = ended;
            client.polling().after(OntologyMirror.REASONING_RETRY, () -> {
                runToRepeat = number;
                namespaceTags.statusChanged();
            });
        }
    }

    boolean isClosed() {
        return worker.isShutdown();
    }

    /** Cancels a running reasoner. Thread-safe. */
    void close() {
        startTask.end();
        warnings.close();
        worker.shutdownNow();
        incremental.close();
        client.calls().counters().failingReasoners.remove(this);
        client.removeCloseAction(closeAction);
    }
}
