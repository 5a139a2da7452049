// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import io.tagbahn.client.internal.inference.mirror.Consulted;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.model.Availability;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.ranking.HostJoin;
import io.tagbahn.semantics.internal.ranking.ProviderRanking;
import io.tagbahn.semantics.internal.ranking.ProviderTags;
import io.tagbahn.semantics.internal.ranking.RankedProvider;
import io.tagbahn.semantics.internal.ranking.Selection;
import io.tagbahn.semantics.internal.ranking.TaggedHosts;
import io.tagbahn.semantics.internal.selection.Providers;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;

/**
 * Feeds a selection with the hosts that a copy knows, and notes how fresh those are and which are missing. Used by one
 * thread.
 */
public final class ProviderScan implements TaggedHosts {

    /** How long an answer waits for the next graph, if a provider has changed before its hosts were fetched. */
    private static final Duration NEXT_GRAPH_WAIT = Duration.ofSeconds(2);

    private final SparqlSelector selector;
    private final Providers providers;
    private final NamespaceTags source;
    private final ProviderTags tags;
    private final Function<String, ProviderState.Hosts> hostsOf;
    private final Lag lag;
    private final long nowNanos;
    private final Set<String> examined = HashSet.newHashSet(32);
    private final Set<String> lostTags = new HashSet<>();
    private final ProviderRanking ranking;
    private DegradedReason reason = DegradedReason.NONE;
    private Optional<RegistryException> notReady = Optional.empty();
    private boolean hasUnknownTags;
    private boolean hasSkippedTags;
    private boolean hasFailedWatches;

    /** The rank of the best provider whose hosts are on their way. */
    private OptionalInt awaitedRank = OptionalInt.empty();

    /** @param lag has the failure of the registry, if there is one, and receives the marks of the examined tags */
    public ProviderScan(
            SparqlSelector selector,
            Providers providers,
            NamespaceTags source,
            ProviderTags tags,
            Function<String, ProviderState.Hosts> hostsOf,
            Lag lag) {
        this.selector = selector;
        this.providers = providers;
        this.source = source;
        this.tags = tags;
        this.hostsOf = hostsOf;
        this.lag = lag;
        this.nowNanos = source.client().nanos().getAsLong();
        this.ranking = Selection.rank(new HostJoin(selector, providers, tags, this));
    }

    @Override
    public boolean isLost(String tag) {
        return lostTags.contains(tag);
    }

    @Override
    public boolean mustFetch() {
        return hasUnknownTags;
    }

    @Override
    public List<Instance> hostsOf(String tag, int rank) {
        ProviderState.Hosts hosts = hostsOf.apply(tag);
        if (hosts.status() == ProviderState.Status.UNKNOWN
                && lag.registryFailure().isPresent()) {
            hasSkippedTags = true; // an outage must not fill the watches with tags that cannot be fetched
            return List.of();
        }
        examined.add(tag);
        hosts.usedNanos().lazySet(nowNanos);
        reason = reason.worst(hosts.found().reason());
        hosts.found().failure().ifPresent(this::watchFailed);
        switch (hosts.status()) {
            case UNKNOWN -> {
                hasUnknownTags = true;
                awaitHosts(rank);
            }
            case VACANT -> {
                boolean hasChanged = !source.entries().contains(tag);
                if (nowNanos - hosts.sinceNanos() < (hasChanged ? NEXT_GRAPH_WAIT : Lag.PATIENCE).toNanos()) {
                    awaitHosts(rank);
                }
                if (hasChanged) {
                    lag.lacksChange(hosts.sinceNanos());
                }
            }
            case MOVING -> lag.lacksChange(hosts.sinceNanos());
            case RETAINED, LOST -> {
                lag.isStaleSince(hosts.sinceNanos());
                reason = reason.worst(DegradedReason.INCOMPLETE);
                if (hosts.status() == ProviderState.Status.LOST) {
                    lostTags.add(tag);
                }
            }
            case CURRENT -> {}
        }
        return hosts.found().instances();
    }

    /** A recovering node refuses any watch that finds nothing, which matters only if the query has no host. */
    private void watchFailed(RegistryException failure) {
        hasFailedWatches = true;
        if (failure instanceof NotReady) {
            notReady = Optional.of(failure);
        } else {
            lag.registryFailed(failure);
        }
    }

    private void awaitHosts(int rank) {
        awaitedRank = OptionalInt.of(awaitedRank.orElse(rank));
    }

    public Set<String> examinedTags() {
        return examined;
    }

    /** Returns whether the hosts of a provider or a backup are on their way. Nobody waits for them in an outage. */
    public boolean lacksHosts() {
        return awaitedRank.isPresent() && lag.registryFailure().isEmpty();
    }

    /**
     * Returns whether the selection should wait for hosts that are on their way. A later one does not wait for backups
     * or additional hosts, because it may have to remove others.
     */
    public boolean mustWait(boolean isFirst) {
        return isFirst ? lacksHosts() : isUndecided() && (ProviderRanking.hasLimit(selector) || !canTakeCalls());
    }

    /** Returns whether a provider whose hosts are on their way could be among the selected ones. */
    private boolean isUndecided() {
        List<RankedProvider> selected = ranking.selected();
        return lacksHosts()
                && selector.limit() > 0
                && (selected.size() < selector.limit()
                        || awaitedRank.getAsInt()
                                <= selected.get(selected.size() - 1).rank());
    }

    boolean canTakeCalls() {
        return ranking.examined().stream()
                .anyMatch(provider -> provider.availability().isBetterThan(Availability.NO_CALLS));
    }

    /**
     * @param isFirst false if an earlier selection has shown which hosts the failing watches had
     * @throws RegistryException if providers match, but none has a known host because the registry is failing
     */
    public Inferred result(DegradedReason catalogReason, boolean isFirst) {
        if (ranking.examined().isEmpty() && (hasSkippedTags || hasFailedWatches)) {
            RegistryException failure = lag.registryFailure().or(() -> notReady).orElseThrow();
            if (hasSkippedTags || isFirst) {
                throw failure;
            }
            lag.registryFailed(failure);
        }
        lag.consulted(new Consulted(source, providers, examined.size(), tags.descriptions()));
        return Inferred.of(ranking, tags.index().closure().version(), reason.worst(catalogReason));
    }
}
