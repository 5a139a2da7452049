// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.ReasonerRuns;
import io.tagbahn.client.internal.inference.mirror.SelectorRuns;
import io.tagbahn.client.internal.inference.selectors.ProviderState.Hosts;
import io.tagbahn.client.internal.inference.selectors.ProviderState.Status;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.ranking.ProviderRanking;
import io.tagbahn.semantics.internal.ranking.ProviderTags;
import io.tagbahn.semantics.internal.selection.Disputes;
import io.tagbahn.semantics.internal.selection.Providers;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A selector whose query runs again for each new graph of one namespace. Until that run ends, it answers from the last state
 * with the former graph, without the hosts that have gone since. Confined to the copy's thread.
 */
public final class FollowedSelector {

    /** A state without its graph, which a failing query would otherwise keep in memory. */
    private record Listing(ProviderTags tags, PersistentMap<String, Hosts> hosts, Lag lag) {}

    private final SparqlSelector selector;
    private final NamespaceTags tags;
    private final StatePublisher states;
    private final SelectorRuns.Result result;
    private final Runnable listener;

    /** By the run of the reasoner, for the graphs that the query has read or is reading. */
    private final Map<Long, Listing> listings = new HashMap<>();

    private Set<String> pinned = Set.of();
    private boolean hasAnswered;
    private OptionalLong lacksHostsSinceNanos = OptionalLong.empty();
    private volatile boolean isWakeUpScheduled;

    /** @param listener called on any thread if the answer may have changed */
    public FollowedSelector(SparqlSelector selector, NamespaceTags tags, StatePublisher states, Runnable listener) {
        this.selector = selector;
        this.tags = tags;
        this.states = states;
        this.listener = listener;
        this.result = tags.selectors()
                .follow(selector, () -> states.state().filter(this::hasQuery).map(ProviderState::graph));
        states.follow(selector);
    }

    private boolean hasQuery(ProviderState state) {
        return state.queries().contains(selector.text());
    }

    /**
     * Returns the answer, or empty if data is still on its way.
     *
     * @throws RegistryException if the query fails, or if the registry fails and no host is known
     */
    public Optional<Inferred> answer(Lag lag) {
        Optional<Providers> providers = result.latest(lag);
        ProviderState state = states.state().orElse(null);
        if (state == null) {
            return Optional.empty();
        }
        lag.add(state.lag());
        listings.put(state.graph().run(), new Listing(state.tags(), state.hosts(), state.lag()));
        listings.keySet().removeIf(run -> !result.uses(run));
        if (providers.isEmpty()) {
            return Optional.empty();
        }
        Listing listing = Objects.requireNonNull(listings.get(result.providersRun()));
        if (isBehind(state.graph())) {
            listing.lag().sinceNanos().ifPresent(lag::lacksChange);
        }
        Function<String, Hosts> hostsOf = result.providersRun() == state.graph().run()
                ? state::hostsOf
                : tag -> carryOver(
                        listing.hosts().getOrDefault(tag, Hosts.UNKNOWN),
                        state.hostsOf(tag),
                        state.graph().facts().disputes(),
                        lag);
        ProviderScan scan = new ProviderScan(selector, providers.get(), tags, listing.tags(), hostsOf, lag);
        states.repin(pinned, scan.examinedTags());
        pinned = scan.examinedTags();
        lacksHostsSinceNanos = scan.lacksHosts()
                ? OptionalLong.of(lacksHostsSinceNanos.orElseGet(tags.client().nanos()))
                : OptionalLong.empty();
        lacksHostsSinceNanos.ifPresent(lag::lacksChange);
        if (scan.lacksHosts()) {
            wakeUpLater();
        }
        if (mustWait(scan)) {
            return Optional.empty();
        }
        hasAnswered = true;
        return Optional.of(scan.result(state.catalogReason()));
    }

    boolean isBehind(ReasonerRuns.Graph graph) {
        return hasAnswered && result.providersRun() != graph.run();
    }

    /** A new host that disagrees with others waits for the next graph, because the former one would judge it by their statements. */
    private Hosts carryOver(Hosts former, Hosts present, Disputes disputes, Lag lag) {
        if (former.equals(present) || former.status() == Status.UNKNOWN) {
            return present;
        }
        Map<InstanceId, Instance> hosts = new LinkedHashMap<>();
        Stream.concat(
                        former.found().instances().stream()
                                .flatMap(host -> states.changes().watches().find(host.id()).stream()),
                        present.found().instances().stream().filter(host -> !disputes.involves(host.id())))
                .forEach(host -> hosts.put(host.id(), host));
        if (!former.found().instances().stream().map(Instance::id).allMatch(hosts::containsKey)) {
            lag.isStaleSince(tags.client().nanos().getAsLong()); // only the next graph may have its successor
        }
        Hosts marks = present.status() == Status.UNKNOWN || present.status() == Status.VACANT ? former : present;
        return marks.with(List.copyOf(hosts.values()), marks.status(), marks.sinceNanos());
    }

    /** A later answer does not wait for backups or for additional hosts, because it may have to remove others. */
    private boolean mustWait(ProviderScan scan) {
        return hasAnswered
                ? scan.isUndecided() && (ProviderRanking.hasLimit(selector) || !scan.canTakeCalls())
                : scan.lacksHosts();
    }

    /** The wait for a vacant tag ends without any change of the state. */
    private void wakeUpLater() {
        if (!isWakeUpScheduled) {
            isWakeUpScheduled = true;
            tags.client().polling().after(Lag.PATIENCE.dividedBy(5), () -> {
                isWakeUpScheduled = false;
                listener.run();
            });
        }
    }

    public void close() {
        result.abandon();
        states.repin(pinned, Set.of());
        states.release(selector);
    }
}
