// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import io.tagbahn.client.internal.cache.MissingHosts.Finding;
import io.tagbahn.client.internal.inference.mirror.CatalogMirror;
import io.tagbahn.client.internal.inference.mirror.HostWatches;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.ReadBarrier;
import io.tagbahn.client.internal.inference.mirror.ReasonerRuns;
import io.tagbahn.client.internal.inference.selectors.ProviderState.Hosts;
import io.tagbahn.client.internal.inference.selectors.ProviderState.Status;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Match;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.ranking.FactHosts;
import io.tagbahn.semantics.internal.ranking.ProviderTags;
import io.tagbahn.semantics.internal.selection.Disputes;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link ProviderState} of one namespace up to date. It follows the hosts of each query's candidates, which
 * are the providers that some value could select. A new graph enters the state only when the hosts of its candidates
 * have arrived. Confined to the copy's thread, except where noted.
 */
public final class StatePublisher {

    /** If a query has more candidates or they have more tags, hosts are fetched on demand. */
    static final int CANDIDATES_MAX = FactHosts.CANDIDATES_MAX;

    private static final int CANDIDATE_TAGS_MAX = 20_000;

    /** How often the timeouts of a change are checked. */
    private static final Duration TICK = Duration.ofMillis(100);

    /** A graph with the tags of its candidates, which it pins. */
    private final class Stage {
        final ReasonerRuns.Graph graph;
        final TagIndex index;
        final ProviderTags providers;
        final long sinceNanos;
        final Map<String, Set<String>> candidateTags = new HashMap<>();
        final Map<String, FactHosts> factHosts = new HashMap<>();

        /** The graph with the disputes among {@link #judgedHosts}, which is null if they have to be found again. */
        ReasonerRuns.Graph judged;

        @Nullable
        PersistentMap<String, Hosts> judgedHosts;

        Set<InstanceId> judgedLeaving = Set.of();

        Stage(ReasonerRuns.Graph graph, TagIndex index, long sinceNanos) {
            this.graph = graph;
            this.judged = current != null && current.graph.run() == graph.run() ? current.judged : graph;
            this.index = index;
            this.sinceNanos = sinceNanos;
            PersistentMap<String, Hosts> hosts = watches.snapshot();
            CatalogMirror catalog = tags.entries();
            // A name that the registry has lost still selects the hosts that are retained.
            Predicate<String> isRegistered = name -> catalog.contains(name)
                    || !hosts.getOrDefault(name, Hosts.UNKNOWN)
                            .found()
                            .instances()
                            .isEmpty();
            this.providers =
                    new ProviderTags(index.withNames(isRegistered), tags.runs().descriptions());
            queries.values().forEach(query -> add(query.selector()));
        }

        void add(SparqlSelector selector) {
            Set<String> found = graph
                    .facts()
                    .candidates(selector, providers.descriptions().values(), CANDIDATES_MAX)
                    .orElse(Set.of())
                    .stream()
                    .flatMap(provider -> providers.of(provider).tags().matches().stream())
                    .map(Match::tag)
                    .collect(Collectors.toSet());
            Set<String> followed = new HashSet<>(found.size() <= CANDIDATE_TAGS_MAX ? found : Set.of());
            FactHosts facts = FactHosts.of(selector, graph.facts(), providers);
            if (!facts.isEmpty()) {
                facts.tags().limit(CANDIDATE_TAGS_MAX).forEach(followed::add);
                factHosts.put(selector.text(), facts);
                judgedHosts = null;
            }
            candidateTags.put(selector.text(), followed);
            watches.repin(Set.of(), followed, /* isOnDemand= */ false);
        }

        void remove(String text) {
            repin(Objects.requireNonNull(candidateTags.remove(text)), Set.of());
            factHosts.remove(text);
        }

        /** Returns the graph in which the statements count as these hosts decide. */
        ReasonerRuns.Graph graphFor(PersistentMap<String, Hosts> hosts, Set<InstanceId> leaving) {
            if (!hosts.equals(judgedHosts) || !leaving.equals(judgedLeaving)) {
                judgedLeaving = leaving;
                judgedHosts = hosts;
                Disputes found = FactHosts.disputes(
                        factHosts.values(),
                        graph.facts(),
                        tag -> Optional.of(hosts.getOrDefault(tag, Hosts.UNKNOWN))
                                .filter(listed -> listed.status() != Status.UNKNOWN)
                                .map(listed -> listed.found().instances()),
                        leaving);
                if (!found.equals(judged.facts().disputes())) {
                    boolean isPublished =
                            state.filter(known -> known.graph().equals(judged)).isPresent();
                    judged = tags.runs()
                            .with(
                                    graph,
                                    found,
                                    isPublished ? tags.client().nanos().getAsLong() : judged.changedNanos());
                }
            }
            return judged;
        }

