// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import io.tagbahn.client.internal.hosts.HostRetention;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.Matches;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.inference.selectors.ProviderState.Hosts;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.Providers;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the vanished hosts of one namespace that a selector would choose, whatever its values. Their descriptions
 * cannot stay in the graph, where they would hide other providers from a query for the lowest fee. So each host keeps
 * the state from before it vanished, unless the heap is needed. That state must select the host, and so must the
 * present one if it has newer facts about the host's provider. {@link HostRetention} decides whether the host stays.
 * Confined to the copy's thread, except where noted.
 */
public final class VanishedProviders {
    /** The most states in which one search ranks the hosts, besides the newest. */
    private static final int SEARCHES_MAX = 3;

    private record Entry(Instance host, Set<String> tags, long leftNanos, SoftReference<ProviderState> state) {
        boolean isDescribedIn(ProviderState other) {
            ProviderState own = state.get();
            return tags.stream()
                    .allMatch(tag -> other.tags().index().holds(tag)
                            || own == null
                            || !own.tags().index().holds(tag));
        }
    }

    private final NamespaceTags tags;
    private final Runnable listener;
    private final HostRetention retention;
    private final Map<InstanceId, Entry> entries = new ConcurrentHashMap<>();
    private Map<InstanceId, Long> returnedNanos = Map.of();
    private volatile Optional<ProviderState> present = Optional.empty();
    private CompletableFuture<Void> confirmed = CompletableFuture.completedFuture(null);

    /** @param listener called after a host has been dropped */
    VanishedProviders(NamespaceTags tags, Runnable listener) {
        this.tags = tags;
        this.listener = listener;
        this.retention = new HostRetention(
                tags.client().polling(),
                tags.client().missingHosts(),
                tags.thread(),
                HostRetention.Policy.CALLS,
                Duration.ZERO,
                (record, hasReturned) -> hasSameTags(record) ? Duration.ofDays(1) : Duration.ZERO,
                this::settle);
    }

    private boolean hasSameTags(ListedInstance record) {
        Entry entry = entries.get(record.instance().id());
        return entry != null
                && Matches.entriesOf(record).collect(Collectors.toSet()).containsAll(entry.tags());
    }

    /** Notes a departure. The watches may report the tags of one host in several. */
    void add(HostMove move, ProviderState state, Duration gracePeriod) {
        long leftNanos = move.changedNanos();
        if (tags.client().nanos().getAsLong() - leftNanos >= gracePeriod.toNanos()) {
            return;
        }
        Instance host = move.instance();
        Set<String> formerTags = new HashSet<>(move.lastTags());
        SoftReference<ProviderState> formerState = new SoftReference<>(state);
        Entry earlier = entries.get(host.id());
        if (earlier != null
                && !returnedNanos.containsKey(host.id())
                && leftNanos - earlier.leftNanos() <= HostMove.STALLED_MAX.toNanos()) {
            formerTags.addAll(earlier.tags());
            formerState = earlier.state();
        }
        entries.put(host.id(), new Entry(host, formerTags, leftNanos, formerState));
        retention.vanished(host, leftNanos + gracePeriod.toNanos());
    }

    void remove(InstanceId id) {
        retention.reject(List.of(id));
        entries.remove(id);
    }

    /** Notes the present state, and forgets each host that has returned once that state includes its return. */
    void update(ProviderState latest, ProviderChanges changes) {
        present = Optional.of(latest);
        Map<InstanceId, Long> earlier = returnedNanos;
        long nowNanos = tags.client().nanos().getAsLong();
        returnedNanos = entries.values().stream()
                .filter(entry -> entry.tags().stream()
                        .allMatch(tag -> changes.isCurrent(tag, entry.host().id())))
                .map(entry -> entry.host().id())
                .collect(Collectors.toMap(id -> id, id -> earlier.getOrDefault(id, nowNanos)));
        returnedNanos.forEach((id, nanos) -> {
            if (!latest.lag().lacksChangeFrom(nanos)) {
                remove(id);
            }
        });
    }

    void close() {
        retention.trust(List.of());
        entries.clear();
    }

    private void settle() {
        if (tags.runs().failure().isPresent()) {
            entries.values().forEach(entry -> entry.state().clear()); // the reasoner may lack memory
        }
        if (entries.keySet().removeIf(id -> !retention.remembers(id))) {
            listener.run();
        }
        if (!retention.isRecalling()) {
            confirmed.complete(null);
        }
    }

    /** Returns the hosts that have vanished within a time. Thread-safe. */
    public Stream<InstanceId> within(Duration gracePeriod) {
        return entriesWithin(gracePeriod).map(entry -> entry.host().id());
    }

    private Stream<Entry> entriesWithin(Duration gracePeriod) {
        long nowNanos = tags.client().nanos().getAsLong();
        return entries.values().stream().filter(entry -> nowNanos - entry.leftNanos() < gracePeriod.toNanos());
    }

