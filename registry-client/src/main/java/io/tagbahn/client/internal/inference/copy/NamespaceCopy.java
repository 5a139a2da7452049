// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.inference.mirror.HostWatches;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.Matches;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.ReadBarrier;
import io.tagbahn.client.internal.inference.selectors.ProviderScan;
import io.tagbahn.client.internal.inference.selectors.ProviderState;
import io.tagbahn.client.internal.inference.selectors.ProviderState.Hosts;
import io.tagbahn.client.internal.inference.selectors.StatePublisher;
import io.tagbahn.client.internal.inference.selectors.VanishedProviders;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The part of a {@code SemanticCopy} for one namespace: its tags, and the instances of those that a query matches.
 * Confined to the copy's thread, except where noted.
 */
final class NamespaceCopy implements NamespaceTags.Listener {

    /** How long the graph outlives the last selector, so that replacing a selector needs no run of the reasoner. */
    static final Duration GRAPH_LINGER = Duration.ofMinutes(1);

    private final NamespaceTags tags;
    private final Consumer<MatchQuery> listener;
    private final Runnable statusListener;
    private final AtomicLong graphChanges;
    private final Supplier<Duration> gracePeriod;
    private final HostWatches watches;
    private final ReadBarrier barrier;
    private final CoalescingTask graphRelease;
    private final Map<MatchQuery, FollowedConcept> concepts = new ConcurrentHashMap<>();
    private final FetchedData fetched;

    /** Present while the copy has selectors. */
    private volatile Optional<StatePublisher> states = Optional.empty();

    private Optional<Long> graphVersion = Optional.empty();

    /**
     * @param listener called with each query whose result may have changed
     * @param statusListener called if the failure of the catalog or the state of the selectors may have changed
     * @param graphChanges counts the runs of the reasoner that replace a graph
     */
    NamespaceCopy(
            NamespaceTags tags,
            Consumer<MatchQuery> listener,
            Runnable statusListener,
            AtomicLong graphChanges,
            Supplier<Duration> gracePeriod) {
        this.gracePeriod = gracePeriod;
        this.graphChanges = graphChanges;
        this.tags = tags;
        this.listener = listener;
        this.statusListener = statusListener;
        this.watches = new HostWatches(tags.client(), tags.thread());
        this.barrier = new ReadBarrier(tags, watches);
        tags.runs().withheld().watchWith(watches);
        this.fetched = new FetchedData(this::startStates, tags.thread(), this::lingerIfUnused);
        this.graphRelease = new CoalescingTask(tags.thread(), tags.client().timer(), this::releaseGraph);
    }

    /** Thread-safe. */
    NamespaceCopy start() {
        tags.follow(this);
        return this;
    }

    /** Thread-safe. */
    NamespaceTags tags() {
        return tags;
    }

    /** Returns whether the token may not list the namespace's tags. Thread-safe. */
    boolean isNotAllowed() {
        return tags.entries().failure().filter(Failures::isNotAllowed).isPresent();
    }

    /** Returns whether the registry refuses the namespace's tags for any reason, or they do not fit. Thread-safe. */
    boolean isRefused() {
        return tags.entries().failure().filter(Failures::isLasting).isPresent();
    }

    /**
     * Returns the result of a query, or empty if data is still on its way. The listener hears of every change to it
     * until the query is {@linkplain #release released}.
     *
     * @throws RegistryException if the data cannot be kept current
     */
    Optional<SemanticAnswer> match(MatchQuery query, Lag lag) {
        tags.thread().assertCurrent();
        FollowedConcept selection = concepts.computeIfAbsent(
                query, first -> new FollowedConcept(query, tags, watches, barrier, () -> listener.accept(query)));
        Optional<RegistryException> failure = tags.entries().failure();
        if (failure.isPresent()) {
            throw failure.get();
        }
        tags.applyOntologies();
        tags.noteLag(lag);
        return tags.index()
                .flatMap(index -> selection.answer(index, tags.entries().degradedReason(), lag));
    }

    /**
     * Selects from the present state, on the calling thread. Thread-safe.
     *
     * @return empty if the state lacks data, or if the providers need more than the effort of the run's pass
     * @throws RegistryException if the query fails, or if the registry fails and no host is known
     */
    Optional<Inferred> select(SelectionRun run) {
        ProviderState read = state().filter(run::canRead).orElse(null);
        if (read == null) {
            tags.entries().failure().filter(_ -> tags.index().isEmpty()).ifPresent(failure -> {
                throw failure;
            });
            run.lacks(() -> fetchFacts(run));
            return Optional.empty();
        }
        return run.providersIn(tags.selectors(), read).flatMap(found -> withHosts(run, found, read));
    }

    private void fetchFacts(SelectionRun run) {
        run.follow(fetched, Set.of());
        PredicateSet predicates = run.selector().predicates();
        if (tags.runs()
                .graph()
                .filter(graph -> graph.queried().containsAll(predicates))
                .isEmpty()) {
            tags.runs().refusal(predicates).or(tags.runs()::failure).ifPresent(failure -> {
                throw failure;
            });
        }
    }

    private Optional<Inferred> withHosts(SelectionRun run, QueryResults.Found found, ProviderState read) {
        ProviderState state = stateAfterQuery(run, read);
        Lag lag = run.lag();
        lag.add(state.lag());
        ProviderScan scan;
        if (found.graphVersion() == state.graph().run()) {
            scan = new ProviderScan(run.selector(), found.providers(), tags, state.tags(), state::hostsOf, lag);
        } else {
            QueryResults.Listing former =
                    Objects.requireNonNullElseGet(found.listing().get(), () -> new QueryResults.Listing(state));
            former.lag().sinceNanos().ifPresent(lag::lacksChange);
            lag.lacksChange(state.graph().changedNanos());
            Function<String, Hosts> hostsOf = tag -> state.carryOver(tag, former.hosts(), this::find, run::lostHost);
            scan = new ProviderScan(run.selector(), found.providers(), tags, former.tags(), hostsOf, lag);
        }
        if (scan.lacksHosts()) {
            run.lacks(() -> run.follow(fetched, scan.examinedTags()));
        }
        boolean isFirst = !run.hasAnswered();
        return scan.mustWait(isFirst) ? Optional.empty() : Optional.of(scan.result(state.catalogReason(), isFirst));
    }