        /**
         * A host that is missing under one of its statements seems to disagree, so the answers are as degraded as those
         * tags.
         */
        DegradedReason reasonOfDisputes() {
            return judged.facts().disputes().statements().values().stream()
                    .flatMap(List::stream)
                    .map(statement -> watches.listed(statement).found().reason())
                    .reduce(DegradedReason.NONE, DegradedReason::worst);
        }

        /**
         * Returns whether the hosts of a query's statements are on their way, without which it could choose a wrong
         * host.
         */
        boolean lacksFactHosts(String text) {
            return factHosts.containsKey(text) && hostsOf(text).anyMatch(hosts -> hosts.status() == Status.UNKNOWN);
        }

        Stream<Hosts> hostsOf(String text) {
            return candidateTags.getOrDefault(text, Set.of()).stream().map(watches::listed);
        }

        boolean lacksHosts() {
            return queries.keySet().stream().flatMap(this::hostsOf).anyMatch(hosts -> hosts.status() == Status.UNKNOWN);
        }
    }

    private record Query(SparqlSelector selector, int users) {}

    private final NamespaceTags tags;
    private final Runnable listener;
    private final CoalescingTask updateTask;
    private final CoalescingTask tickTask;
    private final ProviderChanges changes;
    private final ProviderWatches watches;
    private final VanishedProviders vanished;
    private final Supplier<Duration> gracePeriod;

    /** By their text. */
    private final Map<String, Query> queries = new HashMap<>();

    private @Nullable Stage current;
    private @Nullable Stage next;
    private boolean hasNewStatus;
    private boolean isEvictionDue;
    private boolean isTickScheduled;
    private volatile Optional<ProviderState> state = Optional.empty();

    /**
     * @param gracePeriod the longest time for which a caller retains a vanished host
     * @param listener called after the state or the status of the namespace has changed
     */
    public StatePublisher(
            NamespaceTags tags,
            HostWatches hostWatches,
            ReadBarrier barrier,
            Supplier<Duration> gracePeriod,
            Runnable listener) {
        this.gracePeriod = gracePeriod;
        this.vanished = new VanishedProviders(tags, listener);
        this.tags = tags;
        this.listener = listener;
        this.updateTask = new CoalescingTask(tags.thread(), tags.client().timer(), this::update);
        this.tickTask = new CoalescingTask(tags.thread(), tags.client().timer(), this::tick);
        this.changes = new ProviderChanges(tags, hostWatches, barrier, updateTask::request);
        this.watches = changes.watches();
    }

    /** Returns the state, or empty until there is a graph. Thread-safe. */
    public Optional<ProviderState> state() {
        return state;
    }

    public VanishedProviders vanished() {
        return vanished;
    }

    public ProviderChanges changes() {
        return changes;
    }

    /** Follows the candidates of a selector until it is {@linkplain #release released} as often. */
    public void follow(SparqlSelector selector) {
        tags.runs().keepGraph(selector.predicates());
        if (queries.merge(
                                selector.text(),
                                new Query(selector, 1),
                                (known, one) -> new Query(selector, known.users() + 1))
                        .users()
                == 1) {
            stages().forEach(stage -> stage.add(selector));
            statusChanged();
        }
    }

    public void release(SparqlSelector selector) {
        if (queries.computeIfPresent(
                        selector.text(),
                        (text, known) -> known.users() == 1 ? null : new Query(known.selector(), known.users() - 1))
                == null) {
            stages().forEach(stage -> stage.remove(selector.text()));
            statusChanged();
        }
    }

    private Stream<Stage> stages() {
        return Stream.concat(Stream.ofNullable(current), Stream.ofNullable(next));
    }

    public boolean isUnused() {
        return queries.isEmpty();
    }

    /** Returns whether the state has the facts of a selector and the hosts of its candidates. */
    public boolean isReadyFor(SparqlSelector selector) {
        return current != null
                && state.filter(known -> known.covers(selector)).isPresent()
                && current.hostsOf(selector.text())
                        .allMatch(hosts -> hosts.status() != Status.UNKNOWN
                                && (hosts.found().failure().isEmpty()
                                        || !hosts.found().instances().isEmpty()));
    }