    /** Returns the ranking of the vanished hosts, or empty if the selector chooses none of them. Thread-safe. */
    public CompletableFuture<Optional<Inferred>> select(
            SparqlSelector selector, Duration gracePeriod, BooleanSupplier isWanted) {
        if (within(gracePeriod).findAny().isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        long askedNanos = tags.client().nanos().getAsLong();
        Supplier<Optional<Inferred>> search =
                () -> isWanted.getAsBoolean() ? search(selector, gracePeriod, askedNanos) : Optional.empty();
        return CompletableFuture.completedFuture(null)
                .thenComposeAsync(start -> recall(), tags.thread())
                .thenCompose(done -> tags.selectors().queue().submit(selector.text(), Urgency.REFRESH, search));
    }

    private CompletableFuture<Void> recall() {
        retention.recall();
        if (retention.isRecalling()
                && confirmed.isDone()
                && tags.entries().failure().isEmpty()) {
            confirmed = new CompletableFuture<>();
        }
        return confirmed;
    }

    /**
     * Returns the oldest state, which usually has the providers that vanished later too, the newest of those that add a
     * provider, and the newest of all, in which a host may have begun to qualify.
     */
    private static List<ProviderState> statesOf(List<Entry> vanished, SparqlSelector selector) {
        List<ProviderState> states = new ArrayList<>();
        for (Entry entry : vanished) {
            ProviderState state = entry.state().get();
            if (state == null || !state.graph().queried().containsAll(selector.predicates())) {
                continue;
            }
            if (entry.equals(vanished.get(vanished.size() - 1))) {
                states.add(state);
            } else if (states.stream().noneMatch(entry::isDescribedIn)) {
                if (states.size() == SEARCHES_MAX) {
                    states.remove(1);
                }
                states.add(state);
            }
        }
        return states;
    }

    private Optional<Inferred> search(SparqlSelector selector, Duration gracePeriod, long askedNanos) {
        List<Entry> vanished = entriesWithin(gracePeriod)
                .sorted(Comparator.comparingLong(entry -> entry.leftNanos() - askedNanos))
                .toList();
        Search search = new Search(selector, askedNanos);
        for (ProviderState state : statesOf(vanished, selector)) {
            ProviderScan scan = search.scan(state, vanished, search::qualifies);
            if (scan.canTakeCalls()) {
                return Optional.of(scan.result(state.catalogReason(), /* isFirst= */ true));
            }
        }
        return Optional.empty();
    }

    /**
     * Runs one selector at most once on each graph, and only for the hosts that a ranking reaches. Used by one thread.
     */
    private final class Search {
        private final SparqlSelector selector;
        private final long askedNanos;
        private final IdentityHashMap<FactGraph, Providers> results = new IdentityHashMap<>();
        private final Map<InstanceId, Boolean> verdicts = new HashMap<>();

        Search(SparqlSelector selector, long askedNanos) {
            this.selector = selector;
            this.askedNanos = askedNanos;
        }

        ProviderScan scan(ProviderState state, List<Entry> hosts, Predicate<Entry> isAdmitted) {
            Map<String, List<Entry>> byTag = new HashMap<>();
            hosts.forEach(entry -> entry.tags()
                    .forEach(tag -> byTag.computeIfAbsent(tag, first -> new ArrayList<>())
                            .add(entry)));
            Function<String, Hosts> hostsOf = tag -> Hosts.UNKNOWN.with(
                    byTag.getOrDefault(tag, List.of()).stream()
                            .filter(isAdmitted)
                            .map(Entry::host)
                            .toList(),
                    ProviderState.Status.CURRENT,
                    0);
            return new ProviderScan(selector, providersIn(state), tags, state.tags(), hostsOf, new Lag());
        }

        private Providers providersIn(ProviderState state) {
            return results.computeIfAbsent(
                    state.graph().facts(), graph -> tags.selectors().select(selector, graph, askedNanos));
        }

        boolean qualifies(Entry entry) {
            return verdicts.computeIfAbsent(entry.host().id(), id -> {
                ProviderState own = entry.state().get();
                return own != null
                        && selects(own, entry)
                        && present.filter(latest -> hasNews(latest, own, entry) && !selects(latest, entry))
                                .isEmpty();
            });
        }

        private boolean selects(ProviderState state, Entry entry) {
            return state.graph().queried().containsAll(selector.predicates())
                    && scan(state, List.of(entry), any -> true).canTakeCalls();
        }

        private boolean hasNews(ProviderState latest, ProviderState own, Entry entry) {
            return providersIn(own).iris().stream()
                    .filter(provider -> own.tags().of(provider).tags().matches().stream()
                            .anyMatch(match -> entry.tags().contains(match.tag())))
                    .anyMatch(provider -> latest.graph()
                            .facts()
                            .hasNewsAbout(provider, own.graph().facts()));
        }
    }
}