    /**
     * Hosts may have gone during a query. If the graph has changed too, they stay for a moment, because the query has
     * not seen their successors.
     */
    private ProviderState stateAfterQuery(SelectionRun run, ProviderState read) {
        return state().filter(latest -> latest.graph().run() == read.graph().run()
                        || tags.client().nanos().getAsLong() - run.askedNanos() >= Lag.PATIENCE.toNanos())
                .orElse(read);
    }

    private StatePublisher startStates() {
        if (states.isEmpty()) {
            states = Optional.of(new StatePublisher(tags, watches, barrier, gracePeriod, this::stateChanged));
        }
        return states.get();
    }

    private void stateChanged() {
        Optional<Long> run = state().map(state -> state.graph().run());
        if (run.isPresent() && !run.equals(graphVersion)) {
            graphChanges.addAndGet(graphVersion.isPresent() ? 1 : 0);
            graphVersion = run;
        }
        statusListener.run();
    }

    /** Returns the state that the selectors read, if there is one. Thread-safe. */
    Optional<ProviderState> state() {
        return states.flatMap(StatePublisher::state);
    }

    /** Thread-safe. */
    Optional<VanishedProviders> vanished() {
        return states.map(StatePublisher::vanished);
    }

    /** Returns the former hosts of a query by concept that are known not to match it. */
    Stream<InstanceId> disqualified(MatchQuery query) {
        return Stream.ofNullable(concepts.get(query)).flatMap(concept -> concept.disqualified().stream());
    }

    /** Thread-safe. */
    boolean matches(MatchQuery query, String entry) {
        return Stream.ofNullable(concepts.get(query)).anyMatch(concept -> concept.matches(entry));
    }

    /** Follows the hosts that any values of a selector could select, until {@link #releaseCandidates}. */
    void followCandidates(SparqlSelector selector) {
        startStates().follow(selector);
    }

    void releaseCandidates(SparqlSelector selector) {
        states.orElseThrow().release(selector);
        fetched.forget(selector);
        lingerIfUnused();
    }

    /**
     * Returns whether no value of a selector would wait for the registry. A selector whose facts cannot be read fails
     * at once.
     */
    boolean isReadyFor(SparqlSelector selector) {
        return states.filter(known -> known.isReadyFor(selector)).isPresent()
                || tags.runs()
                        .refusal(selector.predicates())
                        .or(tags.runs()::failure)
                        .isPresent();
    }

    /** Stops following a query. */
    void release(MatchQuery query) {
        tags.thread().assertCurrent();
        Optional.ofNullable(concepts.remove(query)).ifPresent(FollowedConcept::close);
    }

    private void lingerIfUnused() {
        if (states.filter(StatePublisher::isUnused).isPresent()) {
            tags.client().polling().after(GRAPH_LINGER, graphRelease::request);
        }
    }

    /** In an outage, the hosts could not be fetched again. */
    private void releaseGraph() {
        Optional<StatePublisher> unused = states.filter(StatePublisher::isUnused);
        if (unused.isPresent()
                && tags.entries().failure().isEmpty()
                && tags.selectors().release()) {
            states = Optional.empty();
            unused.get().close();
        }
        lingerIfUnused();
    }

    @Override
    public List<String> withhold(List<String> added, List<String> removed) {
        return states.map(known -> known.changes().withhold(added, removed)).orElse(removed);
    }

    @Override
    public boolean expectsRemovals() {
        return states.filter(known -> known.changes().expectsRemovals()).isPresent();
    }

    @Override
    public List<InstanceId> movingHosts() {
        return states.map(known -> known.changes().movingHosts()).orElse(List.of());
    }

    @Override
    public void tagsChanged(TermClosure closure, List<String> added, List<String> removed) {
        tags.thread().assertCurrent();
        if (!concepts.isEmpty() && !(added.isEmpty() && removed.isEmpty())) {
            TagIndex index = TagIndex.of(closure, Matches.parse(added));
            concepts.values().forEach(selection -> selection.tagsChanged(index, removed));
        }
    }

    @Override
    public void statusChanged() {
        tags.thread().assertCurrent();
        states.ifPresent(StatePublisher::statusChanged);
        statusListener.run();
        concepts.keySet().forEach(listener);
    }

    /** Returns whether the state of the selectors has a host. Thread-safe. */
    boolean lists(Instance host) {
        return find(host.id())
                .filter(found -> found.address().equals(host.address()))
                .isPresent();
    }

    /** Thread-safe. */
    boolean hasArrived(InstanceId id, long afterNanos) {
        return states.filter(known -> known.changes().watches().hasArrived(id, afterNanos))
                .isPresent();
    }

    /** Returns why some hosts of the selectors cannot be kept current. */
    Optional<RegistryException> hostFailure() {
        return states.flatMap(known -> known.changes().watches().failure());
    }

    private Optional<Instance> find(InstanceId id) {
        return states.flatMap(known -> known.changes().watches().find(id));
    }

    void close() {
        tags.thread().assertCurrent();
        graphRelease.end();
        tags.close();
        watches.close();
        states.ifPresent(StatePublisher::close);
    }
}