    /** Replaces the tags that are watched on demand for a selection. */
    public void repin(Set<String> before, Set<String> after) {
        if (!before.equals(after)) {
            watches.repin(before, after, /* isOnDemand= */ true);
            isEvictionDue = true;
            scheduleTick();
        }
    }

    public void statusChanged() {
        hasNewStatus = true;
        updateTask.request();
    }

    private void update() {
        tags.thread().assertCurrent();
        tags.applyOntologies();
        // Values that are used once do not tell the reasoner that their query is in use.
        queries.values().forEach(query -> tags.runs().request(query.selector().predicates()));
        boolean wasSettled = changes.isSettled();
        changes.releaseRemovals(tags.latestIndex(), this::departed);
        advance();
        Stage stage = current;
        changes.moveHosts(stage == null ? tags.indexOfGraph() : stage.index, tags.latestIndex());
        boolean hasChanged = stage != null && publish(stage);
        if (hasChanged || hasNewStatus) {
            hasNewStatus = false;
            listener.run();
        }
        if (!wasSettled) {
            isEvictionDue = true;
            scheduleTick();
        }
    }

    private void departed(HostMove move) {
        if (move.finding() == Finding.WITHDRAWN) {
            vanished.remove(move.instance().id());
        } else {
            state.ifPresent(before -> vanished.add(move, before, gracePeriod.get()));
        }
    }

    /** One graph waits at a time, so that a stream of changes cannot keep all of them out of the state. */
    private void advance() {
        Stage waiting = next == null ? stageLatest() : next;
        while (waiting != null && (tags.entries().failure().isPresent() || !waiting.lacksHosts())) {
            if (current != null) {
                queries.keySet().forEach(current::remove);
            }
            current = waiting;
            waiting = stageLatest();
        }
        next = waiting;
    }

    private @Nullable Stage stageLatest() {
        ReasonerRuns.Graph graph = tags.runs().graph().orElse(null);
        if (graph == null) {
            return null;
        } else if (current == null || current.graph.run() != graph.run()) {
            // The changes of a graph that was skipped are older than those of the latest.
            ReasonerRuns.Graph oldest =
                    current != null && graph.run() > current.graph.run() + 1 ? current.graph : graph;
            return new Stage(graph, tags.indexOfGraph(), oldest.changedNanos());
        }
        return current.index.equals(tags.indexOfGraph())
                ? null
                : new Stage(graph, tags.indexOfGraph(), tags.client().nanos().getAsLong());
    }

    /** Returns whether the new state may give other answers. */
    private boolean publish(Stage stage) {
        Lag lag = new Lag();
        tags.noteLag(lag);
        tags.entries().failure().ifPresent(lag::registryFailed);
        if (next != null) {
            lag.lacksChange(next.sinceNanos);
        }
        Set<InstanceId> leaving = changes.leaving(lag);
        changes.dropDeparted(lag);
        PersistentMap<String, Hosts> hosts = watches.snapshot();
        Set<String> ready = queries.keySet().stream()
                .filter(text -> tags.entries().failure().isPresent() || !stage.lacksFactHosts(text))
                .collect(Collectors.toUnmodifiableSet());
        Optional<ProviderState> before = state;
        ProviderState after = new ProviderState(
                stage.graphFor(hosts, leaving),
                stage.providers,
                hosts,
                ready,
                tags.entries().degradedReason().worst(stage.reasonOfDisputes()),
                lag);
        state = Optional.of(after);
        vanished.update(after, changes);
        return before.filter(known -> known.tags().equals(after.tags())
                        && known.graph().equals(after.graph())
                        && known.queries().equals(ready)
                        && known.hosts().equals(after.hosts())
                        && known.lag().marksLike(lag))
                .isEmpty();
    }

    private void scheduleTick() {
        if (!isTickScheduled) {
            isTickScheduled = true;
            tags.client().polling().after(TICK, tickTask::request);
        }
    }

    private void tick() {
        isTickScheduled = false;
        if (isEvictionDue) {
            isEvictionDue = false;
            watches.evict(tag -> tags.entries().contains(tag)
                    || tags.latestIndex().holds(tag)
                    || stages().anyMatch(stage -> stage.index.holds(tag)));
        }
        update();
    }

    public void close() {
        updateTask.end();
        tickTask.end();
        changes.close();
        vanished.close();
    }
}
