// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.inference.mirror.HostWatches;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.Matches;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.ReadBarrier;
import io.tagbahn.client.internal.inference.mirror.SelectorRuns;
import io.tagbahn.client.internal.inference.selectors.FollowedSelector;
import io.tagbahn.client.internal.inference.selectors.ProviderScan;
import io.tagbahn.client.internal.inference.selectors.ProviderState;
import io.tagbahn.client.internal.inference.selectors.StatePublisher;
import io.tagbahn.client.internal.inference.selectors.VanishedProviders;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.Providers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The part of a {@code SemanticCopy} for one namespace: its tags, and the instances of those that a query matches. Confined
 * to the copy's thread, except where noted.
 */
final class NamespaceCopy implements NamespaceTags.Listener {

    /** How long the graph outlives the last selector, so that replacing a selector needs no run of the reasoner. */
    static final Duration GRAPH_LINGER = Duration.ofMinutes(1);

    private final NamespaceTags tags;
    private final Consumer<HostQuery> listener;
    private final Runnable statusListener;
    private final AtomicLong graphChanges;
    private final Supplier<Duration> gracePeriod;
    private final HostWatches watches;
    private final ReadBarrier barrier;
    private final CoalescingTask graphRelease;
    private final Map<HostQuery, FollowedConcept> selections = new ConcurrentHashMap<>();
    private final Map<HostQuery, FollowedSelector> selectors = new HashMap<>();

    /** Present while the copy has selectors. */
    private volatile Optional<StatePublisher> states = Optional.empty();

    private Optional<Long> graphRun = Optional.empty();

    /**
     * @param listener called with each query whose result may have changed
     * @param statusListener called if the failure of the catalog or the state of the selectors may have changed
     * @param graphChanges counts the runs of the reasoner that replace a graph
     */
    NamespaceCopy(
            NamespaceTags tags,
            Consumer<HostQuery> listener,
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
     * Returns the result of a query, or empty if data is still on its way. The listener hears of every change to it until
     * the query is {@linkplain #release released}.
     *
     * @throws RegistryException if the data cannot be kept current
     */
    Optional<Inferred> answer(HostQuery query, Lag lag) {
        tags.thread().assertCurrent();
        return query instanceof SparqlSelector selector
                ? select(selector, lag)
                : match((MatchQuery) query, lag).map(Inferred::new);
    }

    private Optional<SemanticAnswer> match(MatchQuery query, Lag lag) {
        FollowedConcept selection = selections.computeIfAbsent(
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

    /** Once the tags are loaded, a failure of the registry is only noted in the lag. */
    private Optional<Inferred> select(SparqlSelector selector, Lag lag) {
        FollowedSelector followed = selectors.computeIfAbsent(
                selector,
                first -> new FollowedSelector(selector, tags, startStates(), () -> listener.accept(selector)));
        tags.applyOntologies();
        if (tags.index().isPresent()) {
            return followed.answer(lag);
        }
        tags.entries().failure().ifPresent(failure -> {
            throw failure;
        });
        return Optional.empty();
    }

    /** Finds the providers of a selector in a graph, or declines to. */
    interface ProviderSearch {
        Optional<Providers> find(SelectorRuns runs, FactGraph graph);
    }

    /** Answers a selector on the calling thread, or returns empty if the state lacks its facts or hosts, or the search declines. Thread-safe. */
    Optional<Inferred> selectOnce(SparqlSelector selector, ProviderSearch search, Lag lag) {
        return state().filter(read -> read.covers(selector))
                .flatMap(read -> search.find(tags.selectors(), read.graph().facts())
                        .flatMap(providers -> withHosts(selector, providers, read, lag)));
    }

    private Optional<Inferred> withHosts(SparqlSelector selector, Providers providers, ProviderState read, Lag lag) {
        // Hosts may have gone during a slow query.
        ProviderState state = state().filter(
                        latest -> latest.graph().run() == read.graph().run())
                .orElse(read);
        lag.add(state.lag());
        ProviderScan scan = new ProviderScan(selector, providers, tags, state.tags(), state::hostsOf, lag);
        return scan.lacksHosts() ? Optional.empty() : Optional.of(scan.result(state.catalogReason()));
    }

    private StatePublisher startStates() {
        if (states.isEmpty()) {
            states = Optional.of(
                    new StatePublisher(tags, watches, barrier, selectors.values(), gracePeriod, this::stateChanged));
        }
        return states.get();
    }

    private void stateChanged() {
        Optional<Long> run = state().map(state -> state.graph().run());
        if (run.isPresent() && !run.equals(graphRun)) {
            graphChanges.addAndGet(graphRun.isPresent() ? 1 : 0);
            graphRun = run;
        }
        statusListener.run();
        selectors.keySet().forEach(listener);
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
    Stream<InstanceId> disqualified(HostQuery query) {
        return Stream.ofNullable(selections.get(query)).flatMap(concept -> concept.disqualified().stream());
    }

    /** Thread-safe. */
    boolean matches(HostQuery query, String entry) {
        return Stream.ofNullable(selections.get(query)).anyMatch(concept -> concept.matches(entry));
    }

    /** Follows the hosts that any values of a selector could select, until {@link #releaseCandidates}. */
    void followCandidates(SparqlSelector selector) {
        startStates().follow(selector);
    }

    void releaseCandidates(SparqlSelector selector) {
        states.orElseThrow().release(selector);
        lingerIfUnused();
    }

    /** Returns whether no value of a selector would wait for the registry. A selector whose facts cannot be read fails at once. */
    boolean isReadyFor(SparqlSelector selector) {
        return states.filter(known -> known.isReadyFor(selector)).isPresent()
                || tags.runs()
                        .refusal(selector.predicates())
                        .or(tags.runs()::failure)
                        .isPresent();
    }

    /** Stops following a query. */
    void release(HostQuery query) {
        tags.thread().assertCurrent();
        Optional.ofNullable(selections.remove(query)).ifPresent(FollowedConcept::close);
        FollowedSelector followed = selectors.remove(query);
        if (followed != null) {
            followed.close();
            lingerIfUnused();
        }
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
    public void providersChanged(SparqlSelector selector) {
        listener.accept(selector);
    }

    @Override
    public void tagsChanged(TermClosure closure, List<String> added, List<String> removed) {
        tags.thread().assertCurrent();
        if (!selections.isEmpty() && !(added.isEmpty() && removed.isEmpty())) {
            TagIndex index = TagIndex.of(closure, Matches.parse(added));
            selections.values().forEach(selection -> selection.tagsChanged(index, removed));
        }
    }

    @Override
    public void statusChanged() {
        tags.thread().assertCurrent();
        states.ifPresent(StatePublisher::statusChanged);
        statusListener.run();
        selections.keySet().forEach(listener);
    }

    /** Returns whether the state of the selectors has a host. Thread-safe. */
    boolean lists(Instance host) {
        return states.flatMap(known -> known.changes().watches().find(host.id()))
                .filter(found -> found.address().equals(host.address()))
                .isPresent();
    }

    void close() {
        tags.thread().assertCurrent();
        graphRelease.end();
        tags.close();
        watches.close();
        states.ifPresent(StatePublisher::close);
    }
}
